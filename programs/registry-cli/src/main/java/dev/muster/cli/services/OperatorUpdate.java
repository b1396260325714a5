// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import dev.muster.config.check.Check;
import dev.muster.sync.reconcile.InstanceValidator;
import dev.muster.sync.reconcile.ReservedNameRules;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends an operator's update so that it keeps Muster's reserved metadata, such as a check, and is never taken for an update by the
 * instance's own process. Stateless.
 */
final class OperatorUpdate {
    private static final int MAX_ATTEMPTS = 10;

    private OperatorUpdate() {}

    /**
     * Executes an update. If the update has metadata or names an incarnation, this reads the instance first, and writes only if its
     * revision is unchanged. With metadata, that validates the result against the instance's check. With an incarnation, it prevents the
     * registry from taking the update for one by the instance's own process.
     */
    static WriteResult write(MusterClient client, Change.Update given, Consumer<String> warnings) {
        if (given.update().metadata().isEmpty() && given.incarnation() == 0) {
            return send(client, given);
        }
        for (int attempt = 1; ; attempt++) {
            try {
                return send(client, guarded(client, given, warnings));
            } catch (MusterException e) {
                boolean overtaken = e.reason() == Reason.CONFLICT
                        && given.expectedModifyRevision() == 0
                        && (given.incarnation() == 0 || given.incarnation() == e.incarnation());
                if (!overtaken || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static WriteResult send(MusterClient client, Change.Update change) {
        InstanceUpdate update = change.update();
        boolean isAmbiguous = update.status().equals(Optional.of(InstanceStatus.DRAINING))
                && (update.metadata().isPresent() || change.incarnation() != 0);
        return client.writeDirect(isAmbiguous ? with(change, update.drain(), 0) : change);
    }

    private static Change.Update guarded(MusterClient client, Change.Update given, Consumer<String> warnings) {
        try {
            return read(client, given.key())
                    .map(listed -> merged(given, listed))
                    .orElse(given);
        } catch (MusterException e) {
            if (e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            // The caller may not read the instance. Sends the update without an expected revision, because the
            // permission to register is sufficient for an update.
            if (given.update().metadata().isPresent() && given.expectedModifyRevision() != 0) {
                warnings.accept("warning: without the permission read, a check and other muster.* entries are kept only"
                        + " without --if-revision");
            }
            return given;
        }
    }

    private static Optional<ServiceInstance> read(MusterClient client, InstanceKey key) {
        LookupQuery query =
                LookupQuery.of(key.service()).namespace(key.namespace()).id(key.id());
        return client.lookup(query.withNotServing()).instances().stream().findFirst();
    }

    private static Change.Update merged(Change.Update given, ServiceInstance listed) {
        InstanceUpdate update = given.update();
        if (update.metadata().isPresent()) {
            ServiceInstance remaining = InstanceUpdate.none()
                    .removeMetadata(update.removedMetadata().toArray(String[]::new))
                    .applyTo(listed);
            update = update.metadata(
                    ReservedNameRules.keep(remaining, update.metadata().get()));
            if (listed.metadata().containsKey(Check.METADATA_KEY)) {
                InstanceValidator.require(update.applyTo(listed));
            }
        }
        return with(given, update, listed.listing().modifyRevision());
    }

    /** Returns the change with another update and expected revision. A revision given by the user takes precedence. */
    private static Change.Update with(Change.Update given, InstanceUpdate update, long revision) {
        long expected = given.expectedModifyRevision() == 0 ? revision : given.expectedModifyRevision();
        return new Change.Update(given.key(), update, given.incarnation(), expected);
    }

    /**
     * Returns a message if the instance's status after an update may surprise the user, for example because maintenance or a health
     * check overrides it.
     */
    static Optional<String> note(MusterClient client, Change.Update done) {
        InstanceStatus wanted = done.update().status().orElse(null);
        if (wanted == null
                ? !done.update().removedMetadata().contains(Check.METADATA_KEY)
                : wanted == InstanceStatus.DRAINING) {
            return Optional.empty();
        }
        try {
            return read(client, done.key()).map(listed -> note(wanted, listed));
        } catch (MusterException e) {
            // The update has succeeded, so a failed read must not fail the command.
            return Optional.empty();
        }
    }

    private static @Nullable String note(@Nullable InstanceStatus wanted, ServiceInstance listed) {
        if (wanted == null) {
            return listed.status() == InstanceStatus.UP
                    ? null
                    : "without a check its status stays as it is, and it gets no calls; change that with --status up";
        }
        if (listed.listing().inMaintenance()) {
            return "it still drains, because maintenance covers it; see 'muster maintenance ls'";
        }
        boolean isChecked = listed.listing().lease() == 0 && listed.metadata().containsKey(Check.METADATA_KEY);
        return isChecked && wanted != InstanceStatus.STARTING
                ? "its check decides the status again; 'draining' keeps calls away, and 'starting' does until the check passes"
                : null;
    }
}
