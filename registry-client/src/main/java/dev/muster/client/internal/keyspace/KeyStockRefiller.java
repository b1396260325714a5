// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.KeySet;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.client.internal.session.PendingWrite;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.NextKeySetResponse;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link KeyStock} filled, with one request at a time, in one of two ways.
 *
 * <ul>
 *   <li>Without a reserve, the stock has up to two sets that belong to the session, sized by {@link KeySetSizing}. They are dropped when
 *       the session ends, before a set of the next session arrives.
 *   <li>A reserve is sized by {@link ReserveSizing} and needs no session. If the keyspace has no rate, the reserve is dropped when the
 *       client sees another epoch.
 * </ul>
 *
 * <p>Only callers that take numbers cause requests, unless the stock is {@linkplain #keepFilled kept filled}. Confined to the event loop, except for {@link #nextChange} and
 * {@link #lastFailure}.
 */
final class KeyStockRefiller {
    /** The maximum delay before a retry. An operator may raise the ceiling long before the retry time that the registry has named. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** The width in bits from which numbers contain their epoch. Such a keyspace cannot have a rate. */
    private static final int WIDTH_WITH_EPOCH = 96;

    private static final Logger LOG = LoggerFactory.getLogger(KeyStockRefiller.class);

    private final String name;
    private final EventLoop loop;
    private final KeyspaceComponents context;
    private final KeySetRequests requests;
    private final KeyStock stock;
    private final KeySetSizing sessionSizing = new KeySetSizing();
    private final ReserveSizing reserveSizing;

    private volatile CompletableFuture<Void> nextChange = new CompletableFuture<>();
    private volatile @Nullable Throwable lastFailure;

    /** Whether the application has asked for a reserve, and the cluster has not refused that. */
    private boolean wantsReserve;

    private boolean hasRate;
    private boolean isKeptFilled;
    /**
     * Whether the keyspace's remaining range still has to be read. {@link #keepFilled} needs it to choose the initial size of the
     * reserve.
     */
    private boolean lacksRange;

    private boolean fetching;
    private boolean closed;
    /** Completes when the last request in the session is answered, and its set is in the stock. */
    private CompletableFuture<?> sessionRequest = CompletableFuture.completedFuture(null);

    KeyStockRefiller(String name, @Nullable Duration reserve, KeyStock stock, KeyspaceComponents context) {
        this.name = name;
        this.stock = stock;
        this.loop = context.loop();
        this.context = context;
        this.requests = context.requests();
        this.wantsReserve = reserve != null;
        this.reserveSizing = new ReserveSizing(reserve);
    }

    /** Completes when a waiting caller should check again, and fails if the registry refuses numbers. */
    CompletableFuture<Void> nextChange() {
        return nextChange;
    }

    /** Returns why the last request failed; null if it has succeeded. */
    @Nullable
    Throwable lastFailure() {
        return lastFailure;
    }

    /**
     * Keeps the stock filled without waiting for a caller: now, and after each outage. Also raises the initial size of the reserve, so
     * that an idle server has numbers when an outage begins.
     */
    void keepFilled() {
        if (!isKeptFilled) {
            isKeptFilled = true;
            lacksRange = true;
            readRange();
            fetch();
        }
    }

    /** Resets the requests that a restart of the client has aborted, and drops the sets that may have become invalid meanwhile. */
    void resume() {
        fetching = false;
        lacksRange = isKeptFilled;
        sessionRequest = CompletableFuture.completedFuture(null);
        long now = loop.nanoTime();
        stock.drop(buffer -> !buffer.isValid(now), now);
        epochSeen(context.connections().get().home().epochId());
        keepAliveAcknowledged();
    }

    /**
     * Called when the leader has acknowledged a keep-alive. Refills a stock that is kept filled, unless the registry has refused the last
     * request for numbers. After a refusal, only a caller that needs a number causes another request.
     */
    void keepAliveAcknowledged() {
        Throwable failure = lastFailure;
        if (isKeptFilled && (failure == null || KeySetRequests.isOutage(failure))) {
            readRange();
            fetch();
        }
        signal(null);
    }

    private void readRange() {
        if (!lacksRange || closed) {
            return;
        }
        lacksRange = false;
        loop.whenDone(requests.state(name), (state, failure) -> {
            if (state == null) {
                lacksRange = true;
                return;
            }
            KeyspaceInfo info = KeyspaceMapper.keyspaceInfo(state.getKeyspace());
            reserveSizing.sizeForServer(info.max()
                    .toBigInteger()
                    .subtract(info.next().orElse(info.max()).toBigInteger()));
            wantsReserve |= info.width() >= WIDTH_WITH_EPOCH;
            fetch();
        });
    }

    /** Fetches a set, if one is due and none is being fetched. */
    void fetch() {
        KeyStock.Level level = measure();
        if (closed || fetching) {
            return;
        }
        KeyBuffer current = stock.current();
        if (wantsReserve || hasRate) {
            refillReserve(reserveSizing.wanted(), level.remaining());
        } else if (current == null) {
            requestInSession(sessionSizing.size());
        } else if (level.sets() == 1 && current.isHalfUsed()) {
            sessionSizing.halfUsedAfter(loop.nanoTime() - current.inUseSince());
            requestInSession(sessionSizing.size());
        }
    }

    private KeyStock.Level measure() {
        KeyStock.Level level = stock.level();
        reserveSizing.measure(level, loop.nanoTime());
        return level;
    }

    private void requestInSession(int size) {
        fetching = true;
        CompletableFuture<Void> answered = new CompletableFuture<>();
        sessionRequest = answered;
        loop.whenDone(requests.inSession(name, size), (answer, failure) -> {
            if (answer != null) {
                received(answer, true);
            } else if (failure != null && !closed) {
                refusedInSession(size, failure);
            }
            answered.complete(null);
        });
    }

    private void refusedInSession(int size, Throwable failure) {
        if (KeySetRequests.isOutage(failure)) {
            // No retry delay is needed: the request in the next session waits for the registry.
            finish(null);
        } else if (size > 1 && Futures.hasReason(failure, Reason.EXHAUSTED)) {
            sessionSizing.halve();
            requestInSession(sessionSizing.size());
        } else if (size > 1 && KeySetRequests.pauseAfter(failure).isPresent()) {
            // Ask for a single number, which the ceiling allows much sooner than a whole set.
            requestInSession(1);
        } else {
            failed(failure);
        }
    }

    private void refillReserve(int wanted, long remaining) {
        if (wanted == 0) {
            return;
        }
        fetching = true;
        NextKeySetRequest request = NextKeySetRequest.newBuilder()
                .setKeyspace(name)
                .setSize(remaining == 0 ? 1 : 0)
                .setUpTo(wanted)
                .setInReserve(remaining)
                .build();
        loop.whenDone(requests.outsideSession(request), (answer, failure) -> {
            if (answer != null) {
                received(answer, false);
            } else if (failure != null && !closed) {
                refillRefused(failure);
            }
            if (answer == null
                    || !answer.hasKeys()
                    || KeyspaceMapper.keySet(answer.getKeys()).size() < wanted) {
                reserveSizing.gotLess();
            }
        });
    }

    private void refillRefused(Throwable failure) {
        if (stock.level().remaining() > 0 && !KeySetRequests.isOutage(failure)) {
            if (lastFailure == null || KeySetRequests.isOutage(lastFailure)) {
                LOG.warn("the reserve of keyspace {} cannot be refilled: {}", name, failure.getMessage());
            }
            requests.askForEpoch();
        }
        failed(failure);
    }

    private void received(NextKeySetResponse answer, boolean inSession) {
        long epoch = answer.getHeader().getEpochId();
        epochSeen(epoch);
        hasRate = answer.getRate() > 0;
        if (answer.hasKeys()) {
            KeySet keys = KeyspaceMapper.keySet(answer.getKeys());
            if (inSession && !hasRate) {
                stock.add(new KeyBuffer(keys, context.session().validity()), loop.nanoTime());
            } else {
                // Drop the session's sets. In an outage they would block the reserve that is queued behind them.
                stock.drop(KeyBuffer::endsWithSession, loop.nanoTime());
                stock.add(
                        new KeyBuffer(keys, hasRate ? OptionalLong.empty() : OptionalLong.of(epoch)), loop.nanoTime());
            }
        }
        measure();
        lastFailure = null;
        finish(null);
        if (isKeptFilled && inSession) {
            // Fetch again, to start the reserve if there is one. The first set comes from the session, before the
            // client knows whether the keyspace has a rate.
            fetch();
        }
    }

    private void failed(Throwable failure) {
        lastFailure = failure;
        KeySetRequests.pauseAfter(failure)
                .ifPresentOrElse(
                        pause -> loop.schedule(RoutingTimeouts.shorter(pause, MAX_PAUSE), () -> finish(null)),
                        () -> finish(failure));
    }

    private void finish(@Nullable Throwable failure) {
        fetching = false;
        signal(failure);
    }

    /** Wakes all waiting callers: they check again, or fail with {@code failure}. */
    void signal(@Nullable Throwable failure) {
        CompletableFuture<Void> previous = nextChange;
        nextChange = new CompletableFuture<>();
        if (failure == null) {
            previous.complete(null);
        } else {
            previous.completeExceptionally(failure);
        }
    }

    void epochSeen(long epochId) {
        stock.drop(buffer -> buffer.isUnsafeIn(epochId), loop.nanoTime());
    }

    /** Drops the sets of the lost session. The ledger shows their remaining numbers as lost. */
    void sessionLost() {
        stock.drop(KeyBuffer::endsWithSession, loop.nanoTime());
        signal(null);
    }

    /** Returns the session's unused numbers to the registry; after {@link #close} also those of a request in flight. Never fails. */
    CompletableFuture<Void> returnUnused() {
        CompletableFuture<Void> returned = returnStock();
        return closed
                ? CompletableFuture.allOf(returned, sessionRequest.thenCompose(answered -> returnStock()))
                : returned;
    }

    private CompletableFuture<Void> returnStock() {
        return CompletableFuture.allOf(stock.drop(KeyBuffer::endsWithSession, loop.nanoTime()).stream()
                .map(keys -> PendingWrite.withoutDeadline(
                        history -> KeyspaceMapper.returnKeys(name, keys.first(), keys.last())))
                .map(write -> context.session().submit(write).answer().handle((result, lost) -> true))
                .toArray(CompletableFuture[]::new));
    }

    void close() {
        closed = true;
        stock.close();
        signal(null);
    }
}
