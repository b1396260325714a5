// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.validation.FleetValidation;
import dev.muster.internal.v1.Command;
import dev.muster.server.fleet.Fleet;
import dev.muster.server.fleet.FleetSummary;
import dev.muster.server.fleet.HostList;
import dev.muster.server.fleet.LaneList;
import dev.muster.server.fleet.LossList;
import dev.muster.server.fleet.ServiceList;
import dev.muster.server.fleet.UnitList;
import dev.muster.server.fleet.VisibleFleet;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.task.Platform;
import dev.muster.v1.AcknowledgeLossesRequest;
import dev.muster.v1.AcknowledgeLossesResponse;
import dev.muster.v1.FleetGrpc;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.ListFleetServicesRequest;
import dev.muster.v1.ListFleetServicesResponse;
import dev.muster.v1.ListHostsRequest;
import dev.muster.v1.ListHostsResponse;
import dev.muster.v1.ListLanesRequest;
import dev.muster.v1.ListLanesResponse;
import dev.muster.v1.ListLossesRequest;
import dev.muster.v1.ListLossesResponse;
import dev.muster.v1.ListUnitsRequest;
import dev.muster.v1.ListUnitsResponse;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.Result;
import dev.muster.v1.SummarizeFleetRequest;
import dev.muster.v1.SummarizeFleetResponse;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** The gRPC service for the overview of services, hosts and losses. Thread-safe. */
public final class FleetGrpcService extends FleetGrpc.FleetImplBase {
    private final Replica replica;
    private final Fleet fleet;
    private final Reads reads;
    private final UnaryCallCompleter unary;
    private final Writes writes;

    public FleetGrpcService(Replica replica, Fleet fleet, Reads reads, Platform platform) {
        this.replica = replica;
        this.fleet = fleet;
        this.reads = reads;
        this.unary = new UnaryCallCompleter(platform.executor(), platform::withTimeout);
        this.writes = new Writes(replica, unary);
    }

    @Override
    public void summarize(SummarizeFleetRequest request, StreamObserver<SummarizeFleetResponse> observer) {
        read(
                observer,
                request.getRead(),
                rules -> rules.summarize(request),
                view -> FleetSummary.answer(view, request));
    }

    @Override
    public void listServices(ListFleetServicesRequest request, StreamObserver<ListFleetServicesResponse> observer) {
        read(observer, request.getRead(), rules -> rules.services(request), view -> ServiceList.answer(view, request));
    }

    @Override
    public void listHosts(ListHostsRequest request, StreamObserver<ListHostsResponse> observer) {
        read(observer, request.getRead(), rules -> rules.hosts(request), view -> HostList.answer(view, request));
    }

    @Override
    public void listLosses(ListLossesRequest request, StreamObserver<ListLossesResponse> observer) {
        read(observer, request.getRead(), rules -> rules.losses(request), view -> LossList.answer(view, request));
    }

    @Override
    public void listLanes(ListLanesRequest request, StreamObserver<ListLanesResponse> observer) {
        read(observer, request.getRead(), rules -> rules.lanes(request), view -> LaneList.answer(view, request));
    }

    @Override
    public void listUnits(ListUnitsRequest request, StreamObserver<ListUnitsResponse> observer) {
        read(observer, request.getRead(), rules -> rules.units(request), view -> UnitList.answer(view, request));
    }

    @Override
    public void acknowledgeLosses(
            AcknowledgeLossesRequest request, StreamObserver<AcknowledgeLossesResponse> observer) {
        writes.execute(
                observer,
                rules -> rules.fleet().acknowledge(request),
                Command.newBuilder().setAcknowledgeLosses(request),
                this::submitPossibleLosses,
                Result::getAcknowledgeLosses);
    }

    /**
     * Submits the acknowledgement only for those named instances that may be losses (expired or crashed, and not
     * returned), and counts the others as skipped. They are filtered here because the core cannot tell a lost instance
     * from a name that was never registered.
     */
    private CompletableFuture<Result> submitPossibleLosses(Command command) {
        List<InstanceKey> named = command.getAcknowledgeLosses().getLossesList();
        return reads.admit(ReadOptions.getDefaultInstance())
                .thenCompose(nothing ->
                        new UnitReportRemover(replica, command.getStamp()).forKeepers(command.getAcknowledgeLosses()))
                .thenCompose(nothing -> fleet.read("", 0, view -> view.possibleLosses(named)))
                .thenCompose(losses ->
                        submit(command, losses).thenApply(result -> skip(result, named.size() - losses.size())));
    }

    private CompletableFuture<Result> submit(Command command, List<InstanceKey> losses) {
        if (losses.isEmpty()) {
            Result.Builder unchanged = Result.newBuilder();
            unchanged.getAcknowledgeLossesBuilder().setHeader(replica.state().header(0));
            return CompletableFuture.completedFuture(unchanged.build());
        }
        Command.Builder reduced = command.toBuilder();
        reduced.getAcknowledgeLossesBuilder().clearLosses().addAllLosses(losses);
        return replica.submit(reduced.build());
    }

    private static Result skip(Result result, int count) {
        if (result.hasError()) {
            return result;
        }
        AcknowledgeLossesResponse response = result.getAcknowledgeLosses();
        return Result.newBuilder()
                .setAcknowledgeLosses(response.toBuilder().setSkipped(response.getSkipped() + count))
                .build();
    }

    private <R> void read(
            StreamObserver<R> observer,
            ReadOptions read,
            Consumer<FleetValidation> rule,
            Function<VisibleFleet, R> answer) {
        unary.read(observer, () -> {
            rule.accept(reads.rules().fleet());
            Caller caller = Caller.current();
            Context call = Context.current();
            return reads.admit(read).thenCompose(nothing -> {
                CompletableFuture<R> result = fleet.read(caller.identity(), reads.age(read), answer);
                call.addListener(ended -> result.completeExceptionally(new TimeoutException()), Runnable::run);
                return result;
            });
        });
    }
}
