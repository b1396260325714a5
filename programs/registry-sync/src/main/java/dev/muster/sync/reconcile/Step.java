// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Listing;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.CheckResult;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The planned addition, change or removal of one instance. A plan can have very many steps, so a step stores its instances in packed
 * form, and each accessor builds its result anew. Immutable.
 */
public final class Step {
    /** The kinds of steps in the order of execution, which ensures that a service does not become empty on the way. */
    public enum Kind {
        ADD,
        CHANGE,
        REMOVE
    }

    private final InstanceKey key;
    private final @Nullable PackedInstance before;
    private final @Nullable PackedInstance after;
    private final boolean isUpdate;

    private Step(InstanceKey key, @Nullable PackedInstance before, @Nullable PackedInstance after, boolean isUpdate) {
        this.key = key;
        this.before = before;
        this.after = after;
        this.isUpdate = isUpdate;
    }

    static Step add(ServiceInstance fresh) {
        return new Step(fresh.key(), null, new PackedInstance(fresh), false);
    }

    /**
     * Creates a step that changes a listed instance. {@code isUpdate} says whether an update request is enough; otherwise the instance is
     * registered again.
     */
    static Step replace(ServiceInstance before, ServiceInstance after, boolean isUpdate) {
        return new Step(after.key(), new PackedInstance(before), new PackedInstance(after), isUpdate);
    }

    static Step remove(ServiceInstance gone) {
        return new Step(gone.key(), new PackedInstance(gone), null, false);
    }

    public Kind kind() {
        if (before == null) {
            return Kind.ADD;
        }
        return after == null ? Kind.REMOVE : Kind.CHANGE;
    }

    public InstanceKey key() {
        return key;
    }

    /** The listed instance; empty if it is new. */
    public Optional<ServiceInstance> before() {
        return Optional.ofNullable(before).map(PackedInstance::unpack);
    }

    /** The instance as it is wanted; empty if it is removed. */
    public Optional<ServiceInstance> after() {
        return Optional.ofNullable(after).map(PackedInstance::unpack);
    }

    /** What to write. */
    public Change change() {
        return switch (kind()) {
            case ADD -> Change.registerIfAbsent(after().orElseThrow());
            case CHANGE -> replacement(before().orElseThrow().listing(), after().orElseThrow());
            case REMOVE ->
                new Change.Deregister(key, before().orElseThrow().listing().incarnation());
        };
    }

    /**
     * Whether the write reaches only an intermediate state, so that another comparison has to follow. For example, the weight 0 needs a
     * registration and then an update; see {@link ZeroWeightEncoding}.
     */
    boolean isPartial() {
        return change() instanceof Change.Register register && !after().equals(Optional.of(register.instance()));
    }

    /** Whether the registry would execute the change although the instance has been updated since it was read. */
    boolean ignoresUpdates() {
        return before != null && !isUpdate;
    }

    private Change replacement(Listing listing, ServiceInstance wanted) {
        if (!isUpdate) {
            return new Change.Register(
                    ZeroWeightEncoding.encode(withoutOutdatedPass(listing, wanted)), listing.incarnation());
        }
        InstanceUpdate update = InstanceUpdate.none()
                .status(wanted.status())
                .weight(wanted.weight())
                .metadata(wanted.metadata());
        return new Change.Update(key, update, listing.incarnation(), listing.modifyRevision());
    }

    /**
     * Replaces the status UP by STARTING if the instance's health check has failed during maintenance. In maintenance, checkers record a
     * failure but do not change the status, so UP is outdated. Registering it would send calls to a failing instance if the maintenance
     * ends before the registration arrives.
     */
    private static ServiceInstance withoutOutdatedPass(Listing listing, ServiceInstance wanted) {
        boolean isOutdated = listing.inMaintenance()
                && wanted.status() == InstanceStatus.UP
                && wanted.metadata().containsKey(CheckResult.METADATA_KEY);
        return isOutdated ? wanted.status(InstanceStatus.STARTING) : wanted;
    }
}
