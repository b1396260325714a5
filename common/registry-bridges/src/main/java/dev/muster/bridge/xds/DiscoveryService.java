// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.FaultBarrier;
import dev.muster.bridge.Renderer;
import dev.muster.bridge.xds.v3.AggregatedDiscoveryServiceGrpc.AggregatedDiscoveryServiceImplBase;
import dev.muster.bridge.xds.v3.DiscoveryRequest;
import dev.muster.bridge.xds.v3.DiscoveryResponse;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.memory.MemoryBudget;
import dev.muster.status.ErrorStatus;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells clients of xDS where the instances of services are, and sends each change. Thread-safe: all streams share one thread, which
 * exists only while there is something to do.
 */
public final class DiscoveryService extends AggregatedDiscoveryServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryService.class);

    private static final int MAX_STREAMS = 10_000;
    /** The maximum number of subscribed names over all streams. A client subscribes to each service as listener, cluster and assignment. */
    private static final int MAX_NAMES = 500_000;

    /**
     * The shortest time between two update rounds, each of which sends the pending changes to all clients. Changes within this time are
     * sent together.
     */
    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /**
     * The pause after an update round, as a multiple of the round's duration. Under constant change, updating the clients thus uses a
     * fifth of a CPU.
     */
    private static final int PAUSE_FACTOR = 4;

    private final Supplier<BridgeCaller> callers;
    private final Function<Throwable, Throwable> errors;
    private final MemoryBudget budget;
    private final FaultBarrier faults = new FaultBarrier();
    /**
     * The thread of all streams. Its queue needs no limit: a stream has at most a few tasks in it, because it takes one request at a
     * time.
     */
    private final Renderer thread = new Renderer(Integer.MAX_VALUE);

    private final AtomicBoolean roundQueued = new AtomicBoolean();
    private volatile long nextRound = System.nanoTime();
    private volatile boolean followed;
    private volatile boolean accessChecked;

    // The following fields are confined to that thread.
    private final Set<DiscoveryStream> streams = new LinkedHashSet<>();
    private final Map<DiscoveryStream, MemoryBudget.Share> shares = new HashMap<>();
    private final AssignmentCache resources;
    private int names;

    private boolean closed;

    /**
     * Creates the service.
     *
     * @param callers returns the client of the current call; used on the thread on which gRPC starts the call
     * @param errors converts a failure to the exception that a call ends with
     * @param budget has the memory for the names that clients follow
     */
    public DiscoveryService(
            Supplier<BridgeCaller> callers, Function<Throwable, Throwable> errors, MemoryBudget budget) {
        this(callers, errors, new AssignmentCache(LOG::warn), budget);
    }

    DiscoveryService(
            Supplier<BridgeCaller> callers,
            Function<Throwable, Throwable> errors,
            AssignmentCache resources,
            MemoryBudget budget) {
        this.callers = callers;
        this.errors = errors;
        this.resources = resources;
        this.budget = budget;
    }

    /** Ends the streams of clients whose credentials are not valid any more. Does not block. */
    public void checkAccess() {
        accessChecked = false;
        onChange();
    }

    /** Signals that the state of the node has changed. Does not block. */
    public void onChange() {
        if (followed && roundQueued.compareAndSet(false, true)) {
            long wait = nextRound - System.nanoTime();
            if (wait <= 0) {
                queueRound();
            } else {
                CompletableFuture.delayedExecutor(wait, TimeUnit.NANOSECONDS, Runnable::run)
                        .execute(this::queueRound);
            }
        }
    }

    private void queueRound() {
        try {
            thread.execute(this::runRound);
        } catch (RuntimeException | Error noThread) {
            // The next change tries again.
            roundQueued.set(false);
            faults.log(noThread);
        }
    }

    @Override
    public StreamObserver<DiscoveryRequest> streamAggregatedResources(StreamObserver<DiscoveryResponse> observer) {
        ServerCallStreamObserver<DiscoveryResponse> client = (ServerCallStreamObserver<DiscoveryResponse>) observer;
        DiscoveryStream stream = new DiscoveryStream(callers.get(), client, resources);
        client.disableAutoRequest();
        client.setOnReadyHandler(() -> execute(stream, stream::update));
        client.setOnCancelHandler(() -> thread.execute(() -> remove(stream)));
        thread.execute(() -> add(stream));
        return new StreamObserver<>() {
            @Override
            public void onNext(DiscoveryRequest request) {
                execute(stream, () -> take(stream, request));
            }

            @Override
            public void onError(Throwable cancelled) {
                // The handler for cancellations removes the stream.
            }

            @Override
            public void onCompleted() {
                execute(stream, () -> {
                    remove(stream);
                    client.onCompleted();
                });
            }
        };
    }

    /** Ends all streams, so that their clients use another node. */
    @Override
    public void close() {
        thread.execute(() -> {
            closed = true;
            List.copyOf(streams).forEach(this::end);
        });
    }

    private void add(DiscoveryStream stream) {
        streams.add(stream);
        // From here on, each change of the state triggers an update round. Earlier changes are not missed, because the
        // first request reads the newest state.
        followed = true;
        if (closed) {
            end(stream);
        } else if (streams.size() > MAX_STREAMS) {
            fail(stream, Rejection.limit("xDS clients of this node", MAX_STREAMS));
        } else {
            stream.takeNext();
        }
    }

    private void take(DiscoveryStream stream, DiscoveryRequest request) {
        names -= stream.names();
        long bytesBefore = stream.bytes();
        boolean needsResponse;
        try {
            needsResponse = stream.take(request);
        } finally {
            names += stream.names();
        }
        if (names > MAX_NAMES) {
            throw Rejection.limit("names that all xDS clients of this node follow", MAX_NAMES);
        }
        if (stream.bytes() > bytesBefore) {
            release(stream);
            MemoryBudget.Share share = budget.forClient(stream.bytes());
            if (share == null) {
                throw ErrorStatus.of(budget.refusal("the names that this xDS client follows"));
            }
            shares.put(stream, share);
        }
        if (needsResponse) {
            // Advance to the newest state first, so that the response includes the client's own earlier registrations.
            advance();
            stream.update();
        }
        if (resources.size() > 2 * names) {
            // Drop the cached resources that no client subscribes to any more. A round would do that only after a
            // change of the state.
            updateAll();
        }
        stream.takeNext();
    }

    private void runRound() {
        roundQueued.set(false);
        long started = System.nanoTime();
        try {
            advance();
        } catch (RuntimeException | Error noState) {
            // This node has not caught up since its start. Clients keep what they know.
            List.copyOf(streams).forEach(stream -> fail(stream, noState));
        }
        long ended = System.nanoTime();
        nextRound = ended + Math.max(WINDOW_NANOS, PAUSE_FACTOR * (ended - started));
    }

    /** Brings all clients to the newest state. */
    private void advance() {
        if (streams.isEmpty()) {
            return;
        }
        RegistryState newest = streams.iterator().next().state();
        if (resources.advance(newest) || !accessChecked) {
            accessChecked = true;
            updateAll();
        }
    }

    private void updateAll() {
        resources.retainUsedBy(() -> List.copyOf(streams).forEach(stream -> run(stream, stream::update)));
    }

    private void execute(DiscoveryStream stream, Runnable task) {
        thread.execute(() -> run(stream, task));
    }

    /** Runs a task of a stream that has not ended. A failure ends this stream only. */
    private void run(DiscoveryStream stream, Runnable task) {
        if (streams.contains(stream)) {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                fail(stream, failure);
            }
        }
    }

    private void end(DiscoveryStream stream) {
        remove(stream);
        stream.fail(Status.UNAVAILABLE
                .withDescription("this node stops; use another one")
                .asRuntimeException());
    }

    private void fail(DiscoveryStream stream, Throwable failure) {
        remove(stream);
        Throwable error = errors.apply(failure);
        if (Status.fromThrowable(error).getCode() == Status.Code.INTERNAL) {
            faults.log(failure);
        }
        stream.fail(error);
    }

    private void remove(DiscoveryStream stream) {
        if (streams.remove(stream)) {
            names -= stream.names();
            release(stream);
        }
        if (streams.isEmpty()) {
            followed = false;
            resources.clear();
        }
    }

    private void release(DiscoveryStream stream) {
        MemoryBudget.Share share = shares.remove(stream);
        if (share != null) {
            share.close();
        }
    }
}
