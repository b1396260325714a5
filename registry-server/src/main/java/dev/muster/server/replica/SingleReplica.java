// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.core.RegistryState;
import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * An in-memory replica of a single node without a Raft log, for tests and for {@code MusterTestServer}. It keeps all
 * guarantees of {@link Replica} except durability: the state is lost when the process ends. Thread-safe.
 *
 * <p>Commands and leadership changes go through one queue. The executor processes the queue in order, one task at a
 * time.
 */
public final class SingleReplica implements Replica {
    private final Peer self;
    private final Genesis genesis;
    private final LongSupplier wallMillis;
    private final Executor executor;

    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();
    private final DefectLog defects;
    private final ReplicaListeners listeners = new ReplicaListeners();
    private final ProgressWaiters revisions = new ProgressWaiters(() -> state().revision());

    private volatile StateAtLogPosition located = new StateAtLogPosition(RegistryState.empty(), 0, 0);
    private volatile Leadership leadership = Leadership.unknown(0);
    private volatile boolean closed;

    private SingleReplica(Peer self, Genesis genesis, LongSupplier wallMillis, Executor executor) {
        this.self = self;
        this.genesis = genesis;
        this.wallMillis = wallMillis;
        this.defects = new DefectLog(() -> TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong()));
        this.executor = executor;
    }

    /**
     * Starts a replica and makes it the leader.
     *
     * @param self this node as the only member
     * @param genesis identity and settings of the registry
     * @param wallMillis the clock for the time stamps of commands, in milliseconds since 1970
     * @param executor processes the queue; {@code Runnable::run} processes it on the thread of the caller
     */
    public static SingleReplica start(Peer self, Genesis genesis, LongSupplier wallMillis, Executor executor) {
        SingleReplica replica = new SingleReplica(self, genesis, wallMillis, executor);
        replica.lead().join();
        return replica;
    }

    /** Starts a new term with this node as the leader. Completes when this node leads. */
    public CompletableFuture<Void> lead() {
        CompletableFuture<Void> leads = new CompletableFuture<>();
        enqueue(() -> {
            long term = leadership.term() + 1;
            TermStarted started = TermStarted.newBuilder()
                    .setNode(self.node())
                    .setGenesis(genesis)
                    .build();
            apply(stamp(Command.newBuilder().setTermStarted(started).build(), term));
            setLeadership(new Leadership(true, term, self.node(), self.clientAddress()));
            leads.complete(null);
        });
        return leads;
    }

    /**
     * Ends the leadership of this node, as if another node had won an election. Empty names mean that there is no new
     * leader yet. Commands queued before this call are applied; later ones are rejected. Completes when leadership has
     * ended.
     */
    public CompletableFuture<Void> loseLeadership(String leader, String leaderAddress) {
        CompletableFuture<Void> lost = new CompletableFuture<>();
        enqueue(() -> {
            setLeadership(new Leadership(false, leadership.term() + 1, leader, leaderAddress));
            lost.complete(null);
        });
        return lost;
    }

    @Override
    public String node() {
        return self.node();
    }

    @Override
    public RegistryState state() {
        return located.state();
    }

    @Override
    public StateAtLogPosition located() {
        return located;
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public CompletableFuture<Result> submit(Command command) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        enqueue(() -> {
            if (leadership.leads()) {
                long requiredTerm = command.getStamp().getTerm();
                result.complete(apply(stamp(command, requiredTerm == 0 ? leadership.term() : requiredTerm)));
            } else {
                result.completeExceptionally(notLeader());
            }
        });
        return result;
    }

    @Override
    public CompletableFuture<Void> linearize() {
        return confirmLeadership();
    }

    @Override
    public CompletableFuture<Void> confirmLeadership() {
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        enqueue(() -> {
            if (leadership.leads()) {
                confirmed.complete(null);
            } else {
                confirmed.completeExceptionally(notLeader());
            }
        });
        return confirmed;
    }

    @Override
    public CompletableFuture<Void> awaitRevision(long revision) {
        return revisions.await(revision);
    }

    @Override
    public void addListener(ReplicaListener listener) {
        listeners.add(listener);
    }

    @Override
    public Progress progress() {
        long index = located.index();
        return new Progress(index, index, 0);
    }

    @Override
    public List<Peer> members() {
        return List.of(self);
    }

    @Override
    public CompletableFuture<List<Peer>> answeringMembers() {
        return CompletableFuture.completedFuture(members());
    }

    @Override
    public CompletableFuture<Void> changeMembers(List<Peer> expected, List<Peer> target) {
        return target.equals(members())
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(unsupported("accepts no other members"));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String node, StepDownReason reason) {
        return CompletableFuture.failedFuture(unsupported("has no other member that could lead"));
    }

    @Override
    public CompletableFuture<SnapshotTaken> takeSnapshot() {
        return CompletableFuture.failedFuture(unsupported("has no disk"));
    }

    @Override
    public void close() {
        closed = true;
        enqueue(() -> setLeadership(Leadership.unknown(leadership.term())));
    }

    private void enqueue(Runnable task) {
        queue.add(task);
        if (queued.getAndIncrement() == 0) {
            executor.execute(this::processQueue);
        }
    }

    private void processQueue() {
        int remaining;
        do {
            Runnable task = queue.poll();
            if (task != null) {
                task.run();
            }
            remaining = queued.addAndGet(-1);
        } while (remaining != 0);
    }

    private Result apply(Command command) {
        StateAtLogPosition before = located;
        Outcome outcome = Registry.apply(before.state(), command, defect -> defects.add(before.index() + 1, defect));
        listeners.onEvents(outcome.events());
        located = new StateAtLogPosition(outcome.state(), command.getStamp().getTerm(), before.index() + 1);
        revisions.onProgress(outcome.state().revision());
        listeners.onApplied(outcome.state());
        return outcome.result();
    }

    private Command stamp(Command command, long term) {
        Stamp.Builder stamp = command.getStamp().toBuilder().setTimeMillis(wallMillis.getAsLong());
        if (stamp.getTerm() == 0) {
            stamp.setTerm(term);
        }
        return command.toBuilder().setStamp(stamp).build();
    }

    private void setLeadership(Leadership now) {
        leadership = now;
        listeners.onLeadership(now);
    }

    private ReplicaException notLeader() {
        return closed
                ? ReplicaException.of(Reason.REASON_UNAVAILABLE, "node " + node() + " is closed; use another one")
                : ReplicaException.notLeader(node(), leadership.leaderAddress());
    }

    private ReplicaException unsupported(String reason) {
        return ReplicaException.of(
                Reason.REASON_UNSUPPORTED, "node " + node() + " is a registry for tests: it " + reason);
    }
}
