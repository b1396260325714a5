// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import dev.muster.core.RegistryState;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.OnDemandTimer;
import dev.muster.v1.KeepAliveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Processes keep-alives on the leader and acknowledges them in batches. An acknowledged keep-alive cannot be lost: the
 * lease was renewed from the arrival time, and afterwards a majority confirmed this leader. Any later leader gives the
 * lease its full time to live again. Thread-safe; the work runs on the event loop.
 *
 * <p>Keep-alives that arrive within {@link #WINDOW} share one leadership confirmation, which starts after the arrival
 * of all of them. If a command about a lease is pending, the keep-alive waits for its outcome. A held lease is resumed
 * first.
 */
public final class KeepAlives {
    static final Duration WINDOW = Duration.ofMillis(50);

    /** The interval of an additional check of all waiting calls, in case an earlier check threw an exception. */
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(1);

    private record Call(LeaseRenewals renewals, long term, CompletableFuture<KeepAliveResponse> reply) {}

    private final Replica replica;
    private final LeaseReaper reaper;
    private final EventLoop loop;
    private final OnDemandTimer rechecks;
    private final Queue<Call> arrived = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean batchScheduled = new AtomicBoolean();

    /**
     * Calls after the confirmation of leadership. They may wait for the outcome of a command about one of their leases.
     */
    private final Set<Call> confirmed = new LinkedHashSet<>();

    private KeepAlives(Replica replica, LeaseReaper reaper, EventLoop loop) {
        this.replica = replica;
        this.reaper = reaper;
        this.loop = loop;
        this.rechecks = new OnDemandTimer(loop, RECHECK_INTERVAL, this::answerConfirmed, () -> !confirmed.isEmpty());
    }

    /** Starts processing keep-alives for the leases of this reaper. Both have to use the same event loop. */
    public static KeepAlives start(Replica replica, LeaseReaper reaper, EventLoop loop) {
        KeepAlives keepAlives = new KeepAlives(replica, reaper, loop);
        loop.execute(() -> reaper.onOutcome(keepAlives::answerConfirmed));
        return keepAlives;
    }

    /**
     * Renews the leases from now. Completes when a majority has confirmed that this node is still the leader; the
     * response lists the leases that do not exist. Fails with NOT_LEADER or UNAVAILABLE; the leases may then expire at
     * their old deadlines.
     */
    public CompletableFuture<KeepAliveResponse> renew(List<Long> leases) {
        Leadership leadership = replica.leadership();
        if (!leadership.leads()) {
            return CompletableFuture.failedFuture(notLeader(leadership));
        }
        Call call = new Call(new LeaseRenewals(leases, loop.nanos()), leadership.term(), new CompletableFuture<>());
        reaper.renew(call.renewals());
        arrived.add(call);
        if (batchScheduled.compareAndSet(false, true)) {
            loop.schedule(WINDOW, this::confirmBatch);
        }
        return call.reply();
    }

    private void confirmBatch() {
        batchScheduled.set(false);
        List<Call> calls = new ArrayList<>();
        for (Call call = arrived.poll(); call != null; call = arrived.poll()) {
            calls.add(call);
        }
        try {
            var _ = replica.confirmLeadership()
                    .whenComplete((nothing, failure) -> loop.execute(() -> batchConfirmed(calls, failure)));
        } catch (RuntimeException | Error failure) {
            calls.forEach(call -> call.reply().completeExceptionally(failure));
            throw failure;
        }
    }

    private void batchConfirmed(List<Call> calls, @Nullable Throwable failure) {
        if (failure != null) {
            calls.forEach(call -> call.reply().completeExceptionally(failure));
            return;
        }
        confirmed.addAll(calls);
        rechecks.start();
        answerConfirmed();
    }

    /** Answers all confirmed calls that wait for no outcome. */
    private void answerConfirmed() {
        RegistryState state = replica.state();
        reaper.update(state);
        Set<Deadlines.Entry> held = new LinkedHashSet<>();
        for (Call call : List.copyOf(confirmed)) {
            if (call.term() != reaper.term()) {
                confirmed.remove(call);
                call.reply().completeExceptionally(notLeader(replica.leadership()));
                continue;
            }
            KeepAliveResponse.Builder answer = KeepAliveResponse.newBuilder();
            if (isDecided(call.renewals(), held, answer)) {
                confirmed.remove(call);
                call.reply().complete(answer.setHeader(state.header(0)).build());
            }
        }
        if (!held.isEmpty()) {
            reaper.resume(List.copyOf(held));
        }
    }

    /**
     * Whether it is certain for each lease that it is renewed or does not exist.
     *
     * @param held receives the held leases, which have to be resumed
     * @param answer receives the ids of the leases that do not exist
     */
    private boolean isDecided(LeaseRenewals renewals, Set<Deadlines.Entry> held, KeepAliveResponse.Builder answer) {
        boolean decided = true;
        for (int position = 0; position < renewals.size(); position++) {
            Deadlines.Entry lease = renewals.entry(position, reaper.deadlines());
            if (lease == null) {
                answer.addUnknown(renewals.lease(position));
            } else if (lease.pending() || lease.held()) {
                decided = false;
                if (!lease.pending()) {
                    held.add(lease);
                }
            }
        }
        return decided;
    }

    private ReplicaException notLeader(Leadership leadership) {
        return ReplicaException.notLeader(replica.node(), leadership.leads() ? "" : leadership.leaderAddress());
    }
}
