// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.ClientOptions;
import dev.muster.client.MusterException;
import dev.muster.client.internal.GrpcClient;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.testing.check.Violation;
import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.Sighting;
import dev.muster.testing.history.Span;
import dev.muster.testing.simulation.kernel.Host;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One run of an application, with its client. It offers time, chance and the trace to the activities in it. Not thread-safe. */
final class ClientProcess {
    /** A little more than the longest pause before a restart of the client. */
    private static final Duration RESTART_TIME = Duration.ofMillis(1_100);

    /** No call lasts longer: a minute of waiting for a lock or an answer, and the time for the last answer. */
    private static final int LONGEST_CALL_SECONDS = 66;

    final Stage stage;
    final GrpcClient client;
    final ClientOptions options;

    private final Host host;
    private final SimulatedLoop loop;
    private final Periods.Recorder health = new Periods.Recorder();
    private final List<Runnable> closeActions = new ArrayList<>();
    private int newestSightedEpoch;
    private boolean closed;
    private boolean disturbed;
    /** The full heaps that have not ended, or whose last restart may be pending. */
    private int fullHeaps;

    private long resumed = Long.MIN_VALUE;

    /** Starts a process on a machine. The name of the client has to be unique in the run. */
    ClientProcess(Stage stage, String machine, ClientOptions options) {
        this.stage = stage;
        this.options = options;
        this.host = stage.scheduler.newHost(machine);
        this.loop = new SimulatedLoop(host);
        ClientInterceptor locks =
                new QueueRecorder(options.clientName(), stage.scheduler::nanoTime, stage.observations.queueCalls);
        this.client = new GrpcClient(
                options,
                loop,
                SimulatedHeap.allocating(new SplittableRandom(random().nextLong())),
                address -> stage.network.connect(host, address, locks, new SimulatedHeap.Calls()));
        stage.observations.clients.add(new Observations.Client(options, health));
        stage.observations.addSampler(() -> {
            checkRestartIsReported("the client", client.problem());
            return !isKilled();
        });
        updateHealth();
    }

    String name() {
        return options.clientName();
    }

