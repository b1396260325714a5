// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import dev.muster.config.check.Check;
import dev.muster.sync.reconcile.InstanceRules;
import dev.muster.sync.reconcile.Reserved;
import java.util.Optional;
import java.util.function.Consumer;

/** Replaces the metadata of an instance, but keeps Muster's own entries, such as its check and its owner. Stateless. */
final class MetadataUpdate {
    private static final int MAX_ATTEMPTS = 10;

    private MetadataUpdate() {}

    /** Executes an update. The registry replaces all entries, so this reads the instance, and writes only if it is unchanged. */
    static WriteResult write(MusterClient client, Change.Update given, Consumer<String> warnings) {
        if (given.update().metadata().isEmpty()) {
            return client.writeDirect(given);
        }
        for (int attempt = 1; ; attempt++) {
            Change.Update change = read(client, given.key(), warnings)
                    .map(listed -> merged(given, listed))
                    .orElse(given);
            try {
                return client.writeDirect(change);
            } catch (MusterException e) {
                boolean overtaken = e.reason() == MusterException.Reason.CONFLICT
                        && given.expectedModifyRevision() == 0
                        && (given.incarnation() == 0 || given.incarnation() == e.incarnation());
                if (!overtaken || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static Optional<ServiceInstance> read(MusterClient client, InstanceKey key, Consumer<String> warnings) {
        LookupQuery query = LookupQuery.of(key.service())
                .namespace(key.namespace())
                .id(key.id())
                .withNotServing();
        try {
            return client.lookup(query).instances().stream().findFirst();
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.PERMISSION_DENIED) {
                throw e;
            }
            // The permission to register is sufficient for an update.
            warnings.accept("warning: without the permission read, a check and other muster.* entries cannot be kept");
            return Optional.empty();
        }
    }

    private static Change.Update merged(Change.Update given, ServiceInstance listed) {
        InstanceUpdate update = given.update()
                .metadata(Reserved.keep(listed, given.update().metadata().orElseThrow()));
        if (listed.metadata().containsKey(Check.METADATA_KEY)) {
            InstanceRules.require(update.applyTo(listed));
        }
        long revision = given.expectedModifyRevision() == 0
                ? listed.listing().modifyRevision()
                : given.expectedModifyRevision();
        return new Change.Update(given.key(), update, given.incarnation(), revision);
    }
}
