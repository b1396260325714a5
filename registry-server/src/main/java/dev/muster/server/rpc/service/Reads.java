// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.apply.AccessGate;
import dev.muster.core.validation.Validation;
import dev.muster.memory.MemoryBudget;
import dev.muster.response.ListMessage;
import dev.muster.response.Payload;
import dev.muster.server.explain.Explainer;
import dev.muster.server.history.EventHistory;
import dev.muster.server.replica.Freshness;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.Visibility;
import dev.muster.v1.Header;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.LedgerResponse;
import dev.muster.v1.ListInstancesRequest;
import dev.muster.v1.ListInstancesResponse;
import dev.muster.v1.ListKeyspacesRequest;
import dev.muster.v1.ListKeyspacesResponse;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Moment;
import dev.muster.v1.ReadOptions;
import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Executes reads on the state of this node, as soon as the state is as fresh as the request demands. The caller limits the
 * wait. Thread-safe; no method blocks.
 */
public final class Reads {
    /**
     * The heap size required for each concurrent explanation. An explanation holds thousands of events, each of which
     * can contain an instance.
     */
    private static final long HEAP_BYTES_PER_EXPLANATION = 128L << 20;

    private final Replica replica;
    private final Freshness freshness;
    private final EventHistory history;
    private final Timeouts timeouts;
    private final MemoryBudget budget;
    private final SearchQueue explanations;

    /**
     * Runs historical reads one at a time, because a past state can be as large as the quota, however small the present
     * one is.
     */
    private final SearchQueue pastReads = new SearchQueue(1);

    public Reads(Replica replica, Freshness freshness, EventHistory history, Timeouts timeouts, MemoryBudget budget) {
        this.budget = budget;
        this.explanations = new SearchQueue(
                (int) Math.max(1, Math.min(SearchQueue.MAX_WAITING, budget.heapBytes() / HEAP_BYTES_PER_EXPLANATION)));
        this.replica = replica;
        this.freshness = freshness;
        this.history = history;
        this.timeouts = timeouts;
    }

    /** The rules of the active feature level. */
    public Validation rules() {
        return replica.rules();
    }

    /** The memory of the node for answers. */
    public MemoryBudget budget() {
        return budget;
    }

    /** Throws a {@link Rejection} if the request is not a valid lookup. */
    public void check(LookupRequest request) {
        replica.rules().lookup(request);
        if (request.getLimit() != 0) {
            throw Rejection.invalid(
                    "limit", Integer.toUnsignedLong(request.getLimit()), "none; only explanations have a limit");
        }
        if (!InstanceSelectorFilter.parse(request.getSelector()).selectsAll()
                && !request.getId().isEmpty()) {
            throw Rejection.invalid("selector", request.getSelector(), "none together with an id");
        }
    }

    /** Throws a {@link Rejection} if the request is not valid. */
    public void check(ListServicesRequest request) {
        replica.rules().listServices(request);
        ServicePages.start(request);
        InstanceSelectorFilter.parse(request.getSelector());
    }

    CompletableFuture<Payload> lookup(LookupRequest request, Caller caller) {
        check(request);
        return request.hasAt()
                ? past(request.getAt(), request.getRead()).thenApply(then -> {
                    AccessGate.check(replica.state().access(), caller.identity(), request);
                    return Lookups.answer(then, request, then.header(age(request.getRead())));
                })
                : admit(request.getRead()).thenApply(nothing -> answer(request, caller));
    }

    CompletableFuture<Payload> explain(LookupRequest request, Caller caller) {
        replica.rules().lookup(request);
        if (!request.getSelector().isEmpty()) {
            throw Rejection.invalid("selector", request.getSelector(), "none; only lookups and lists have a selector");
        }
        return search(request.hasAt() ? pastReads : explanations, request.getRead(), () -> {
            long age = age(request.getRead());
            CompletableFuture<RegistryState> read = request.hasAt()
                    ? history.stateAt(request.getAt(), budget)
                    : CompletableFuture.completedFuture(replica.state());
            return read.thenCompose(state -> {
                AccessGate.check(replica.state().access(), caller.identity(), request);
                return new Explainer(history, state, request, visibility(caller)::includes)
                        .explain(Lookups.asked(state, request), state.header(age));
            });
        });
    }

    CompletableFuture<ListServicesResponse> list(ListServicesRequest request, Caller caller) {
        check(request);
        return request.hasAt()
                ? past(request.getAt(), request.getRead())
                        .thenApply(then -> ServicePages.answer(
                                then, request, then.header(age(request.getRead())), visibility(caller)))
                : admit(request.getRead()).thenApply(nothing -> answer(request, caller));
    }

