// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.connection.LeaderCalls;
import dev.muster.client.internal.connection.UnaryCalls.Node;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.Header;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.RenewLockRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A lock that the service {@code Locks} has granted. Each operation is one call, and hedged across the nodes. It fails with
 * {@code LEASE_UNKNOWN} if the lock is lost. All times are those of the loop's clock. Confined to the event loop, except for {@link #token}.
 *
 * <p>Requests identify the grant by a handle, which has no effect in another cluster. But another cluster refuses the handle with the
 * same error that the lock's own cluster gives for a lost lock. To tell the two cases apart, the client asks the node for its epoch after
 * a refusal.
 */
final class GrantedHold {
    /** The maximum interval between renewals. It is short because only a renewal tells the holder that its lock was taken away. */
    static final Duration LONGEST_INTERVAL = Duration.ofMillis(2_500);

    /** The message for a lock that is lost because its cluster was replaced by a restored one. */
    static final String RESTORED = "the registry was restored from a backup";

    /** The bound on clock drift: the clocks of two hosts differ by less than the measured time divided by this number. */
    private static final int CLOCK_DRIFT = 1_000;

    /** The longest time for which the registry keeps a lock. */
    private static final Duration LONGEST_TIME = Duration.ofHours(1);

    /**
     * A successful renewal.
     *
     * @param sent when its request was sent
     * @param safeUntil nobody else gets the lock before this time
     */
    record Renewal(long sent, long safeUntil) {}

    private final AcquireParameters parameters;
    private final AcquireLockResponse grant;
    private final long grantedUntil;
    private final ReleaseLockRequest release;
    private final LockContext client;
    private final EventLoop loop;

    /** The nodes at which another cluster has answered since the last renewal. */
    private final Set<String> foreignNodes = new HashSet<>();

    private int keepSequence;

    /** The longest duration for which any request may have extended the lock. Retrying a release is useless after that time. */
    private long longestNanos;

    private boolean clusterGone;
    private @Nullable CompletableFuture<Void> released;

    GrantedHold(
            AcquireParameters parameters,
            AcquireLockResponse grant,
            long grantedUntil,
            ReleaseLockRequest release,
            LockContext client) {
        this.parameters = parameters;
        this.grant = grant;
        this.grantedUntil = grantedUntil;
        this.release = release;
        this.client = client;
        this.loop = client.loop();
        this.longestNanos = parameters.ttl().toNanos();
    }

    /** Converts nanoseconds to milliseconds, rounded up and capped at what the registry accepts. */
    static int millis(long nanos) {
        long limited = Math.max(0, Math.min(nanos, LONGEST_TIME.toNanos()));
        return (int) TimeUnit.NANOSECONDS.toMillis(limited + TimeUnit.MILLISECONDS.toNanos(1) - 1);
    }

    long token() {
        return grant.getToken();
    }

    /** According to the grant, nobody else gets the lock before this time. */
    long grantedUntil() {
        return grantedUntil;
    }

    /** Extends the lock by its ttl. A kept lock is only confirmed. */
    CompletableFuture<Renewal> renew(long deadline) {
        return client.leader().hedge(deadline, node -> renewAt(node, RenewLockRequest.newBuilder()));
    }

    /**
     * Sets the lock to expire at {@code end}, but at most {@link #LONGEST_TIME} from now. The result is the time before which no other
     * process gets the lock. After a failure, the old or the new expiry time may apply. Calls must not overlap.
     */
    CompletableFuture<Long> keep(long end, long deadline) {
        int sequence = ++keepSequence;
        longestNanos = Math.max(longestNanos, TimeUnit.MILLISECONDS.toNanos(keepMillis(end)));
        return client.leader()
                .hedge(
                        deadline,
                        node -> renewAt(
                                node,
                                RenewLockRequest.newBuilder()
                                        .setKeepMillis(keepMillis(end))
                                        .setKeepSequence(sequence)))
                .thenApply(Renewal::safeUntil);
    }

    /**
     * Returns the time to request so that the lock lasts until {@code end}. It includes a margin for clock drift, because the
     * registry promises a little less than it is asked for.
     */
    private int keepMillis(long end) {
        long remaining = Math.max(0, end - loop.nanoTime());
        return millis(remaining + remaining / (CLOCK_DRIFT - 1) + TimeUnit.MILLISECONDS.toNanos(2));
    }

    private CompletableFuture<Renewal> renewAt(Node node, RenewLockRequest.Builder request) {
        long sent = loop.nanoTime();
        return node.call(
                        LocksGrpc.getRenewMethod(),
                        request.setName(parameters.name())
                                .setHandle(grant.getHandle())
                                .build())
                .exceptionallyCompose(failure -> explain(node, failure))
                .thenApply(answer -> {
                    checkEpoch(node, answer.getHeader());
                    foreignNodes.clear();
                    return new Renewal(sent, sent + TimeUnit.MILLISECONDS.toNanos(answer.getValidMillis()));
                });
    }

    /**
     * Translates a refusal into the failure that it means for the lock, after asking the node for its epoch. A node that does not
     * report its epoch counts as part of this cluster.
     */
    private <T> CompletableFuture<T> explain(Node node, Throwable failure) {
        if (!Futures.hasReason(failure, Reason.NOT_FOUND)) {
            return CompletableFuture.failedFuture(failure);
        }
        return LeaderCalls.epoch(node)
                .exceptionally(unanswered -> Header.getDefaultInstance())
                .thenCompose(epoch -> {
                    if (epoch.getEpochId() != 0) {
                        checkEpoch(node, epoch);
                    }
                    return CompletableFuture.failedFuture(lost("it has expired or was taken away"));
                });
    }

    /**
     * Checks that an answer comes from the cluster that granted the lock. If it does not, throws {@code WRONG_CLUSTER} while another node
     * may still belong to that cluster, and {@code LEASE_UNKNOWN} if that cluster is gone.
     */
    private void checkEpoch(Node node, Header answer) {
        Header own = grant.getHeader();
        boolean admitted = client.leader().admits(node, answer);
        if (answer.getEpochId() == own.getEpochId() && admitted) {
            return;
        }
        foreignNodes.add(node.address());
        boolean restored = answer.getEpochOrdinal() > own.getEpochOrdinal()
                || !client.home().admits(own);
        if (restored || client.leader().areAllNodes(foreignNodes)) {
            clusterGone = true;
            throw lost(restored ? RESTORED : "all nodes belong to another cluster");
        }
        throw LeaderCalls.otherCluster(node);
    }

    private static MusterException lost(String why) {
        return new MusterException(Reason.LEASE_UNKNOWN, Fate.NOT_APPLIED, why);
    }

    /** Releases the lock for good, with the retries of {@link LockContext#release}. A further call returns the same result. */
    CompletableFuture<Void> release() {
        if (released == null) {
            released = clusterGone ? CompletableFuture.completedFuture(null) : sendRelease();
        }
        return released;
    }

    private CompletableFuture<Void> sendRelease() {
        long expiry = loop.nanoTime() + longestNanos;
        return client.release(
                parameters.name(),
                deadline -> client.leader()
                        .hedge(
                                deadline,
                                node -> node.call(LocksGrpc.getReleaseMethod(), release)
                                        .thenAccept(answer -> checkEpoch(node, answer.getHeader()))),
                () -> expiry - loop.nanoTime() > 0 && client.home().admits(grant.getHeader()));
    }
}
