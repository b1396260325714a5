// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.connection.LeaderCalls;
import dev.muster.client.internal.connection.UnaryCalls.Node;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.ReleaseLockRequest;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a lock in the queue of the leader. Confined to the event loop.
 *
 * <p>A call that waits for the lock looks the same as a call to a node that hangs. So the wait is divided into rounds, at whose end a
 * node has to answer. Each round is a hedged call, and all calls send the same contender id, so that the waiter keeps its place in the
 * queue between them.
 */
final class QueuedAttempt {
    /** The length of a round at a node that has not answered recently. */
    static final Duration FIRST_ROUND = Duration.ofMillis(250);

    private static final Duration MIN_ROUND = Duration.ofSeconds(1);
    private static final Duration MAX_ROUND = Duration.ofSeconds(5);

    /** A call that ends with one of these reasons has not acquired the lock, and never will. */
    private static final Set<Reason> REFUSALS = EnumSet.of(
            Reason.CONFLICT,
            Reason.INVALID,
            Reason.LIMIT,
            Reason.UNSUPPORTED,
            Reason.PERMISSION_DENIED,
            Reason.UNAUTHENTICATED);

    private final AcquireParameters parameters;
    private final String contender;
    private final LockContext client;
    private final EventLoop loop;
    private final Backoff backoff;
    private final CompletableFuture<GrantedHold> result = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable CompletableFuture<?> round;

    /** The calls that were sent and not refused. Each of them may have acquired the lock, or may still do so. */
    private int openCalls;

    private boolean hasPlace;

    private record Grant(AcquireLockResponse answer, long safeUntil) {}

    QueuedAttempt(AcquireParameters parameters, String contender, LockContext client) {
        this.parameters = parameters;
        this.contender = contender;
        this.client = client;
        this.loop = client.loop();
        this.backoff = new Backoff(client.random(), () -> 1);
    }

    /** Returns the hold, or a {@code MusterException}. Cancelling the future aborts the attempt. */
    CompletableFuture<GrantedHold> result() {
        return result;
    }

    /** Completes when the attempt has a result, and has released everything in the registry that is not part of that result. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    void start() {
        loop.whenDone(result, (hold, failure) -> finished(hold != null));
        nextRound();
    }

    /** Gives up after a restart of the client. Releases what the attempt may have acquired, also if it has a result. */
    void abort() {
        result.cancel(false);
        finished(false);
    }

    private void nextRound() {
        if (result.isDone()) {
            return;
        }
        long due = Math.min(parameters.waitEnd(), loop.nanoTime() + roundNanos());
        long begin = Math.max(due, loop.nanoTime());
        CompletableFuture<Grant> hedged = client.leader()
                .hedge(begin, client.callDeadline(begin, parameters.end()), node -> acquireAt(node, due));
        round = hedged;
        loop.whenDone(hedged, (grant, failure) -> {
            if (grant != null) {
                granted(grant);
            } else {
                failed(Objects.requireNonNull(failure), due);
            }
        });
    }

    /**
     * Returns the length of the next round, about a third of the ttl. If a node hangs after the lock was granted, the client learns of
     * the grant only in the next round. With this length, the holder can then still use a third of the ttl.
     */
    private long roundNanos() {
        return client.leader().hasJustAnswered()
                ? Math.max(MIN_ROUND.toNanos(), Math.min(parameters.ttl().toNanos() / 3, MAX_ROUND.toNanos()))
                : FIRST_ROUND.toNanos();
    }

    private CompletableFuture<Grant> acquireAt(Node node, long due) {
        return client.leader().unlessOtherCluster(node, () -> send(node, due));
    }

