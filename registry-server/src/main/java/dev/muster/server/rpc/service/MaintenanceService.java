// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.RegistryState;
import dev.muster.core.apply.AccessGate;
import dev.muster.core.maintenance.Scope;
import dev.muster.internal.v1.Command;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.EndMaintenanceResponse;
import dev.muster.v1.Header;
import dev.muster.v1.ListMaintenanceRequest;
import dev.muster.v1.ListMaintenanceResponse;
import dev.muster.v1.MaintenanceGrpc;
import dev.muster.v1.PreviewMaintenanceRequest;
import dev.muster.v1.PreviewMaintenanceResponse;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.StartMaintenanceResponse;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/** The service for maintenance. Thread-safe. */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    private final Replica replica;
    private final Reads reads;
    private final Writes writes;
    private final UnaryCallCompleter unary;
    private final Executor slow;
    private final SearchQueue searches = new SearchQueue(1);

    /** {@code slow} runs the reads, which can examine all instances. */
    public MaintenanceService(Replica replica, Reads reads, Writes writes, UnaryCallCompleter unary, Executor slow) {
        this.replica = replica;
        this.reads = reads;
        this.writes = writes;
        this.unary = unary;
        this.slow = slow;
    }

    @Override
    public void start(StartMaintenanceRequest request, StreamObserver<StartMaintenanceResponse> observer) {
        writes.execute(
                observer,
                rules -> rules.maintenance().start(request),
                Command.newBuilder().setStartMaintenance(request),
                command -> submit(command, Scope.of(request.getScope())),
                result -> result.getStartMaintenance().toBuilder()
                        .setHeader(newest())
                        .build());
    }

    @Override
    public void end(EndMaintenanceRequest request, StreamObserver<EndMaintenanceResponse> observer) {
        writes.execute(
                observer,
                rules -> rules.maintenance().end(request),
                Command.newBuilder().setEndMaintenance(request),
                command -> submit(command, Scope.of(request.getScope())),
                result ->
                        EndMaintenanceResponse.newBuilder().setHeader(newest()).build());
    }

    @Override
    public void list(ListMaintenanceRequest request, StreamObserver<ListMaintenanceResponse> observer) {
        unary.read(observer, () -> {
            reads.rules().maintenance().list(request);
            Scope after = MaintenancePages.start(request);
            Caller caller = Caller.current();
            return search(
                    request.getRead(),
                    (state, header) -> MaintenancePages.page(
                                    state, after, request.getPageSize(), reads.visibility(caller))
                            .setHeader(header)
                            .build());
        });
    }

    @Override
    public void preview(PreviewMaintenanceRequest request, StreamObserver<PreviewMaintenanceResponse> observer) {
        unary.read(observer, () -> {
            reads.rules().maintenance().preview(request);
            Caller caller = Caller.current();
            return search(request.getRead(), (state, header) -> {
                AccessGate.check(state.access(), caller.identity(), request);
                return MaintenancePreview.of(state, request, reads.visibility(caller))
                        .setHeader(header)
                        .build();
            });
        });
    }

    private <R> CompletableFuture<R> search(ReadOptions read, BiFunction<RegistryState, Header, R> answer) {
        Context call = Context.current();
        return reads.admit(read)
                .thenCompose(nothing -> searches.run(
                        call,
                        () -> CompletableFuture.supplyAsync(
                                () -> {
                                    long age = reads.age(read);
                                    RegistryState state = replica.state();
                                    return answer.apply(state, state.header(age));
                                },
                                slow)));
    }

    /**
     * Submits the command, and completes only when the change of maintenance has been applied to all instances of the
     * scope, so that no later read can miss it.
     */
    private CompletableFuture<Result> submit(Command command, Scope scope) {
        return replica.submit(command).thenCompose(result -> {
            CompletableFuture<Result> reached = new CompletableFuture<>();
            awaitSweep(scope, result, reached);
            return reached;
        });
    }

    private void awaitSweep(Scope scope, Result result, CompletableFuture<Result> reached) {
        RegistryState state = replica.state();
        if (result.hasError() || !state.maintenance().isPending(scope)) {
            reached.complete(result);
            return;
        }
        var _ = replica.awaitRevision(state.revision() + 1).whenComplete((nothing, failure) -> {
            if (failure == null) {
                awaitSweep(scope, result, reached);
            } else {
                reached.completeExceptionally(ReplicaException.of(
                        Reason.REASON_UNKNOWN_OUTCOME,
                        "the change of maintenance is stored, but this node cannot confirm that it has reached all instances;"
                                + " the leader completes it"));
            }
        });
    }

    private Header newest() {
        return replica.state().header(0);
    }
}
