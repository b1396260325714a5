// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import dev.muster.core.LockInstanceNames;
import dev.muster.core.RegistryState;
import dev.muster.core.event.EventRecord;
import dev.muster.core.event.EventRing;
import dev.muster.core.lease.Lease;
import dev.muster.internal.v1.Barrier;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.internal.v1.ResumeLeases;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.OnDemandTimer;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Expires leases on the leader. A lease expires only after its full time to live has passed on the clock of one leader
 * without a keep-alive. All methods except {@link #renew} and the listener methods are confined to the event loop.
 *
 * <p>Why no lease expires early or lives for ever:
 *
 * <ul>
 *   <li>The reaper works only while this node is the leader, and discards all deadlines otherwise. In each new term
 *       every lease gets its full time to live again, so a keep-alive that an earlier leader acknowledged is never
 *       lost.
 *   <li>Its commands contain the term of the deadlines that caused them. The registry rejects them in any other term.
 *   <li>The reaper finds new leases in the events since the last check. It scans all leases if the event ring no longer
 *       contains all of these events, or if the number of leases differs.
 *   <li>Before each decision the reaper applies all received keep-alives, with their arrival times.
 *   <li>While the expiry of a lease is {@link Deadlines.Entry#pending}, no keep-alive of it is acknowledged. If the
 *       outcome of the command is unknown, the reaper submits a barrier command. The log orders it after the first one,
 *       so the outcome is certain once the barrier is applied.
 *   <li>If the process was suspended, it received no keep-alives in that time. The reaper extends every lease by that
 *       time.
 *   <li>Leases restored from a backup get extra time, in each term that begins while locks are still paused after the restore.
 *   <li>No lease expires while a fleet of clients is reconnecting; {@link ReconnectStormExpiryDelay} limits that time.
 *   <li>No lease expires while the client port is unreachable, or the links of the leader are full; {@link ExpiryPause} limits that time.
 *   <li>After a restart of a majority, leases stay until their owners can have found the nodes; {@link RestartWait} limits that time.
 * </ul>
 */
public final class LeaseReaper implements ReplicaListener {
    static final Duration TICK = Duration.ofMillis(100);
    /** If a tick is late by more than this, the process was suspended. */
    static final Duration SUSPENSION = Duration.ofSeconds(1);

    /** The number of leases in one command: far below the limit of the registry, and applied quickly. */
    static final int MAX_BATCH = 1_000;

    /**
     * The extra time for leases restored from a backup. Their owners cannot renew them: they first have to find the new cluster, open a
     * session and register again.
     */
    private static final Duration RESTORE_GRACE = Duration.ofSeconds(15);

    /** How often the leader checks which members answer; shorter than the restart of a node. */
    private static final Duration MEMBER_CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private final Replica replica;
    private final EventLoop loop;
    private final OnDemandTimer ticks;
    private final LongConsumer expired;
    private final BooleanSupplier renewalsAreBlocked;
    private final Queue<LeaseRenewals> renewals = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean updateQueued = new AtomicBoolean();

    private final AtomicBoolean asleep = new AtomicBoolean();
    private final Deadlines deadlines = new Deadlines();
    private final List<Runnable> outcomeListeners = new ArrayList<>();
    private final MajorityRestartDetector restart;
    private final RestartWait restartWait;
    private long term;
    /** The epoch of the last processed event. */
    private long processedEpoch;
    /** The sequence number of the last processed event. */
    private volatile long processedSequence;

    private boolean delaysExpiries;
    private long lastTick;
    private long lastMemberCheck;
    private ExpiryPause pause;
    private ReconnectStormExpiryDelay storm = new ReconnectStormExpiryDelay(List.of(), 0);

    private LeaseReaper(
            Replica replica,
            EventLoop loop,
            LongConsumer expired,
            BooleanSupplier isUnreachable,
            InterruptedWaitCounter unfinished,
            Consumer<String> reports) {
        this.replica = replica;
        this.loop = loop;
        this.ticks = new OnDemandTimer(loop, TICK, this::tick, this::keepsTicking);
        this.expired = expired;
        this.renewalsAreBlocked = () -> isUnreachable.getAsBoolean() || replica.confirmsLate();
        this.pause = new ExpiryPause(renewalsAreBlocked);
        this.restart = new MajorityRestartDetector(replica, loop);
        this.restartWait = new RestartWait(restart, unfinished, reports, loop);
    }

    /**
     * Starts a reaper. It runs until the event loop is closed.
     *
     * @param expired receives the numbers of expired leases
     * @param isUnreachable whether renewals cannot reach the client port of this node
     * @param reports receives texts for the event log
     */
    public static LeaseReaper start(
            Replica replica,
            EventLoop loop,
            LongConsumer expired,
            BooleanSupplier isUnreachable,
            InterruptedWaitCounter unfinished,
            Consumer<String> reports) {
        LeaseReaper reaper = new LeaseReaper(replica, loop, expired, isUnreachable, unfinished, reports);
        replica.addListener(reaper);
        loop.execute(reaper.restartWait::start);
        loop.execute(() -> reaper.followLeadership(replica.leadership()));
        return reaper;
    }

    @Override
    public void onLeadership(Leadership leadership) {
        loop.execute(() -> followLeadership(leadership));
    }

    @Override
    public void onRestartNotice(RestartNotice notice) {
        loop.execute(() -> restart.onNotice(notice));
    }

    /** Updates the deadlines before the next tick if the event ring could otherwise discard unprocessed events. */
    @Override
    public void onApplied(RegistryState state) {
        if (state.leases().size() > 0) {
            wake();
        }
        long unprocessed = state.events().lastSequence() - processedSequence;
        if (unprocessed > state.events().size() / 2
                && replica.leadership().leads()
                && updateQueued.compareAndSet(false, true)) {
            loop.execute(() -> {
                updateQueued.set(false);
                update(replica.state());
            });
        }
    }

    /** Queues a keep-alive. The reaper applies it before its next decision. Thread-safe. */
    void renew(LeaseRenewals leases) {
        renewals.add(leases);
        wake();
    }

    private void wake() {
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            loop.execute(() -> {
                if (ticks.start()) {
                    lastTick = loop.nanos();
                }
            });
        }
    }

    /**
     * Whether the tick timer has to keep running. While a lease exists, the reaper ticks instead of sleeping until its deadline,
     * because only late ticks show how long the process was suspended.
     */
    private boolean keepsTicking() {
        // Set the flag before reading the state, so that a lease that is granted meanwhile wakes the reaper.
        asleep.set(term != 0);
        boolean hasWork = term != 0 && (replica.state().leases().size() > 0 || !renewals.isEmpty());
        if (hasWork) {
            asleep.set(false);
        }
        return hasWork;
    }

    /**
     * Adds a listener that runs on the event loop after the outcome of a command is known and after leadership changed.
     */
    void onOutcome(Runnable listener) {
        outcomeListeners.add(listener);
    }

    /** The term in which this node is the leader; 0 if it is not. */
    long term() {
        return term;
    }

    /** Whether expiries were suspended at the last tick, because clients could not be expected to reach this leader in time. */
    boolean delaysExpiries() {
        return delaysExpiries;
    }

    /** The deadlines of all leases as of the last update. */
    Deadlines deadlines() {
        return deadlines;
    }

    /** Updates the deadlines with the leases of this state and with all received keep-alives. */
    void update(RegistryState state) {
        if (term != 0) {
            updateLeases(state);
        }
        applyRenewals();
    }

    /** Submits commands that end the hold of these leases, whose owners have sent a keep-alive. */
    void resume(List<Deadlines.Entry> held) {
        held.forEach(deadlines::markPending);
        for (int from = 0; from < held.size(); from += MAX_BATCH) {
            List<Deadlines.Entry> batch = held.subList(from, Math.min(from + MAX_BATCH, held.size()));
            submit(
                    Command.newBuilder()
                            .setResumeLeases(ResumeLeases.newBuilder().addAllLeases(ids(batch))),
                    batch);
        }
    }

    private void followLeadership(Leadership leadership) {
        restart.onLeadership(leadership);
        long currentTerm = leadership.leads() ? leadership.term() : 0;
        if (currentTerm == term) {
            return;
        }
        term = currentTerm;
        deadlines.clear();
        renewals.clear();
        if (term != 0) {
            ticks.start();
            lastTick = loop.nanos();
            lastMemberCheck = lastTick;
            scan(replica.state());
            storm = new ReconnectStormExpiryDelay(replica.state().sessions().all(), lastTick);
            pause = new ExpiryPause(renewalsAreBlocked);
            deadlines.expectReturns();
        }
        outcomeListeners.forEach(Runnable::run);
    }

    private void tick() {
        long now = loop.nanos();
        long late = now - lastTick - TICK.toNanos();
        lastTick = now;
        if (term == 0) {
            renewals.clear();
            return;
        }
        if (late > SUSPENSION.toNanos()) {
            deadlines.extend(late);
        }
        update(replica.state());
        restartWait.survey(deadlines, term, now);
        checkMembers(now);
        boolean isPaused = pause.delaysExpiries(deadlines, now);
        delaysExpiries = storm.delaysExpiries(now) || isPaused;
        if (stillLeads() && !delaysExpiries) {
            expire(false, now);
            expire(true, now);
        }
    }

    private void checkMembers(long now) {
        if (replica.state().sessions().size() >= SessionReconnectTracker.FLEET
                && now - lastMemberCheck >= MEMBER_CHECK_INTERVAL.toNanos()) {
            lastMemberCheck = now;
            var _ = replica.answeringMembers()
                    .thenAcceptAsync(
                            members ->
                                    storm.onAnswering(members, replica.state().sessions(), loop.nanos()),
                            loop);
        }
    }

    private boolean stillLeads() {
        Leadership leadership = replica.leadership();
        return leadership.leads() && leadership.term() == term;
    }

    /** Submits the expiry of overdue leases: of held leases if {@code held} is true, of the others otherwise. */
    private void expire(boolean held, long now) {
        List<Deadlines.Entry> due =
                deadlines.takeDue(held, now, MAX_BATCH, lease -> restartWait.delayNanos(lease, replica.state(), now));
        if (!due.isEmpty()) {
            submit(
                    Command.newBuilder()
                            .setExpireLeases(ExpireLeases.newBuilder()
                                    .addAllLeases(ids(due))
                                    .setHoldOver(held)),
                    due);
        }
    }

    private void submit(Command.Builder command, List<Deadlines.Entry> leases) {
        long submittedIn = term;
        command.setStamp(
                Stamp.newBuilder().setTerm(term).setNode(replica.node()).setPrincipal(replica.node()));
        var _ = replica.submit(command.build())
                .whenComplete((result, failure) -> loop.execute(() -> completed(submittedIn, leases, result, failure)));
    }

    private void completed(
            long submittedIn, List<Deadlines.Entry> leases, @Nullable Result result, @Nullable Throwable failure) {
        if (submittedIn != term) {
            return;
        }
        if (failure != null && isOutcomeUnknown(failure)) {
            loop.schedule(RETRY_INTERVAL, () -> submitBarrier(submittedIn, leases));
            return;
        }
        if (failure == null && result != null && !result.hasError()) {
            outcomeKnown(submittedIn, leases);
        } else {
            loop.schedule(RETRY_INTERVAL, () -> outcomeKnown(submittedIn, leases));
        }
    }

    private void outcomeKnown(long submittedIn, List<Deadlines.Entry> leases) {
        if (submittedIn == term) {
            RegistryState state = replica.state();
            updateLeases(state);
            leases.forEach(deadlines::clearPending);
            expired.accept(leases.stream()
                    .filter(lease -> state.leases().get(lease.id) == null)
                    .count());
            outcomeListeners.forEach(Runnable::run);
        }
    }

    /** Submits a barrier to resolve an unknown outcome. Once it is applied, every earlier command is applied too, or will never be. */
    private void submitBarrier(long submittedIn, List<Deadlines.Entry> leases) {
        if (submittedIn == term && stillLeads()) {
            submit(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()), leases);
        }
    }

    private static boolean isOutcomeUnknown(Throwable failure) {
        return !(Failures.unwrap(failure) instanceof ReplicaException refused)
                || refused.error().getReason() == Reason.REASON_UNKNOWN_OUTCOME;
    }

    private void applyRenewals() {
        for (LeaseRenewals next = renewals.poll(); next != null; next = renewals.poll()) {
            storm.onRenewal(next, deadlines, replica.state().sessions(), loop.nanos());
            next.apply(deadlines);
        }
    }

    private void updateLeases(RegistryState state) {
        EventRing events = state.events();
        if (state.epochId() != processedEpoch || events.firstSequence() > processedSequence + 1) {
            scan(state);
            return;
        }
        for (EventRecord event : events.from(processedSequence + 1)) {
            updateLease(state, event.lease());
            updateLease(state, event.session());
        }
        processedSequence = events.lastSequence();
        if (deadlines.size() != state.leases().size()) {
            scan(state);
        }
    }

    private void scan(RegistryState state) {
        boolean isRestored = state.leases().get(LockInstanceNames.PAUSE_LEASE) != null
                && deadlines.get(LockInstanceNames.PAUSE_LEASE) == null;
        deadlines.retain(id -> state.leases().get(id) != null);
        for (Lease lease : state.leases().all()) {
            put(state, lease);
        }
        if (isRestored) {
            deadlines.renew(id -> id != LockInstanceNames.PAUSE_LEASE, loop.nanos() + RESTORE_GRACE.toNanos());
        }
        processedEpoch = state.epochId();
        processedSequence = state.events().lastSequence();
    }

    private void updateLease(RegistryState state, long id) {
        if (id == 0) {
            return;
        }
        Lease lease = state.leases().get(id);
        if (lease == null) {
            deadlines.remove(id);
        } else {
            put(state, lease);
        }
    }

    private void put(RegistryState state, Lease lease) {
        deadlines.put(
                lease.id(),
                lease.held(),
                TimeUnit.MILLISECONDS.toNanos(lease.ttlMillis()),
                TimeUnit.MILLISECONDS.toNanos(state.settings().getHoldMillis()),
                loop.nanos());
    }

    private static List<Long> ids(List<Deadlines.Entry> entries) {
        return entries.stream().map(entry -> entry.id).toList();
    }
}
