// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.KeySet;
import dev.muster.client.MusterException;
import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.PendingCalls.Kind;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.client.internal.session.ClientSession;
import dev.muster.client.internal.session.PendingWrite;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.LedgerResponse;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.NextKeySetResponse;
import dev.muster.v1.Result;
import dev.muster.v1.StatusRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * All requests of a client for key sets. Each answer has passed the {@link DuplicateNumberGuard} of its keyspace. Confined to
 * the event loop, except for {@link #exactSet} and {@link #singleNumber}.
 */
final class KeySetRequests {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final RestartingLoop loop;
    private final Supplier<ClientSession> session;
    private final Supplier<ConnectionComponents> connections;
    private final LeaderSilenceTracker contact;
    private final Map<String, DuplicateNumberGuard> guards = new HashMap<>();

    KeySetRequests(
            RestartingLoop loop,
            Supplier<ClientSession> session,
            Supplier<ConnectionComponents> connections,
            LeaderSilenceTracker contact) {
        this.loop = loop;
        this.session = session;
        this.connections = connections;
        this.contact = contact;
    }

    /** Requests a set that belongs to the session. The request has no deadline, and waits as long as the session exists. */
    CompletableFuture<NextKeySetResponse> inSession(String name, int size) {
        return guarded(
                name, () -> submit(PendingWrite.withoutDeadline(history -> KeyspaceMapper.nextKeySet(name, size))));
    }

    /**
     * Requests a set outside the session. The request has no idempotency key: executing it twice only leaves a gap in the numbers,
     * whereas a retry with such a key would get a stored refusal again.
     */
    CompletableFuture<NextKeySetResponse> outsideSession(NextKeySetRequest request) {
        return guarded(
                request.getKeyspace(),
                () -> connections.get().calls().writes().idempotent(KeyspacesGrpc.getNextKeySetMethod(), request));
    }

    /** Requests a set of exactly this size in the session. If the keyspace's ceiling does not allow it yet, retries until the deadline. */
    CompletableFuture<KeySet> exactSet(String name, int size, long deadline) {
        PendingWrite.RequestFactory request = history -> KeyspaceMapper.nextKeySet(name, size);
        return loop.call(
                Kind.WRITE,
                () -> repeat(
                        () -> guarded(name, () -> submit(PendingWrite.withDeadline(deadline, request))),
                        ErrorMapper::retryAfter,
                        deadline));
    }

    /** Asks for one number outside the session. Begins no retry after the deadline. */
    CompletableFuture<KeySet> singleNumber(String name, long deadline) {
        // Treated as a read, because a number that does not arrive only leaves a gap.
        return loop.call(Kind.READ, () -> repeat(() -> oneNumber(name), KeySetRequests::pauseAfter, deadline));
    }

    /** Probes whether a leader answers, by requesting a number that is then discarded. Does nothing if a request is already in flight. */
    void tryLeader(String name) {
        if (!contact.hasOpenRequests()) {
            loop.whenDone(oneNumber(name), (answer, failure) -> {});
        }
    }

    private CompletableFuture<NextKeySetResponse> oneNumber(String name) {
        return outsideSession(
                NextKeySetRequest.newBuilder().setKeyspace(name).setSize(1).build());
    }

    /** Reads the state of the keyspace. */
    CompletableFuture<LedgerResponse> state(String name) {
        return connections
                .get()
                .calls()
                .read(
                        KeyspacesGrpc.getLedgerMethod(),
                        LedgerRequest.newBuilder()
                                .setKeyspace(name)
                                .setPageSize(1)
                                .build());
    }

    /** Requests a status so that the client learns the current epoch, which a refusal does not contain. */
    void askForEpoch() {
        loop.whenDone(
                connections.get().calls().read(ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
                (status, failure) -> {});
    }

    /** Returns the time after which another request may succeed; empty if the failure is final. */
    static Optional<Duration> pauseAfter(Throwable failure) {
        return isOutage(failure) ? Optional.of(RETRY_PAUSE) : ErrorMapper.retryAfter(failure);
    }

    static boolean isOutage(Throwable failure) {
        return failure instanceof MusterException known && RetryRule.KEY_SET.isRetryable(known.reason());
    }

    private CompletableFuture<NextKeySetResponse> submit(PendingWrite write) {
        return session.get().submit(write).answer().thenApply(Result::getNextKeySet);
    }

    /**
     * Sends a request, and checks its answer with the {@link DuplicateNumberGuard}. While the guard refuses sets as possible duplicates, the
     * client requests none, and only reads the keyspace's state. Further requests would raise the keyspace's high-water mark until it
     * wrongly looks safe.
     */
    private CompletableFuture<NextKeySetResponse> guarded(
            String name, Supplier<CompletableFuture<NextKeySetResponse>> request) {
        DuplicateNumberGuard guard = guards.get(name);
        if (guard != null && guard.isRefusing()) {
            return state(name).thenAccept(guard::check).thenCompose(nothing -> guarded(name, request));
        }
        contact.requestSent();
        return request.get()
                .whenComplete((answer, failure) ->
                        contact.requestEnded(failure == null || !isOutage(Futures.unwrap(failure))))
                .thenCompose(answer ->
                        admits(name, answer) ? CompletableFuture.completedFuture(answer) : guarded(name, request));
    }

    private boolean admits(String name, NextKeySetResponse answer) {
        return !answer.hasKeys()
                || guards.computeIfAbsent(name, absent -> new DuplicateNumberGuard())
                        .admits(
                                KeyspaceMapper.keySet(answer.getKeys()),
                                answer.getHeader().getEpochId());
    }

    private CompletableFuture<KeySet> repeat(
            Supplier<CompletableFuture<NextKeySetResponse>> request,
            Function<Throwable, Optional<Duration>> pauses,
            long deadline) {
        CompletableFuture<NextKeySetResponse> result = new CompletableFuture<>();
        loop.execute(new Runnable() {
            @Override
            public void run() {
                loop.whenDone(request.get(), (answer, failure) -> {
                    if (failure == null) {
                        result.complete(Objects.requireNonNull(answer));
                        return;
                    }
                    pauses.apply(failure)
                            .filter(pause -> pause.toNanos() < deadline - loop.nanoTime())
                            .ifPresentOrElse(
                                    pause -> loop.schedule(pause, this), () -> result.completeExceptionally(failure));
                });
            }
        });
        return Futures.forCaller(loop, result, answer -> KeyspaceMapper.keySet(answer.getKeys()));
    }
}