    /** Makes one call past the client, at any of its endpoints. */
    <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request) {
        ManagedChannel channel = stage.network.connect(host, anyOf(options.endpoints()));
        CallOptions limited = CallOptions.DEFAULT.withDeadline(loop.deadlineAfter(options.requestTimeout()));
        CompletableFuture<R> answer = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(channel.newCall(method, limited), request, new StreamObserver<R>() {
            @Override
            public void onNext(R response) {
                answer.complete(response);
            }

            @Override
            public void onError(Throwable failure) {
                channel.shutdown();
                answer.completeExceptionally(
                        ErrorMapper.exception(ErrorMapper.callFailure(failure).error()));
            }

            @Override
            public void onCompleted() {
                channel.shutdown();
            }
        });
        return answer;
    }

    // ---- life -------------------------------------------------------------------------------------------------------

    void pause() {
        host.pause();
        updateHealth();
    }

    void resume() {
        if (host.isPaused()) {
            resumed = now();
            host.resume();
            updateHealth();
        }
    }

    void kill() {
        host.kill();
        updateHealth();
    }

    /** Makes about one of this many allocations of the client fail. */
    void fillHeap(int oneOf) {
        fullHeaps++;
        loop.heap().failOneOf(oneOf);
        updateHealth();
    }

    /** Ends {@link #fillHeap}. The process counts as healthy after the pause before the last restart. */
    void freeHeap() {
        loop.heap().failOneOf(0);
        var _ = host.schedule(RESTART_TIME, () -> {
            fullHeaps--;
            updateHealth();
        });
    }

    /** Checks that this part of the client tells of a restart that has not happened yet. */
    void checkRestartIsReported(String part, Optional<MusterException> problem) {
        if (loop.isRestarting() && !closed && problem.isEmpty()) {
            violated(Guarantee.FALSE_STATES, part + " has no problem while the client restarts (expected: the error)");
        }
    }

    void violated(Guarantee guarantee, String text) {
        stage.observations.violations.add(new Violation(guarantee, text, now(), name()));
    }

    /** Records whether a fault of the network concerns this process. */
    void setDisturbed(boolean value) {
        disturbed = value;
        updateHealth();
    }

    /** Closes the client. The process runs on for this time, and then calls {@code exit}. */
    void close(Duration lingering, Runnable exit) {
        note(Occurrence.CLIENT_CLOSED, "");
        closed = true;
        updateHealth();
        closeActions.forEach(Runnable::run);
        when(client.closeAsync(), (nothing, failure) -> {
            var _ = host.schedule(lingering, exit);
        });
    }

    /** Runs the action before the client is closed. */
    void onClose(Runnable action) {
        closeActions.add(action);
    }

    void onKill(Runnable action) {
        host.onKill(action);
    }

    boolean isClosed() {
        return closed;
    }

    boolean isKilled() {
        return host.isKilled();
    }

    /** Returns whether the process runs, has memory, and has run the tasks that were waiting for the end of a pause. */
    boolean isAwake() {
        return host.isRunning() && fullHeaps == 0 && now() > resumed;
    }

    /** Returns when the last pause has ended. */
    long resumed() {
        return resumed;
    }

    private void updateHealth() {
        health.set(host.isRunning() && !closed && !disturbed && fullHeaps == 0, now());
    }

    // ---- time -------------------------------------------------------------------------------------------------------

    /** The time of the run, by which histories are judged. */
    long now() {
        return stage.scheduler.nanoTime();
    }

    /** Takes the next step of an activity after the delay, unless the client is closed. */
    void after(Duration delay, Runnable step) {
        var _ = host.schedule(delay, () -> {
            if (!closed) {
                step.run();
            }
        });
    }

    /** Like {@link #after}, for a step that adds to the load. */
    void beginAfter(Duration delay, Runnable step) {
        after(delay, () -> {
            if (stage.loaded) {
                step.run();
            }
        });
    }

    /**
     * Passes the result of a call on in a task of its own, so that no future swallows an exception. A cancelled call has neither a value
     * nor a failure. Any failure other than a {@link MusterException} ends the run.
     */
    <T> void when(CompletableFuture<T> call, BiConsumer<@Nullable T, @Nullable MusterException> action) {
        watchEnd(call);
        var _ = call.whenComplete((value, wrapped) -> host.execute(() -> {
            Throwable thrown = wrapped == null ? null : Futures.unwrap(wrapped);
            if (thrown instanceof MusterException failure) {
                action.accept(null, failure);
            } else if (thrown == null || call.isCancelled()) {
                action.accept(value, null);
            } else {
                throw new IllegalStateException(
                        "a call of " + name() + " failed (expected: a MusterException)", thrown);
            }
        }));
    }

    private void watchEnd(CompletableFuture<?> call) {
        long begin = now();
        AtomicInteger seconds = new AtomicInteger();
        stage.observations.addSampler(() -> {
            if (!call.isDone() && isAwake() && seconds.incrementAndGet() > LONGEST_CALL_SECONDS) {
                violated(
                        Guarantee.PROGRESS,
                        "the call from " + Span.seconds(begin) + " has no result (expected: within its timeout)");
                return false;
            }
            return !call.isDone() && !isKilled();
        });
    }

    /** Lets the callback that is running take this time. */
    void keepBusy(Duration time) {
        loop.keepBusy(time);
    }

    // ---- chance -----------------------------------------------------------------------------------------------------

    RandomGenerator random() {
        return stage.scheduler.random();
    }

    boolean chance(int percent) {
        return random().nextInt(100) < percent;
    }

    <T> T anyOf(List<T> choices) {
        return choices.get(random().nextInt(choices.size()));
    }

    Duration millis(long least, long most) {
        return stage.scheduler.between(Duration.ofMillis(least), Duration.ofMillis(most));
    }

    Duration seconds(long least, long most) {
        return stage.scheduler.between(Duration.ofSeconds(least), Duration.ofSeconds(most));
    }

    // ---- trace ------------------------------------------------------------------------------------------------------

    void trace(String what) {
        stage.scheduler.trace(name(), what);
    }

    /** Counts and traces an occurrence. */
    void note(Occurrence occurrence, String details) {
        stage.scheduler.count(occurrence.title());
        trace(details.isEmpty() ? occurrence.title() : occurrence.title() + ": " + details);
    }

    int newestSightedEpoch() {
        return newestSightedEpoch;
    }

    /** Records which cluster has given an answer that the client received since this moment. */
    void sighted(String what, int epoch, long since) {
        newestSightedEpoch = Math.max(newestSightedEpoch, epoch);
        stage.observations.sightings.add(new Sighting(name(), what, epoch, new Span(since, now())));
    }
}
