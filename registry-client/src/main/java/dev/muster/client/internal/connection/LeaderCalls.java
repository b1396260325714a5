// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.connection.UnaryCalls.Node;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.v1.Header;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@linkplain HedgedCall Hedged calls} for operations that the leader executes. They begin at the leader if the client may use its
 * address, which saves the hop through a follower. Confined to the event loop.
 */
public final class LeaderCalls {
    private static final Duration RECENTLY = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final NodePool nodePool;
    private final UnaryCalls calls;
    private final ClusterIdentityCheck guard;

    private String lastWinner = "";
    private long wonNanos;

    LeaderCalls(EventLoop loop, NodePool nodePool, UnaryCalls calls, ClusterIdentityCheck guard) {
        this.loop = loop;
        this.nodePool = nodePool;
        this.calls = calls;
        this.guard = guard;
    }

    /** Like {@link UnaryCalls#hedge(long, Function)}. */
    public <R> CompletableFuture<R> hedge(long deadlineNanos, Function<Node, CompletableFuture<R>> operation) {
        return hedge(loop.nanoTime(), deadlineNanos, operation);
    }

    /** A hedged call for an operation that waits at the node. Before {@code dueNanos} only a failure makes it ask another node. */
    public <R> CompletableFuture<R> hedge(
            long dueNanos, long deadlineNanos, Function<Node, CompletableFuture<R>> operation) {
        return calls.hedge(new HedgedCall.Plan(first(), this::won, dueNanos, deadlineNanos), operation);
    }

    /** Records the address of the leader according to an answer. */
    public void reported(Node node, String leader) {
        nodePool.router().leaderNamed(nodePool.route(node.address()), leader, 0);
    }

    /** Returns whether the node at which the next hedged call starts has won a hedged call within the last second. */
    public boolean hasJustAnswered() {
        return lastWinner.equals(first()) && loop.nanoTime() - wonNanos < RECENTLY.toNanos();
    }

    /** Returns whether the client may use an answer with this header; see {@link HomeCluster}. */
    public boolean admits(Node node, Header answer) {
        return guard.admits(node.address(), "", answer);
    }

    /** Returns whether the client knows no node except these. */
    public boolean areAllNodes(Set<String> addresses) {
        return addresses.containsAll(nodePool.addresses());
    }

    /**
     * Runs a call, and accepts a {@code CONFLICT} refusal only from a node of the {@link HomeCluster}. A refusal has no header that names
     * the cluster, so a node whose cluster is not known is asked for its status after the refusal. If the client knows of other clusters,
     * the node is asked before the call.
     */
    public <R> CompletableFuture<R> unlessOtherCluster(Node node, Supplier<CompletableFuture<R>> call) {
        CompletableFuture<R> answer =
                guard.needsCheck(node.address()) ? check(node).thenCompose(admitted -> call.get()) : call.get();
        return answer.exceptionallyCompose(
                failure -> Futures.hasReason(failure, Reason.CONFLICT) && !guard.knows(node.address())
                        ? check(node).thenCompose(admitted -> CompletableFuture.failedFuture(failure))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> check(Node node) {
        return UnaryCalls.askForStatus(node).thenAccept(status -> {
            if (!guard.admits(node.address(), status)) {
                throw otherCluster(node);
            }
        });
    }

    /** Asks the node for a header that names its epoch. */
    public static CompletableFuture<Header> epoch(Node node) {
        return UnaryCalls.askForStatus(node).thenApply(StatusResponse::getHeader);
    }

    /** Creates the {@code WRONG_CLUSTER} failure that makes a hedged call continue at another node. */
    public static MusterException otherCluster(Node node) {
        return new MusterException(
                Reason.WRONG_CLUSTER,
                Fate.NOT_APPLIED,
                "the node at " + node.address() + " belongs to a cluster that was replaced, or to another one than this"
                        + " client uses; the client follows a restore by itself; if this lasts, check its endpoints,"
                        + " or restart this process");
    }

    private String first() {
        return nodePool.router().nodes().leaderOrHome();
    }

    private void won(String winner) {
        lastWinner = winner;
        wonNanos = loop.nanoTime();
    }
}
