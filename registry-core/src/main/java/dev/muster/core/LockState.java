// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.lease.Lease;
import dev.muster.core.lease.Leases;
import dev.muster.core.lock.LockHold;
import dev.muster.core.lock.LockHolds;
import dev.muster.v1.Instance;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.RenewLockRequest;
import org.jspecify.annotations.Nullable;

/**
 * The state of one lock, which consists of its instance in the catalog and its {@link LockHold}. The state machine decides lock
 * commands from it, and the leader uses it to predict these decisions. Immutable.
 *
 * <ul>
 *   <li>Instance and hold: the lock was granted by {@code LockInstanceNames/Acquire}.
 *   <li>Only the instance: its holder has registered it, under a lease of its own.
 *   <li>Only the hold: the lock was revoked, and its holder may still be working.
 * </ul>
 *
 * @param name the name in lower case
 * @param pauseMillis the length of the pause after a restore; 0 if there is none now
 * @param state supplies the epoch
 */
public record LockState(
        String name,
        @Nullable InstanceRecord instance,
        @Nullable LockHold hold,
        int pauseMillis,
        RegistryState state) {
    public static LockState of(RegistryState state, String name) {
        return of(name, state.catalog(), state.locks(), state.leases(), state);
    }

    /** Reads the lock from the given catalog, holds and leases, which the current command may have changed since {@code state}. */
    public static LockState of(String name, Catalog catalog, LockHolds holds, Leases leases, RegistryState state) {
        Lease pause = leases.get(LockInstanceNames.PAUSE_LEASE);
        return new LockState(
                name,
                catalog.instance(LockInstanceNames.key(name)),
                holds.get(name),
                pause == null ? 0 : pause.ttlMillis(),
                state);
    }

    /** Whether the lock can be granted. */
    public boolean isFree() {
        return !hasHolder() && pauseMillis == 0;
    }

    /** Whether somebody holds the lock, or may still rely on it. */
    public boolean hasHolder() {
        return instance != null || hold != null;
    }

    /** Whether the lock was revoked, and its holder may still be working. */
    public boolean isRevoked() {
        return instance == null && hold != null;
    }

    /** The incarnation of the holder; 0 without one. */
    public long incarnation() {
        if (hold != null) {
            return hold.incarnation();
        }
        return instance == null ? 0 : instance.incarnation();
    }

    /** The fencing token of the holder. Incarnations rise within an epoch, and each restore begins above all earlier tokens. */
    public long token() {
        return (state.epochOrdinal() << 48) + incarnation();
    }

    /** The id of the current grant. It includes the epoch id, so it differs from the handles of other clusters. */
    public String handle() {
        return Long.toHexString(state.epochId()) + "-" + Long.toHexString(incarnation());
    }

    /** Returns the holder. Throws {@link IllegalStateException} if there is none. */
    public LockHold.Holder holder() {
        if (hold != null) {
            return hold.holder();
        }
        if (instance == null) {
            throw new IllegalStateException("lock " + name + " has no holder");
        }
        Instance registered = instance.toInstance();
        return new LockHold.Holder(
                registered.getMetadataOrDefault(LockInstanceNames.OWNER, ""),
                registered.getRegisteredAtMillis(),
                "",
                "");
    }

    /** Whether the lock was granted to this principal's acquire request with this contender id. It may have been revoked since. */
    public boolean wasGrantedTo(String contender, String identity) {
        return hold != null
                && hold.holder().is(identity)
                && hold.holder().contender().equals(contender);
    }

    /** Whether the request ends the hold. */
    public boolean isReleasedBy(ReleaseLockRequest request, String identity) {
        return request.getHandle().isEmpty()
                ? wasGrantedTo(request.getContender(), identity)
                : hasHandle(request.getHandle(), identity);
    }

    /** Whether the caller holds the lock. */
    public boolean isHeldBy(String handle, String identity) {
        return instance != null && hasHandle(handle, identity);
    }

    /**
     * Whether the renewal sets a fixed time after which the lock ends. It has to come from the holder, contain such a time, and not be
     * older than the last request that has set one.
     */
    public boolean isKeptBy(RenewLockRequest request, String identity) {
        return hold != null
                && request.getKeepMillis() != 0
                && isHeldBy(request.getHandle(), identity)
                && (request.getKeepSequence() == 0 || request.getKeepSequence() > hold.keepSequence());
    }

    private boolean hasHandle(String handle, String identity) {
        return hold != null && hold.holder().is(identity) && handle.equals(handle());
    }

    /** Returns the rejection that explains why the lock cannot be granted. The lock must not be free. */
    public Rejection conflict(long clockMillis) {
        if (!hasHolder()) {
            return Rejection.locksPaused(name, pauseMillis);
        }
        LockHold.Holder holder = holder();
        String owner = holder.owner().isEmpty() ? "an unknown process" : holder.owner();
        String cause = isRevoked()
                ? "taken away from " + owner + ", which may still be at work; wait until its time is over, or skip that"
                        + " with 'muster locks revoke " + name + " --now' if it has stopped"
                : "held by " + owner + " for " + Math.max(0, clockMillis - holder.sinceMillis()) / 1_000
                        + " s; wait longer, or release it there";
        return Rejection.lockConflict(name, cause, incarnation());
    }

    /** Returns the rejection that explains why a caller does not hold the lock. */
    public Rejection notHeld(String handle) {
        String cause = isRevoked() && handle.equals(handle())
                ? "it was taken away; stop the work, and then release the lock"
                : "it has expired, was released or was taken away; stop the work";
        return Rejection.lockNotFound(name, "not held by this caller: " + cause);
    }
}