    CompletableFuture<ListInstancesResponse> instances(ListInstancesRequest request, Caller caller) {
        Validation.listInstances(request);
        InstancePages.start(request);
        InstanceSelectorFilter.parse(request.getSelector());
        return admit(request.getRead()).thenApply(nothing -> {
            long age = age(request.getRead());
            RegistryState state = replica.state();
            return InstancePages.answer(state, request, state.header(age), visibility(caller));
        });
    }

    private CompletableFuture<RegistryState> past(Moment at, ReadOptions read) {
        return search(pastReads, read, () -> history.stateAt(at, budget));
    }

    private <T> CompletableFuture<T> search(
            SearchQueue queue, ReadOptions read, Supplier<CompletableFuture<T>> search) {
        Context call = Context.current();
        return admit(read).thenCompose(nothing -> queue.run(call, search));
    }

    CompletableFuture<ListKeyspacesResponse> keyspaces(
            ListKeyspacesRequest request, Caller caller, LongSupplier clock) {
        Validation.read(request.getRead());
        return admit(request.getRead()).thenApply(nothing -> {
            long age = age(request.getRead());
            RegistryState state = replica.state();
            return LedgerPages.list(state, state.header(age), visibility(caller), clock.getAsLong());
        });
    }

    CompletableFuture<LedgerResponse> ledger(LedgerRequest request, Caller caller, LongSupplier clock) {
        replica.rules().keyspaces().ledger(request);
        return admit(request.getRead()).thenApply(nothing -> {
            long age = age(request.getRead());
            RegistryState state = replica.state();
            AccessGate.check(state.access(), caller.identity(), request);
            return LedgerPages.page(state, request, state.header(age), clock.getAsLong());
        });
    }

    /** Completes when the state is fresh enough. The answer may be created at any time after that. */
    public CompletableFuture<Void> admit(ReadOptions read) {
        CompletableFuture<Void> fresh = switch (read.getConsistency()) {
            case CONSISTENCY_UNSPECIFIED, CONSISTENCY_LINEARIZABLE -> freshness.linearize();
            case CONSISTENCY_BOUNDED -> freshness.within(read.getMaxAgeMillis());
            case CONSISTENCY_LOCAL -> CompletableFuture.completedFuture(null);
            case UNRECOGNIZED ->
                throw Rejection.invalid("read.consistency", read.getConsistencyValue(), "a known consistency");
        };
        Duration timeout = UnaryCallCompleter.timeLeft();
        Context call = Context.current();
        long revision = read.getMinRevision();
        return revision == 0 || replica.state().revision() >= revision
                ? fresh
                : fresh.thenCompose(nothing -> timeouts.limit(awaitRevision(revision, call), timeout));
    }

    /**
     * Waits for the revision, and stops when the call ends. The wait would otherwise retain the request until a
     * deadline that the client has chosen.
     */
    private CompletableFuture<Void> awaitRevision(long revision, Context call) {
        CompletableFuture<Void> reached = replica.awaitRevision(revision);
        Context.CancellationListener end = ended -> reached.completeExceptionally(new TimeoutException());
        call.addListener(end, Runnable::run);
        var _ = reached.whenComplete((nothing, failure) -> call.removeListener(end));
        return reached;
    }

    /** Like {@link #admit}, but fails with a TimeoutException after the timeout. */
    public CompletableFuture<Void> admitWithin(ReadOptions read, Duration timeout) {
        CompletableFuture<Void> admitted = admit(read);
        return admitted.isDone() ? admitted : timeouts.limit(admitted.copy(), timeout);
    }

    /** Answers from the current state. Checks the permission in the same state, so that a revocation takes effect. */
    public ListMessage answer(LookupRequest request, Caller caller) {
        long age = age(request.getRead());
        RegistryState state = replica.state();
        caller.checkPermission(state.access(), request);
        return Lookups.answer(state, request, state.header(age));
    }

    public ListServicesResponse answer(ListServicesRequest request, Caller caller) {
        long age = age(request.getRead());
        RegistryState state = replica.state();
        return ServicePages.answer(state, request, state.header(age), visibility(caller));
    }

    Visibility visibility(Caller caller) {
        return new Visibility(replica.state().access(), caller.identity());
    }

    /** Returns the response header for the current state. Call it after {@link #admit} has completed. */
    Header header(ReadOptions read) {
        long age = age(read);
        return replica.state().header(age);
    }

    /**
     * Returns the age of the state in milliseconds, for the header of a response. Must be called before the state is
     * read: a state that is read later is at least as fresh.
     */
    public long age(ReadOptions read) {
        return switch (read.getConsistency()) {
            case CONSISTENCY_UNSPECIFIED, CONSISTENCY_LINEARIZABLE -> 0;
            case CONSISTENCY_BOUNDED, CONSISTENCY_LOCAL, UNRECOGNIZED -> freshness.ageMillis();
        };
    }
}
