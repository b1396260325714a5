// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.Key;
import dev.muster.client.KeySet;
import dev.muster.client.Keyspace;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.mapping.Retry;
import dev.muster.client.internal.session.ClientSession;
import dev.muster.client.internal.session.PendingWrite;
import dev.muster.client.internal.session.SessionListener;
import dev.muster.v1.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace whose numbers come from prefetched key sets.
 *
 * <p><b>Fast path.</b> Taking a number needs one atomic increment on the current set and a check of the
 * {@code SessionValidity}. At the middle of a set the client fetches the next one, which replaces the current one when
 * that is used up.
 *
 * <p><b>Slow path.</b> If no number is available, the caller gets the future for the next state change, checks once
 * more, and waits for that future. State changes are: a set arrived, a keep-alive was acknowledged, the session was
 * lost, or a set was refused.
 *
 * <p><b>Safety.</b> A number is first claimed and then returned only if the session that holds its set certainly still
 * exists. The sets of a lost session are dropped before a set of the next session arrives, and their validity never
 * returns.
 *
 * <p>Fetching and closing are confined to the event loop; everything else is thread-safe.
 */
public final class PrefetchedKeys implements Keyspace, SessionListener {
    private final String name;
    private final EventLoop loop;
    private final BlockingCalls blocking;
    private final ClientSession session;
    private final Duration timeout;
    private final Consumer<PrefetchedKeys> onClose;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile @Nullable KeyBuffer current;
    private volatile CompletableFuture<Void> stateChange = new CompletableFuture<>();
    private volatile boolean closed;

    private final Object bufferLock = new Object();
    /** Guarded by {@link #bufferLock}, like every change of {@link #current}. */
    private @Nullable KeyBuffer reserve;

    private final KeySetSizing sizing = new KeySetSizing();
    private boolean fetching;

    public PrefetchedKeys(
            String name,
            EventLoop loop,
            BlockingCalls blocking,
            ClientSession session,
            Duration timeout,
            Consumer<PrefetchedKeys> onClose) {
        this.name = name;
        this.loop = loop;
        this.blocking = blocking;
        this.session = session;
        this.timeout = timeout;
        this.onClose = onClose;
        loop.execute(() -> session.addListener(this));
    }

    @Override
    public String name() {
        return name;
    }

    // ---- taking numbers ---------------------------------------------------------------------------------------------

    @Override
    public Key next() {
        return next(timeout);
    }

    @Override
    public Key next(Duration limit) {
        Objects.requireNonNull(limit, "timeout");
        Key key = poll();
        return key == null ? await(limit) : key;
    }

    /** Returns an available number; null if there is none. */
    private @Nullable Key poll() {
        KeyBuffer buffer = current;
        if (buffer == null) {
            return null;
        }
        long index = buffer.claim();
        if (index == buffer.middle()) {
            loop.execute(this::fetch);
        }
        return index >= 0 && buffer.isValid(loop.nanoTime()) ? buffer.key(index) : null;
    }

    /** Like {@link #next}, without waiting. If no number is available, it returns null and fetches a set. */
    public @Nullable Key tryNext() {
        checkOpen();
        Key key = activateBuffer() ? poll() : null;
        if (key == null) {
            loop.execute(this::fetch);
        }
        return key;
    }

    private Key await(Duration limit) {
        long deadline = loop.nanoTime() + limit.toNanos();
        while (true) {
            CompletableFuture<Void> next = stateChange;
            Key key = tryNext();
            if (key != null) {
                return key;
            }
            if (loop.inLoop()) {
                throw new IllegalStateException(
                        "no prefetched number is available, and waiting on the client's I/O thread would never"
                                + " end (expected: a call from another thread)");
            }
            await(next, deadline - loop.nanoTime(), limit);
        }
    }

    /**
     * Replaces a used-up set by the reserve. Returns whether {@link #poll} can succeed, so that no number is claimed
     * while the session may have ended.
     */
    private boolean activateBuffer() {
        synchronized (bufferLock) {
            KeyBuffer buffer = current;
            if ((buffer == null || buffer.isExhausted()) && reserve != null) {
                buffer = reserve;
                buffer.markInUse(loop.nanoTime());
                current = buffer;
                reserve = null;
            }
            return buffer != null && !buffer.isExhausted() && buffer.isValid(loop.nanoTime());
        }
    }

