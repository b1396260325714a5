// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.RegistryState;
import dev.muster.core.event.Outages;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.history.EventHistory;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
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
 * Answers requests for an overview of the fleet: all services, hosts and lost instances. Each answer is computed from one
 * registry state and from the events up to exactly that state.
 *
 * <p>It does not listen to the replica. The first request reads a day of events into a {@link FleetHistory}, and later ones read only what
 * is new. When nobody has asked for a while, it forgets everything. So writes and idle nodes pay nothing, and nothing has to be
 * recovered after a restart.
 *
 * <p>The history, the {@link DecodedInstanceCache} and the tallies of an answer are charged to the memory budget while they grow. A request is
 * refused if they do not fit.
 *
 * <p>Thread-safe. The fields are confined to the loop.
 *
 * <p>It frees its memory 10 to 20 minutes after the last request. Each scrape of the metrics is such a request.
 */
public final class Fleet {
    static final Duration KEEP = Duration.ofMinutes(10);
    static final int MAX_OPEN_REQUESTS = 256;

    // Upper bounds of the heap bytes that computing an answer needs per instance-host pair, per service and per loss.
    private static final int PLACEMENT_BYTES = 72;
    private static final int SERVICE_BYTES = 160;
    private static final int LOSS_BYTES = 480;

    /**
     * The factor by which a keeper's report about a unit grows over its size in the registry state when it is decoded for an
     * answer, including the problems that are derived from it.
     */
    private static final int DECODED_REPORT_FACTOR = 3;

    private final Supplier<RegistryState> newest;
    private final EventHistory history;
    private final EventLoop loop;
    private final LongSupplier wallMillis;
    private final MemoryBudget budget;
    private final Semaphore openRequests = new Semaphore(MAX_OPEN_REQUESTS);

    private record Round(RegistryState state, DecodedInstanceCache inventory) {}

    /** The requests that wait for the next round. A round reads the state and the new events once, for all its requests. */
    private final List<CompletableFuture<Round>> waiting = new ArrayList<>();

    private FleetHistory journal;

    /** The decoded instances. A soft reference, because between rounds it may retain instances that were removed long ago. */
    private SoftReference<DecodedInstanceCache> inventory = new SoftReference<>(new DecodedInstanceCache());

    private long epochId;
    private boolean isReading;
    private boolean forgetsAfterRound;
    private boolean hasTimer;
    private boolean wasUsed;

    /** Creates the fleet view. The loop should have no other work, because an answer examines all instances. */
    public Fleet(
            Supplier<RegistryState> newest,
            EventHistory history,
            EventLoop loop,
            LongSupplier wallMillis,
            MemoryBudget budget) {
        this.newest = newest;
        this.history = history;
        this.loop = loop;
        this.wallMillis = wallMillis;
        this.budget = budget;
        this.journal = FleetHistory.forHeap(budget.heapBytes());
        budget.derived().droppedBy(() -> loop.execute(this::forget));
    }

