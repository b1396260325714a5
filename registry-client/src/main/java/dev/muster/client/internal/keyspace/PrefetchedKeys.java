// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.Key;
import dev.muster.client.KeySet;
import dev.muster.client.Keyspace;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Resumable;
import dev.muster.client.internal.session.SessionListener;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace whose numbers come from a {@link KeyStock}, which a {@link KeyStockRefiller} fills.
 *
 * <p><b>Fast path.</b> Taking a number needs one atomic increment on the current set. A number of a session is then returned only if that
 * session certainly still exists. Taking a number from a reserve does not read the clock. It only schedules a check of whether the
 * reserve needs a refill.
 *
 * <p><b>Slow path.</b> If no number is available, the caller gets the future for the next state change, checks once
 * more, and waits for that future. State changes are: a set arrived, a keep-alive was acknowledged, the session was
 * lost, or a set was refused.
 *
 * <p>Thread-safe, except for the methods that the event loop calls.
 */
public final class PrefetchedKeys implements Keyspace, SessionListener, Resumable {
    static final Duration REVIEW_DELAY = Duration.ofMillis(500);

    private final String name;
    private final KeyspaceComponents context;
    private final RestartingLoop loop;
    private final boolean prefetches;
    private final KeyStock stock = new KeyStock();
    private final KeyStockRefiller supply;
    private final Consumer<PrefetchedKeys> onClose;
    private final AtomicLong holders = new AtomicLong(1);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile boolean isReviewDue;
    private volatile boolean closed;

    PrefetchedKeys(
            String name, @Nullable Duration reserve, KeyspaceComponents context, Consumer<PrefetchedKeys> onClose) {
        this.name = name;
        this.context = context;
        this.loop = context.loop();
        this.prefetches = reserve == null || !reserve.isZero();
        this.supply = new KeyStockRefiller(name, reserve, stock, context);
        this.onClose = onClose;
        loop.submit(() -> {
            loop.add(this);
            context.session().addListener(this);
        });
    }

    @Override
    public String name() {
        return name;
    }

    // ---- taking numbers ---------------------------------------------------------------------------------------------

    @Override
    public long nextLong() {
        KeyBuffer buffer = stock.current();
        if (buffer != null) {
            long index = claim(buffer);
            if (index >= 0) {
                return buffer.longKey(index);
            }
        }
        return awaitKey(new Wait(context.timeout(), false)).toLong();
    }

    @Override
    public Key next() {
        return next(context.timeout());
    }

    @Override
    public Key next(Duration limit) {
        return next(new Wait(Objects.requireNonNull(limit, "timeout"), false));
    }

    Key next(Wait wait) {
        Key key = poll();
        return key == null ? awaitKey(wait) : key;
    }

    @Override
    public Keyspace failFast() {
        checkOpen();
        loop.submit(() -> {
            context.contact().watch();
            if (prefetches) {
                supply.keepFilled();
            }
        });
        return new FailFastKeys(this, context.timeout());
    }

    /** Like {@link #next}, without waiting. If no number is available, it returns null and fetches a set. */
    public @Nullable Key tryNext() {
        return hasStockOrFetches() ? poll() : null;
    }

    @Override
    public void prefetch() {
        prefetch(new Wait(context.timeout(), false));
    }

    void prefetch(Wait wait) {
        checkOpen();
        if (prefetches) {
            awaitStock(loop.nanoTime() + wait.limit().toNanos(), wait);
        }
    }

    @Override
    public KeySet nextSet(int size) {
        return context.blocking().await(nextSetAsync(size));
    }

    /** Asynchronous form of {@link #nextSet}. */
    public CompletableFuture<KeySet> nextSetAsync(int size) {
        checkOpen();
        return context.requests()
                .exactSet(name, size, loop.nanoTime() + context.timeout().toNanos());
    }

    private @Nullable Key poll() {
        KeyBuffer buffer = stock.current();
        if (buffer == null) {
            return null;
        }
        long index = claim(buffer);
        return index >= 0 ? buffer.key(index) : null;
    }

    /** Returns the index of a number that the caller may use, or -1. */
    private long claim(KeyBuffer buffer) {
        long index = buffer.claim();
        if (buffer.endsWithSession()) {
            if (index == buffer.middle()) {
                loop.execute(supply::fetch);
            }
            return buffer.isValid(loop.nanoTime()) ? index : -1;
        }
        if (!isReviewDue && prefetches) {
            reviewSoon();
        }
        return index;
    }

    private void reviewSoon() {
        Runnable review = () -> loop.schedule(REVIEW_DELAY, () -> {
            isReviewDue = false;
            supply.fetch();
        });
        isReviewDue = true;
        loop.execute(review);
    }

    private boolean hasStockOrFetches() {
        checkOpen();
        boolean hasStock = stock.advance(loop.nanoTime());
        if (!hasStock) {
            loop.execute(supply::fetch);
        }
        return hasStock;
    }

    // ---- waiting ----------------------------------------------------------------------------------------------------

    /** The timeout of a caller. With {@code failsFast}, the wait also ends once no leader has answered for the request timeout. */
    record Wait(Duration limit, boolean failsFast) {}

    private Key awaitKey(Wait wait) {
        long deadline = loop.nanoTime() + wait.limit().toNanos();
        if (!prefetches) {
            return awaitSingleNumber(deadline, wait);
        }
        while (true) {
            awaitStock(deadline, wait);
            Key key = poll();
            if (key != null) {
                return key;
            }
        }
    }

