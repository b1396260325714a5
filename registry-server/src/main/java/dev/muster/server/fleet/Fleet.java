// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.RegistryState;
import dev.muster.server.history.EventHistory;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.task.EventLoop;
import dev.muster.v1.Reason;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Answers requests about the fleet from one state, and from the events up to exactly that state.
 *
 * <p>It does not listen to the replica. The first request reads a day of events into a {@link FleetHistory}, and later ones read only what
 * is new. When nobody has asked for a while, it forgets everything. So writes and idle nodes pay nothing, and nothing has to be
 * recovered after a restart.
 *
 * <p>Thread-safe. The fields are confined to the loop.
 */
public final class Fleet {
    static final Duration KEEP = Duration.ofMinutes(10);
    static final int MAX_OPEN_REQUESTS = 256;

    private final Supplier<RegistryState> newest;
    private final EventHistory history;
    private final EventLoop loop;
    private final LongSupplier wallMillis;
    private final Semaphore openRequests = new Semaphore(MAX_OPEN_REQUESTS);

    private record Round(RegistryState state, Inventory inventory) {}

    /** The requests for the next round. */
    private final List<CompletableFuture<Round>> waiting = new ArrayList<>();

    private FleetHistory journal = new FleetHistory();

    /** Between rounds it holds instances that may be long gone, so the garbage collector may take it. */
    private SoftReference<Inventory> inventory = new SoftReference<>(new Inventory());

    private long epochId;
    private boolean isReading;
    private boolean hasTimer;
    private boolean wasUsed;

    /** The loop should have no other work, because an answer examines all instances. */
    public Fleet(Supplier<RegistryState> newest, EventHistory history, EventLoop loop, LongSupplier wallMillis) {
        this.newest = newest;
        this.history = history;
        this.loop = loop;
        this.wallMillis = wallMillis;
    }

    /**
     * Computes an answer from a state that is at least as new as the present one.
     *
     * @param identity the principal of the caller
     * @param ageMillis the age of the present state, or -1; 0 for a linearizable read
     */
    public <R> CompletableFuture<R> read(String identity, long ageMillis, Function<VisibleFleet, R> answer) {
        if (!openRequests.tryAcquire()) {
            throw unavailable("this node already works on " + MAX_OPEN_REQUESTS + " requests about the fleet");
        }
        CompletableFuture<Round> turn = new CompletableFuture<>();
        CompletableFuture<R> result = turn.thenApply(round -> answer.apply(new VisibleFleet(
                round.state(), round.state().header(ageMillis), identity, round.inventory(), journal)));
        var unused = result.whenComplete((value, failure) -> openRequests.release());
        loop.execute(() -> {
            waiting.add(turn);
            // Requests that are in the queue of the loop share the round.
            loop.execute(this::beginRound);
        });
        return result;
    }

    private void beginRound() {
        if (isReading || waiting.isEmpty()) {
            return;
        }
        RegistryState state = newest.get();
        List<CompletableFuture<Round>> round = List.copyOf(waiting);
        waiting.clear();
        isReading = true;
        keep();
        CompletableFuture<Inventory> read = new CompletableFuture<>();
        then(firstUnread(state), read, first -> readFrom(first, state, read));
        var unused = read.whenComplete((decoded, failure) -> {
            if (failure == null) {
                round.forEach(turn -> turn.complete(new Round(state, decoded)));
            } else {
                journal = new FleetHistory();
                round.forEach(turn -> turn.completeExceptionally(failure));
            }
            isReading = false;
            loop.execute(this::beginRound);
        });
    }

    /** Starts over in a new epoch, and when the node has fetched events that were missing. */
    private CompletableFuture<Long> firstUnread(RegistryState state) {
        if (journal.sequence() == 0 || state.epochId() != epochId) {
            return startOver(state);
        }
        CompletableFuture<Long> next = CompletableFuture.completedFuture(journal.sequence() + 1);
        long missing = journal.missingSequence();
        return missing == 0
                ? next
                : history.localChunk(missing, missing)
                        .thenComposeAsync(found -> found.isEmpty() ? next : startOver(state), loop);
    }

    private CompletableFuture<Long> startOver(RegistryState state) {
        journal = new FleetHistory();
        epochId = state.epochId();
        return history.localBefore(state.clockMillis() - FleetHistory.DAY_MILLIS)
                .thenApply(first -> Math.min(first, state.events().firstSequence()));
    }

    private void readFrom(long first, RegistryState state, CompletableFuture<Inventory> read) {
        long last = state.events().lastSequence();
        if (first > last) {
            journal.advance(state.clockMillis(), wallMillis.getAsLong());
            Inventory decoded = Objects.requireNonNullElseGet(inventory.get(), Inventory::new);
            inventory = new SoftReference<>(decoded);
            decoded.update(state.catalog());
            read.complete(decoded);
            return;
        }
        then(history.localChunk(first, last), read, events -> {
            if (events.isEmpty()) {
                throw unavailable("this node has deleted events while it read them");
            }
            long wall = wallMillis.getAsLong();
            events.forEach(event -> journal.add(event, wall));
            readFrom(journal.sequence() + 1, state, read);
        });
    }

    /** Continues on the loop. A failure ends the reading. */
    private <T> void then(CompletableFuture<T> step, CompletableFuture<Inventory> read, Consumer<T> next) {
        var unused = step.thenAcceptAsync(next, loop).whenComplete((nothing, failure) -> {
            if (failure != null) {
                loop.execute(() -> read.completeExceptionally(failure));
            }
        });
    }

    private void keep() {
        wasUsed = true;
        if (!hasTimer) {
            hasTimer = true;
            loop.schedule(KEEP, this::forgetIfUnused);
        }
    }

    private void forgetIfUnused() {
        hasTimer = wasUsed || isReading;
        wasUsed = false;
        if (hasTimer) {
            loop.schedule(KEEP, this::forgetIfUnused);
        } else {
            journal = new FleetHistory();
            inventory.clear();
        }
    }

    private static ReplicaException unavailable(String reason) {
        return ReplicaException.of(Reason.REASON_UNAVAILABLE, reason + "; try again");
    }
}