    private CompletableFuture<Grant> send(Node node, long due) {
        long sent = loop.nanoTime();
        boolean keepPlace = parameters.waitEnd() - due > 0;
        AcquireLockRequest request = AcquireLockRequest.newBuilder()
                .setName(parameters.name())
                .setTtlMillis((int) parameters.ttl().toMillis())
                .setWaitMillis(GrantedHold.millis(due - sent))
                .setOwner(parameters.owner())
                .setHost(parameters.host())
                .setContender(contender)
                .setKeepPlace(keepPlace)
                .build();
        openCalls++;
        return node.call(LocksGrpc.getAcquireMethod(), request)
                .whenComplete((grant, failure) -> {
                    if (failure instanceof MusterException refusal && REFUSALS.contains(refusal.reason())) {
                        openCalls--;
                        hasPlace = refusal.reason() == Reason.CONFLICT ? keepPlace : hasPlace;
                    }
                })
                .thenApply(grant -> admit(node, grant, sent));
    }

    private Grant admit(Node node, AcquireLockResponse grant, long sent) {
        if (!client.leader().admits(node, grant.getHeader())) {
            var unused = node.call(LocksGrpc.getReleaseMethod(), release(grant));
            throw LeaderCalls.otherCluster(node);
        }
        client.leader().reported(node, grant.getLeader());
        return new Grant(grant, sent + TimeUnit.MILLISECONDS.toNanos(grant.getValidMillis()));
    }

    private void granted(Grant grant) {
        // If other calls may still acquire the lock, the later release names the contender id and not the handle of
        // this grant. That also stops a delayed copy of the acquire request.
        ReleaseLockRequest release = openCalls > 1 ? release() : release(grant.answer());
        GrantedHold hold = new GrantedHold(parameters, grant.answer(), grant.safeUntil(), release, client);
        if (HeldLock.isUsable(hold, parameters.ttl(), loop.nanoTime())) {
            result.complete(hold);
        } else {
            tryAgain(parameters.unanswered("the lock had ended when the answer arrived"));
        }
    }

    private void failed(Throwable failure, long due) {
        if (!(failure instanceof MusterException refusal)) {
            result.completeExceptionally(failure);
        } else if (refusal.reason() == Reason.UNAVAILABLE) {
            tryAgain(parameters.unanswered(refusal.detail()));
        } else if (refusal.reason() != Reason.CONFLICT || loop.nanoTime() - parameters.waitEnd() >= 0) {
            result.completeExceptionally(refusal);
        } else if (due - loop.nanoTime() > FIRST_ROUND.toNanos() / 2) {
            // The node has refused without waiting, so back off before the next round.
            tryAgain(refusal);
        } else {
            backoff.reset();
            nextRound();
        }
    }

    /** Begins another round after a pause, or ends the attempt with this failure if no time is left. */
    private void tryAgain(MusterException failure) {
        Duration pause = backoff.next();
        if (parameters.end() - loop.nanoTime() > pause.toNanos()) {
            loop.schedule(pause, this::nextRound);
        } else {
            result.completeExceptionally(failure);
        }
    }

    private void finished(boolean acquired) {
        if (!acquired && round != null) {
            round.cancel(false);
        }
        if (acquired || (openCalls == 0 && !hasPlace)) {
            ended.complete(null);
            return;
        }
        long expiry = loop.nanoTime() + parameters.ttl().toNanos();
        loop.whenDone(
                client.release(
                        parameters.name(),
                        deadline -> client.leader().hedge(deadline, this::releaseAt),
                        () -> expiry - loop.nanoTime() > 0),
                (nothing, never) -> ended.complete(null));
    }

    private CompletableFuture<Void> releaseAt(Node node) {
        return node.call(LocksGrpc.getReleaseMethod(), release()).thenAccept(answer -> {
            if (!client.leader().admits(node, answer.getHeader())) {
                throw LeaderCalls.otherCluster(node);
            }
        });
    }

    private ReleaseLockRequest release(AcquireLockResponse grant) {
        return ReleaseLockRequest.newBuilder()
                .setName(parameters.name())
                .setHandle(grant.getHandle())
                .build();
    }

    private ReleaseLockRequest release() {
        return ReleaseLockRequest.newBuilder()
                .setName(parameters.name())
                .setContender(contender)
                .build();
    }
}