    private Key awaitSingleNumber(long deadline, Wait wait) {
        checkOpen();
        if (patience(wait) <= 0) {
            // Fail at once, and probe in the background, one request at a time, whether the outage has ended. The
            // number that the probe gets is discarded.
            loop.execute(() -> context.requests().tryLeader(name));
            throw outage(null);
        }
        return await(context.requests().singleNumber(name, deadline), deadline, wait)
                .first();
    }

    /** Returns how many more nanoseconds this caller may wait without an answer from a leader; unlimited unless the wait fails fast. */
    private long patience(Wait wait) {
        return wait.failsFast()
                ? context.timeout().minus(context.contact().silence()).toNanos()
                : Long.MAX_VALUE;
    }

    private void awaitStock(long deadline, Wait wait) {
        for (CompletableFuture<Void> change = supply.nextChange(); !hasStockOrFetches(); change = supply.nextChange()) {
            await(change, deadline, wait);
        }
    }

    private <T> T await(CompletableFuture<T> future, long deadline, Wait wait) {
        if (loop.inLoop()) {
            throw new IllegalStateException(
                    "no prefetched number is available, and waiting on the client's I/O thread would never"
                            + " end (expected: a call from another thread)");
        }
        try {
            return get(future, deadline, wait);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MusterException(
                    Reason.UNAVAILABLE, Fate.NOT_APPLIED, "interrupted while waiting for a number", 0, e);
        } catch (TimeoutException e) {
            throw patience(wait) <= 0 ? outage(e) : noNumber(wait.limit(), supply.lastFailure(), e);
        } catch (ExecutionException e) {
            Throwable failure = Objects.requireNonNullElse(e.getCause(), e);
            throw KeySetRequests.isOutage(failure)
                    ? noNumber(wait.limit(), failure, failure)
                    : Futures.withCallerStack(failure);
        }
    }

    private <T> T get(CompletableFuture<T> future, long deadline, Wait wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            long remaining = deadline - loop.nanoTime();
            long patience = patience(wait);
            try {
                return future.get(Math.max(0, Math.min(remaining, patience)), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                // Keep waiting if the leader has answered meanwhile, which resets the fail-fast timeout.
                if (remaining <= patience || patience(wait) <= 0) {
                    throw e;
                }
            }
        }
    }

    private MusterException outage(@Nullable Throwable cause) {
        String detail = "no number of keyspace " + name + " is left in this process, and no leader has answered for "
                + context.contact().silence().toSeconds() + " s"
                + context.session().lastErrorSuffix();
        return new MusterException(Reason.UNAVAILABLE, Fate.NOT_APPLIED, detail, 0, cause);
    }

    private MusterException noNumber(Duration limit, @Nullable Throwable lastFailure, Throwable cause) {
        Reason reason = Reason.UNAVAILABLE;
        String suffix = context.session().lastErrorSuffix();
        if (suffix.isEmpty()
                && lastFailure instanceof MusterException last
                && KeySetRequests.pauseAfter(last).isPresent()) {
            reason = last.reason() == Reason.LIMIT ? Reason.LIMIT : reason;
            suffix = " (" + last.detail() + ")";
        }
        String detail = "no number of keyspace " + name + " within " + limit.toMillis() + " ms" + suffix;
        return new MusterException(reason, Fate.NOT_APPLIED, detail, 0, cause);
    }

    // ---- life cycle -------------------------------------------------------------------------------------------------

    @Override
    public void resume(MusterException cause) {
        isReviewDue = false;
        supply.resume();
        if (closed) {
            end();
        } else {
            context.session().addListener(this);
        }
    }

    @Override
    public void keepAliveAcknowledged() {
        supply.keepAliveAcknowledged();
    }

    @Override
    public void sessionLost() {
        supply.sessionLost();
    }

    void epochSeen(long epochId) {
        supply.epochSeen(epochId);
    }

    @Override
    public void clientClosed() {
        var unused = closeAsync();
    }

    /** Increments the reference count. Returns false if the last holder has already closed the keyspace. */
    boolean hold() {
        return holders.getAndUpdate(count -> count > 0 ? count + 1 : count) > 0;
    }

    @Override
    public void close() {
        if (holders.decrementAndGet() > 0 && !closed) {
            CompletableFuture<Void> returned = loop.newClosing();
            loop.submit(() -> returnUnused(returned));
            context.blocking().awaitClosed(returned);
        } else {
            loop.submit(this::clientClosed);
            context.blocking().awaitClosed(ended);
        }
    }

    /**
     * Closes the keyspace for all holders. Completes when the registry has the unused numbers, or the timeout has
     * passed. Called on the event loop.
     */
    public CompletableFuture<Void> closeAsync() {
        if (!closed) {
            closed = true;
            end();
        }
        return ended;
    }

    private void end() {
        onClose.accept(this);
        context.session().removeListener(this);
        supply.close();
        returnUnused(ended);
        loop.whenDone(ended, (nothing, never) -> loop.remove(this));
    }

    private void returnUnused(CompletableFuture<Void> done) {
        EventLoop.Timer timer = loop.schedule(context.timeout(), () -> done.complete(null));
        loop.whenDone(supply.returnUnused(), (nothing, never) -> {
            timer.cancel();
            done.complete(null);
        });
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("keyspace " + name + " is closed (expected: calls before close())");
        }
    }
}
