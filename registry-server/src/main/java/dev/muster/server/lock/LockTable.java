// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.lock.LockHold;
import dev.muster.core.name.ServiceName;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.OnDemandTimer;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.ListLocksRequest;
import dev.muster.v1.ListLocksResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.ReleaseLockResponse;
import dev.muster.v1.RenewLockRequest;
import dev.muster.v1.RenewLockResponse;
import dev.muster.v1.RevokeLockRequest;
import dev.muster.v1.RevokeLockResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Passes the calls for locks to the queue of their lock, while this node is the leader. A new term begins with empty queues and
 * gives each hold its full time. Requests have to be valid. A caller leaves the queue by cancelling the future that
 * {@link #acquire} returns. Thread-safe; the work runs on the event loop.
 */
public final class LockTable implements ReplicaListener {
    static final int MAX_WAITING_CALLS = 50_000;

    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    private final Replica replica;
    private final EventLoop loop;
    private final OnDemandTimer ticks;
    private final LongSupplier wallClock;
    private final AtomicInteger waitingCalls = new AtomicInteger();
    private final AtomicLong anonymousContenders = new AtomicLong();
    private final AtomicBoolean wakeQueued = new AtomicBoolean();

    private final Map<String, LockQueue> queues = new LinkedHashMap<>();
    /** The queues that have to advance after each state change. */
    private final Set<LockQueue> attentive = new LinkedHashSet<>();

    private final LateAcquireFilter released = new LateAcquireFilter();
    private volatile boolean anyAttentive;
    /** Null unless this node is the leader. */
    private @Nullable TermCommandSubmitter log;

    private LockTable(Replica replica, EventLoop loop, LongSupplier wallClock) {
        this.replica = replica;
        this.loop = loop;
        this.ticks = new OnDemandTimer(loop, TICK, this::tick, () -> !queues.isEmpty());
        this.wallClock = wallClock;
    }

    /** Starts a table. It runs until the event loop is closed. */
    public static LockTable start(Replica replica, EventLoop loop, LongSupplier wallClock) {
        LockTable table = new LockTable(replica, loop, wallClock);
        replica.addListener(table);
        loop.execute(table::followLeadership);
        loop.every(SWEEP_INTERVAL, table::sweep);
        return table;
    }

    public CompletableFuture<AcquireLockResponse> acquire(AcquireLockRequest request, Stamp stamp) {
        if (waitingCalls.incrementAndGet() > MAX_WAITING_CALLS) {
            waitingCalls.decrementAndGet();
            throw Rejection.of(
                    Reason.REASON_LIMIT,
                    MAX_WAITING_CALLS
                            + " calls wait for locks, which is the limit; try again later, or let fewer wait");
        }
        CompletableFuture<AcquireLockResponse> answer =
                call(request.getName(), withContender(request), stamp, this::acquireUnlessReleased);
        var _ = answer.whenComplete((granted, failure) -> waitingCalls.decrementAndGet());
        return answer;
    }

    public CompletableFuture<RenewLockResponse> renew(RenewLockRequest request, Stamp stamp) {
        return call(request.getName(), request, stamp, LockQueue::renew);
    }

    public CompletableFuture<ReleaseLockResponse> release(ReleaseLockRequest request, Stamp stamp) {
        return call(request.getName(), request, stamp, this::releaseForGood);
    }

    /**
     * Revokes a lock. {@code requestKey} is an idempotency key, or empty for none: a repeated request with the same key does not
     * take the lock from a later holder.
     */
    public CompletableFuture<RevokeLockResponse> revoke(RevokeLockRequest request, String requestKey, Stamp stamp) {
        Command.Builder command = Command.newBuilder().setRevokeLock(request);
        if (!requestKey.isEmpty()) {
            command.setDigest(Fingerprint.of(command.build())).setRequestKey(requestKey);
        }
        return call(request.getName(), command.build(), stamp, LockQueue::revoke);
    }

    /** Lists the locks whose names are {@code visible}. */
    public CompletableFuture<ListLocksResponse> list(ListLocksRequest request, Predicate<String> visible) {
        return replica.linearize()
                .thenApplyAsync(
                        nothing -> {
                            TermCommandSubmitter current = requireTerm();
                            return LockPages.answer(replica.state(), request, visible, name -> queue(name, current));
                        },
                        loop);
    }

    @Override
    public void onLeadership(Leadership leadership) {
        loop.execute(this::followLeadership);
    }

    @Override
    public void onApplied(RegistryState state) {
        if (anyAttentive && wakeQueued.compareAndSet(false, true)) {
            loop.execute(() -> {
                wakeQueued.set(false);
                List.copyOf(attentive).forEach(LockQueue::advance);
            });
        }
    }

    private void acquireUnlessReleased(LockQueue queue, LockCall<AcquireLockRequest, AcquireLockResponse> call) {
        String name = ServiceName.lowerCase(call.request().getName());
        if (released.contains(name, Waiter.idOf(call))) {
            call.fail(
                    Rejection.invalid("contender", call.request().getContender(), "a new one; this one was released"));
        } else {
            queue.acquire(call);
        }
    }

    private void releaseForGood(LockQueue queue, LockCall<ReleaseLockRequest, ReleaseLockResponse> call) {
        String contender = call.request().getContender();
        if (!contender.isEmpty()) {
            String name = ServiceName.lowerCase(call.request().getName());
            released.add(name, new Waiter.Id(call.identity(), contender), loop.nanos());
        }
        queue.release(call);
    }

    /** Returns the request, with a unique contender id added if the client has sent none. */
    private AcquireLockRequest withContender(AcquireLockRequest request) {
        if (!request.getContender().isEmpty()) {
            return request;
        }
        String contender = "given-by-term-" + replica.leadership().term() + "-" + anonymousContenders.incrementAndGet();
        return request.toBuilder().setContender(contender).build();
    }

    private <Q, R> CompletableFuture<R> call(
            String name, Q request, Stamp stamp, BiConsumer<LockQueue, LockCall<Q, R>> operation) {
        LockCall<Q, R> call = new LockCall<>(request, stamp, loop.nanos(), new CompletableFuture<>());
        loop.execute(() -> {
            try {
                operation.accept(queue(ServiceName.lowerCase(name), requireTerm()), call);
            } catch (ReplicaException notLeader) {
                call.fail(notLeader);
            }
        });
        return call.answer();
    }

    private LockQueue queue(String name, TermCommandSubmitter current) {
        ticks.start();
        return queues.computeIfAbsent(name, missing -> new LockQueue(name, current, loop, this::attend));
    }

    private void attend(LockQueue queue, boolean wanted) {
        if (wanted ? attentive.add(queue) : attentive.remove(queue)) {
            anyAttentive = !attentive.isEmpty();
        }
    }

    private TermCommandSubmitter requireTerm() {
        followLeadership();
        TermCommandSubmitter current = log;
        if (current == null) {
            throw ReplicaException.notLeader(
                    replica.node(), replica.leadership().leaderAddress());
        }
        return current;
    }

    private void followLeadership() {
        if (log != null && !log.isCurrent()) {
            log = null;
            queues.values().forEach(LockQueue::advance);
            queues.clear();
        }
        Leadership leadership = replica.leadership();
        if (log == null && leadership.leads()) {
            log = new TermCommandSubmitter(replica, loop, wallClock, leadership.term());
            searchHolds(log);
        }
    }

    private void sweep() {
        followLeadership();
        released.forgetOld(loop.nanos());
        if (log != null) {
            searchHolds(log);
        }
    }

    private void tick() {
        followLeadership();
        queues.values().forEach(LockQueue::tick);
        queues.values().removeIf(LockQueue::isIdle);
    }

    /**
     * Creates a queue for each hold that has none, so that the hold expires. Such holds come from earlier terms, or from the
     * revocation of a lock that a client took by registering its instance directly.
     */
    private void searchHolds(TermCommandSubmitter current) {
        for (LockHold hold : replica.state().locks().all()) {
            if (!queues.containsKey(hold.name())) {
                queue(hold.name(), current).advance();
            }
        }
    }
}
