// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.ByteString;
import dev.muster.bridge.Renderer;
import dev.muster.memory.EarlierStates;
import dev.muster.memory.MemoryBudget;
import dev.muster.response.Body;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Error;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the large response bodies of a port with backpressure. A renderer thread creates each chunk when the previous one has been
 * sent. Confined to the thread of the port.
 *
 * <p>A transfer begins only when the queue of the renderer is short. Thousands of clients that wake at once then need memory one after
 * the other, and a client that does not read keeps nobody waiting.
 */
final class ChunkedResponseSender {
    private static final int MAX_STEPS_IN_QUEUE = 16;

    /** Receives the chunks of a body. */
    interface Receiver {
        /** Sends a chunk, and runs {@code next} when the client can take another one. */
        void accept(Chunker.Chunk chunk, Runnable next);

        /** Reports that the transfer has failed. No further chunk follows. */
        void fail(Throwable failure);
    }

    private final MemoryBudget budget;
    private final Executor port;

    /** Creates the chunks. Its queue needs no limit, because each transfer has at most one step in it. */
    private final Renderer renderer = new Renderer(Integer.MAX_VALUE);

    private final Set<Transfer> waiting = new LinkedHashSet<>();

    /** The bodies that are in memory. Each counts once, however many clients receive it. */
    private final IdentityHashMap<ByteString, Held> held = new IdentityHashMap<>();

    private int steps;

    ChunkedResponseSender(MemoryBudget budget, Executor port) {
        this.budget = budget;
        this.port = port;
    }

    MemoryBudget budget() {
        return budget;
    }

    /** Sends the body, or fails if the node has no memory for it. Returns a task that ends the transfer. */
    Runnable send(Body body, boolean compresses, Receiver receiver) {
        MemoryBudget.Share share = body instanceof Body.Whole whole ? hold(whole.bytes()) : null;
        if (body instanceof Body.Whole whole && share == null) {
            receiver.fail(new ReplicaException(budget.refusal(whole.bytes().size())));
            return () -> {};
        }
        Transfer transfer = new Transfer(body, new Chunker(body, compresses), receiver, share);
        if (body instanceof Body.Streamed && !transfer.holdState()) {
            transfer.fail(new ReplicaException(budget.refusal("a further long answer")));
            return () -> {};
        }
        waiting.add(transfer);
        // Start in a later task, so that the caller has the returned task before the receiver is called.
        port.execute(this::beginWaiting);
        return transfer::close;
    }

    private MemoryBudget.@Nullable Share hold(ByteString bytes) {
        Held known = held.get(bytes);
        if (known == null) {
            MemoryBudget.Share share = budget.forAnswer(bytes.size());
            if (share == null) {
                return null;
            }
            known = new Held(bytes, share);
            held.put(bytes, known);
        }
        known.users++;
        return known::release;
    }

    private void beginWaiting() {
        while (steps < MAX_STEPS_IN_QUEUE && !waiting.isEmpty()) {
            Transfer first = waiting.iterator().next();
            waiting.remove(first);
            first.begin();
        }
    }

    private final class Held {
        private final ByteString bytes;
        private final MemoryBudget.Share share;
        private int users;

        Held(ByteString bytes, MemoryBudget.Share share) {
            this.bytes = bytes;
            this.share = share;
        }

        void release() {
            if (--users == 0) {
                held.remove(bytes);
                share.close();
            }
        }
    }

    private final class Transfer {
        private final Chunker chunker;
        private final Receiver receiver;
        private final long heldBytes;
        private final long wholeBytes;
        private final List<MemoryBudget.Share> shares = new ArrayList<>();
        private MemoryBudget.Share buffers = MemoryBudget.Share.NONE;
        private boolean isLong;
        private boolean isStepping;
        private boolean isClosed;

        Transfer(Body body, Chunker chunker, Receiver receiver, MemoryBudget.@Nullable Share share) {
            this.chunker = chunker;
            this.receiver = receiver;
            this.heldBytes = body instanceof Body.Streamed streamed ? streamed.heldBytes() : 0;
            this.wholeBytes = body instanceof Body.Whole whole ? whole.bytes().size() : 0;
            if (share != null) {
                shares.add(share);
            }
        }

        /** Charges the data from which the streamed body is created to the memory budget. Returns false if it does not fit. */
        boolean holdState() {
            EarlierStates.Reader reader = budget.earlierStates().hold(() -> evict(EarlierStates.tooSlow()));
            shares.add(reader);
            return reader.owns(heldBytes);
        }

        private void evict(Error why) {
            try {
                port.execute(() -> {
                    if (!isClosed) {
                        fail(new ReplicaException(why));
                    }
                });
            } catch (RejectedExecutionException portIsClosed) {
                // The connection has ended with the port.
            }
        }

        /** Starts the transfer. It reserves only the first chunk, like a small answer, because a streamed body may turn out to be short. */
        void begin() {
            if (reserve(Chunker.CHUNK_BYTES + heldBytes)) {
                step();
            }
        }

        /** Reserves the buffers in the budget. If they do not fit, fails the transfer and returns false. */
        private boolean reserve(long bytes) {
            buffers.close();
            MemoryBudget.Share share = budget.forAnswer(bytes);
            if (share == null) {
                fail(new ReplicaException(budget.refusal("a further long answer")));
                return false;
            }
            buffers = share;
            return true;
        }

        private void onChunk(Chunker.Chunk chunk) {
            if (!isLong && !chunk.isWhole()) {
                isLong = true;
                long bytes = chunker.bytes() + heldBytes;
                if (!reserve(bytes)) {
                    return;
                }
                shares.add(budget.holders()
                        .addWithoutTimeout(bytes + wholeBytes, () -> evict(budget.refusal("this answer"))));
            }
            receiver.accept(chunk, chunk.isLast() ? this::close : this::step);
        }

        private void step() {
            if (!isClosed) {
                steps++;
                isStepping = true;
                CompletableFuture<Optional<Chunker.Chunk>> step = renderer.render(chunker::step);
                var _ = step.whenCompleteAsync((chunk, failure) -> onStep(step, failure), port);
            }
        }

        private void onStep(CompletableFuture<Optional<Chunker.Chunk>> step, @Nullable Throwable failure) {
            steps--;
            isStepping = false;
            if (isClosed) {
                chunker.close();
            } else if (failure != null) {
                fail(failure);
            } else {
                step.join().ifPresentOrElse(this::onChunk, this::step);
            }
            beginWaiting();
        }

        private void fail(Throwable failure) {
            close();
            receiver.fail(failure);
        }

        void close() {
            isClosed = true;
            waiting.remove(this);
            shares.forEach(MemoryBudget.Share::close);
            shares.clear();
            buffers.close();
            if (!isStepping) {
                chunker.close();
            }
        }
    }
}