    /**
     * Computes an answer from a state that is at least as new as the present one. Cancel or fail the result if the caller has
     * gone: computing an answer can take a second, and all other requests wait meanwhile.
     *
     * @param identity the principal of the caller
     * @param ageMillis the age of the present state, or -1; 0 for a linearizable read
     */
    public <R> CompletableFuture<R> read(String identity, long ageMillis, Function<VisibleFleet, R> answer) {
        if (!openRequests.tryAcquire()) {
            throw unavailable("this node already works on " + MAX_OPEN_REQUESTS + " requests about the fleet");
        }
        CompletableFuture<Round> turn = new CompletableFuture<>();
        CompletableFuture<R> result = turn.thenApply(round -> {
            reserveForAnswer(round.inventory(), round.state().outages());
            return answer.apply(new VisibleFleet(
                    round.state(), round.state().header(ageMillis), identity, round.inventory(), journal));
        });
        var _ = turn.whenComplete((round, failure) -> openRequests.release());
        loop.execute(() -> {
            waiting.add(turn);
            // Start the round in a later task, so that requests already queued on the loop share it.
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
        CompletableFuture<DecodedInstanceCache> read = new CompletableFuture<>();
        then(firstUnread(state), read, first -> readFrom(first, state, read));
        var _ = read.whenComplete((decoded, failure) -> {
            if (failure == null) {
                round.forEach(turn -> turn.complete(new Round(state, decoded)));
                budget.derived().keep(journal.heapBytes() + decoded.heapBytes());
            } else {
                forgetAfter(failure);
                round.forEach(turn -> turn.completeExceptionally(failure));
            }
            isReading = false;
            if (forgetsAfterRound) {
                forget();
            }
            loop.execute(this::beginRound);
        });
    }

    /**
     * Drops cached data after a failed round. After a refusal for lack of memory, the history is kept if it fits, because reading a day
     * of events is slow.
     */
    private void forgetAfter(Throwable failure) {
        inventory.clear();
        boolean isRefusal = Statuses.error(failure).getReason() == Reason.REASON_LIMIT;
        if (!isRefusal || !budget.derived().reserve(journal.heapBytes())) {
            clear();
        }
    }

    private void reserveForAnswer(DecodedInstanceCache decoded, Outages outages) {
        reserve(decoded.heapBytes()
                + PLACEMENT_BYTES * decoded.placements()
                + 2 * outages.heapBytes()
                + DECODED_REPORT_FACTOR * decoded.reportBytes()
                + (long) SERVICE_BYTES * decoded.services()
                + (long) LOSS_BYTES * journal.losses().weight());
    }

    /** Reserves memory for the history plus {@code bytes} in the memory budget. Throws if the budget has no room. */
    private void reserve(long bytes) {
        if (!budget.derived().reserve(journal.heapBytes() + bytes)) {
            throw new ReplicaException(budget.refusal("the overview of all services and hosts"));
        }
    }

    /**
     * Returns the sequence number of the next event to read. Rebuilds the history in a new epoch, and when the node has fetched events
     * that were missing.
     */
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
        journal = FleetHistory.forHeap(budget.heapBytes());
        epochId = state.epochId();
        return history.localBefore(state.clockMillis() - FleetHistory.DAY_MILLIS)
                .thenApply(first -> Math.min(first, state.events().firstSequence()));
    }

    private void readFrom(long first, RegistryState state, CompletableFuture<DecodedInstanceCache> read) {
        // Reserve the minimum that the round needs, so that it is refused before the work is done.
        reserve((long) (DecodedInstanceCache.ITEM_BYTES + PLACEMENT_BYTES)
                * state.catalog().instanceCount());
        long last = state.events().lastSequence();
        if (first > last) {
            journal.advance(state.clockMillis(), wallMillis.getAsLong());
            DecodedInstanceCache decoded = Objects.requireNonNullElseGet(inventory.get(), DecodedInstanceCache::new);
            inventory = new SoftReference<>(decoded);
            decoded.update(state.catalog(), this::reserve);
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

    /** Runs {@code next} on the loop when {@code step} completes. A failure of either fails {@code read}. */
    private <T> void then(CompletableFuture<T> step, CompletableFuture<DecodedInstanceCache> read, Consumer<T> next) {
        var _ = step.thenAcceptAsync(next, loop).whenComplete((nothing, failure) -> {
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
            clear();
        }
    }

    /** Frees the cached data, after the current round if one is running. That round fails at its next step if memory is still short. */
    private void forget() {
        forgetsAfterRound = isReading;
        if (!isReading) {
            clear();
        }
    }

    private void clear() {
        journal = FleetHistory.forHeap(budget.heapBytes());
        inventory.clear();
        budget.derived().keep(0);
    }

    private static ReplicaException unavailable(String reason) {
        return ReplicaException.of(Reason.REASON_UNAVAILABLE, reason + "; try again");
    }
}
