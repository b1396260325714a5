// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import dev.muster.core.LockInstanceNames;
import dev.muster.core.RegistryState;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.OnDemandTimer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Postpones the expiry of overdue leases after a majority of the nodes has restarted ({@link MajorityRestartDetector}), to wait for their
 * clients. The nodes may have new addresses, which clients learn only when their DNS caches expire. Unlike a
 * {@link ReconnectStormExpiryDelay}, the wait concerns only leases that no leader has seen renewed since, and none that carries a lock.
 * Confined to the event loop.
 *
 * <p>A lease or session under which a lock is registered directly does not wait, so its instances end with the lock.
 * After a renewal, or with a new lease, the ordinary ttl and crash detection apply. When the leader keeps the first
 * overdue lease, a node report says so. When the wait ends, the absent leases expire within the expiry budget.
 *
 * <p>A new leader continues the wait. If over 1,000 leases were absent, or the notices of the former leader were lost,
 * it also waits for clients that had returned. Another restart of a majority begins a new wait. A leader that was
 * restarted during three waits in a row does not wait, so a crash loop keeps no dead instance for ever.
 */
final class RestartWait {
    /** After so many interrupted waits in a row, a node counts as crash-looping. Further waits would keep dead instances for ever. */
    static final int MAX_INTERRUPTED = 3;

    /**
     * How long an overdue lease is postponed at a time. At most the shortest ttl, so that a lease has its ordinary deadline after a
     * renewal.
     */
    private static final Duration STEP = Duration.ofSeconds(1);

    private final MajorityRestartDetector restart;
    private final InterruptedWaitCounter unfinished;
    private final Consumer<String> reports;
    private final EventLoop loop;
    private final OnDemandTimer checks;

    /** The term that began with the restart for which this node last decided whether to wait; {@link #waits} is that decision. */
    private long decidedTerm;

    private boolean waits;
    private long lastSurvey;

    RestartWait(
            MajorityRestartDetector restart,
            InterruptedWaitCounter unfinished,
            Consumer<String> reports,
            EventLoop loop) {
        this.restart = restart;
        this.unfinished = unfinished;
        this.reports = reports;
        this.loop = loop;
        this.checks = new OnDemandTimer(loop, STEP, this::checkEnd, () -> unfinished.count() > 0);
        this.lastSurvey = loop.nanos();
    }

    /**
     * Starts the timer that resets the count of interrupted waits, if an earlier process of this node has left that count above
     * 0. The count is reset when no wait for clients is left to finish.
     */
    void start() {
        if (unfinished.count() > 0) {
            checks.start();
        }
    }

    /** Records which leases have not been renewed since the restart. The leader of this term calls it at each tick. */
    void survey(Deadlines deadlines, long term, long now) {
        if (restart.remainingNanos(now) == 0 || term < restart.term() || now - lastSurvey < STEP.toNanos()) {
            return;
        }
        lastSurvey = now;
        restart.awaitOnly(deadlines
                .absent(now + restart.remainingNanos(now))
                .filter(restart::awaits)
                .limit(MajorityRestartDetector.MAX_TOLD_LEASES + 1)
                .toList());
    }

    /** Returns the time until the next decision about an overdue lease; 0 if the lease expires now. */
    long delayNanos(Deadlines.Entry lease, RegistryState state, long now) {
        long remaining = restart.remainingNanos(now);
        if (remaining == 0 || !lease.isAbsent() || !restart.awaits(lease.id) || concernsLocks(lease.id, state)) {
            return 0;
        }
        if (decidedTerm != restart.term()) {
            decidedTerm = restart.term();
            decide(remaining);
        }
        return waits ? Math.min(remaining, STEP.toNanos()) : 0;
    }

    private void decide(long remainingNanos) {
        waits = unfinished.count() < MAX_INTERRUPTED;
        if (waits) {
            unfinished.set(unfinished.count() + 1);
            checks.start();
            reports.accept(
                    "a majority of the nodes has restarted; instances whose clients have not returned stay listed"
                            + " for up to " + (TimeUnit.NANOSECONDS.toSeconds(remainingNanos) + 1) + " s more");
        } else {
            reports.accept(
                    "restarts have interrupted " + MAX_INTERRUPTED + " waits for absent clients in a row, so their"
                            + " leases now expire after the ttl; find out why this node keeps restarting");
        }
    }

    private void checkEnd() {
        long now = loop.nanos();
        if (restart.awaitsNone() || (restart.isSettled(now) && restart.remainingNanos(now) == 0)) {
            unfinished.set(0);
        }
    }

    private static boolean concernsLocks(long lease, RegistryState state) {
        return lease == LockInstanceNames.PAUSE_LEASE
                || state.catalog().servicesUnderLease(lease).keySet().stream()
                        .anyMatch(service -> service.namespace().equals(LockInstanceNames.NAMESPACE));
    }
}