    private void await(CompletableFuture<Void> next, long nanos, Duration limit) {
        try {
            next.get(Math.max(0, nanos), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MusterException(
                    Reason.UNAVAILABLE, Fate.NOT_APPLIED, "interrupted while waiting for a number", 0, e);
        } catch (TimeoutException e) {
            throw new MusterException(
                    Reason.UNAVAILABLE,
                    Fate.NOT_APPLIED,
                    "no number of keyspace " + name + " within " + limit.toMillis() + " ms" + session.lastErrorSuffix(),
                    0,
                    e);
        } catch (ExecutionException e) {
            throw Futures.withCallerStack(e.getCause() == null ? e : e.getCause());
        }
    }

    @Override
    public KeySet nextSet(int size) {
        return blocking.await(nextSetAsync(size));
    }

    /** Asynchronous form of {@link #nextSet}. */
    public CompletableFuture<KeySet> nextSetAsync(int size) {
        checkOpen();
        long deadline = loop.nanoTime() + timeout.toNanos();
        PendingWrite write =
                session.submit(PendingWrite.withDeadline(deadline, history -> KeyspaceMapper.nextKeySet(name, size)));
        return Futures.forCaller(write.answer(), KeyspaceMapper::keySet);
    }

    // ---- fetching -------------------------------------------------------------------------------------------------

    /** Fetches a set, unless one is in reserve or being fetched. */
    private void fetch() {
        KeyBuffer buffer;
        synchronized (bufferLock) {
            buffer = current;
            if (closed || fetching || reserve != null || (buffer != null && !buffer.isHalfUsed())) {
                return;
            }
        }
        if (buffer != null) {
            sizing.halfUsedAfter(loop.nanoTime() - buffer.inUseSince());
        }
        request();
    }

    private void request() {
        fetching = true;
        int requested = sizing.size();
        PendingWrite write =
                session.submit(PendingWrite.withoutDeadline(history -> KeyspaceMapper.nextKeySet(name, requested)));
        Futures.whenDone(write.answer(), (result, failure) -> keySetAnswered(requested, result, failure));
    }

    private void keySetAnswered(int requested, @Nullable Result result, @Nullable Throwable failure) {
        fetching = false;
        if (result != null) {
            bufferReceived(new KeyBuffer(KeyspaceMapper.keySet(result), session.validity()));
        } else if (closed) {
            ended.complete(null);
        } else if (failure instanceof MusterException refusal) {
            refused(requested, refusal);
        } else {
            signal(failure);
        }
    }

    private void bufferReceived(KeyBuffer buffer) {
        if (closed) {
            returnUnused(List.of(buffer));
            return;
        }
        synchronized (bufferLock) {
            if (current == null) {
                buffer.markInUse(loop.nanoTime());
                current = buffer;
            } else {
                reserve = buffer;
            }
        }
        signal(null);
    }

    private void refused(int requested, MusterException refusal) {
        if (refusal.reason() == Reason.EXHAUSTED && requested > 1) {
            sizing.halve();
            request();
        } else {
            signal(Retry.KEY_SET.follows(refusal.reason()) ? null : refusal);
        }
    }

    /** Wakes all waiting callers: they check again, or fail with {@code failure}. */
    private void signal(@Nullable Throwable failure) {
        CompletableFuture<Void> previous = stateChange;
        stateChange = new CompletableFuture<>();
        if (failure == null) {
            previous.complete(null);
        } else {
            previous.completeExceptionally(failure);
        }
    }

    @Override
    public void keepAliveAcknowledged() {
        signal(null);
    }

    /** The ledger shows the remaining numbers of these sets as lost. */
    @Override
    public void sessionLost() {
        removeBuffers();
        signal(null);
    }

    @Override
    public void clientClosed() {
        Futures.whenDone(closeAsync(), (nothing, failure) -> {});
    }

    // ---- closing ----------------------------------------------------------------------------------------------------

    @Override
    public void close() {
        loop.execute(this::clientClosed);
        blocking.awaitClosed(ended);
    }

    /**
     * Returns the unused numbers to the registry. Completes when the registry has answered, or the timeout has passed.
     * Called on the event loop.
     */
    public CompletableFuture<Void> closeAsync() {
        if (!closed) {
            closed = true;
            onClose.accept(this);
            session.removeListener(this);
            loop.schedule(timeout, () -> ended.complete(null));
            signal(null);
            returnUnused(removeBuffers());
        }
        return ended;
    }

    private List<KeyBuffer> removeBuffers() {
        List<KeyBuffer> all = new ArrayList<>(2);
        synchronized (bufferLock) {
            if (current != null) {
                all.add(current);
            }
            if (reserve != null) {
                all.add(reserve);
            }
            current = null;
            reserve = null;
        }
        return all;
    }

    private void returnUnused(List<KeyBuffer> buffers) {
        List<CompletableFuture<Result>> answers = new ArrayList<>();
        for (KeyBuffer buffer : buffers) {
            int firstUnused = buffer.claimRemaining();
            if (firstUnused < buffer.keys().size()) {
                Key first = buffer.key(firstUnused);
                answers.add(session.submit(PendingWrite.withoutDeadline(history -> KeyspaceMapper.returnKeys(
                                name, first, buffer.keys().last())))
                        .answer());
            }
        }
        if (!fetching) {
            Futures.whenDone(
                    CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new)),
                    (nothing, lost) -> ended.complete(null));
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("keyspace " + name + " is closed (expected: calls before close())");
        }
    }
}
