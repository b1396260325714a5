// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.RegistryGrpc;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.grpc.util.MutableHandlerRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class SimulatedNetworkTest {
    private static final String ADDRESS = "n1:7000";
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Scheduler scheduler = new Scheduler(1);
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final Host caller = scheduler.newHost("caller");
    private final ManagedChannel channel = network.connect(caller, ADDRESS);
    private final List<String> handled = new ArrayList<>();
    private final List<Context> contexts = new ArrayList<>();
    private final List<Status> outcomes = new ArrayList<>();

    @Test
    void callsOfOneConnectionArriveInOrder() {
        startNode();
        network.slowDown(Duration.ofMillis(100));
        for (int i = 0; i < 20; i++) {
            call("s" + (char) ('a' + i));
            scheduler.runFor(Duration.ofMillis(10));
        }
        scheduler.runFor(SECOND);

        assertThat(handled).hasSize(20).isSorted();
        assertThat(outcomes).hasSize(20).allMatch(Status::isOk);
    }

    @Test
    void cutHoldsMessagesUntilItIsRepaired() {
        connectToNode();
        SimulatedNetwork.Cut cut = network.isolate("n1");
        call("late");
        scheduler.runFor(SECOND);
        assertThat(handled).isEmpty();
        cut.repair();
        scheduler.runFor(SECOND);

        assertThat(handled).containsExactly("late");
    }

    @Test
    void pausedNodeExecutesACallAfterItsDeadline() {
        Host node = connectToNode();
        node.pause();
        call("late");
        scheduler.runFor(Duration.ofSeconds(6));
        assertThat(outcomes).extracting(Status::getCode).containsExactly(Status.Code.DEADLINE_EXCEEDED);
        node.resume();
        scheduler.runFor(SECOND);

        assertThat(handled).containsExactly("late");
    }

    @Test
    void clientKnowsThatARefusedOrTimedOutConnectionDeliveredNothing() {
        call("refused");
        scheduler.runFor(Duration.ofMillis(10));
        network.isolate(ADDRESS);
        RegistryGrpc.newStub(network.connect(caller, ADDRESS)).lookup(LookupRequest.getDefaultInstance(), observer());
        scheduler.runFor(SECOND);
        assertThat(outcomes).hasSize(1);
        scheduler.runFor(Duration.ofSeconds(2));

        assertThat(outcomes)
                .hasSize(2)
                .noneMatch(status ->
                        ErrorMapper.callFailure(status.asRuntimeException()).delivered());
    }

    @Test
    void failedChannelFailsCallsUntilItsBackoffEnds() {
        call("refused");
        scheduler.runFor(Duration.ofMillis(10));
        startNode();
        call("too early");
        scheduler.runFor(Duration.ofMillis(1_100));
        call("in time");
        scheduler.runFor(SECOND);

        assertThat(handled).containsExactly("in time");
    }

    @Test
    void resetEndsACallAtBothEnds() {
        connectToNode();
        call("unanswered");
        scheduler.runFor(SECOND);
        assertThat(network.reset("caller")).isOne();
        scheduler.runFor(SECOND);

        assertThat(outcomes).extracting(Status::getCode).containsExactly(Status.Code.UNAVAILABLE);
        assertThat(contexts.get(1).isCancelled()).isTrue();
    }

    @Test
    void killedNodeEndsItsCallsAndFreesItsAddress() {
        Host node = connectToNode();
        call("unanswered");
        scheduler.runFor(SECOND);
        node.kill();
        startNode();
        scheduler.runFor(SECOND);
        call("next");
        scheduler.runFor(SECOND);

        assertThat(outcomes).extracting(Status::getCode).containsExactly(Status.Code.UNAVAILABLE, Status.Code.OK);
    }

    private Host connectToNode() {
        Host node = startNode();
        call("first");
        scheduler.runFor(SECOND);
        handled.clear();
        outcomes.clear();
        return node;
    }

    private Host startNode() {
        Host node = scheduler.newHost("n1");
        MutableHandlerRegistry services = new MutableHandlerRegistry();
        services.addService(new RegistryGrpc.RegistryImplBase() {
            @Override
            public void lookup(LookupRequest request, StreamObserver<LookupResponse> answer) {
                handled.add(request.getService());
                contexts.add(Context.current());
                if (!request.getService().equals("unanswered")) {
                    answer.onNext(LookupResponse.getDefaultInstance());
                    answer.onCompleted();
                }
            }
        });
        network.listen(node, ADDRESS, services);
        return node;
    }

    private void call(String service) {
        RegistryGrpc.newStub(channel)
                .withDeadline(Deadline.after(5, TimeUnit.SECONDS, caller.ticker()))
                .lookup(LookupRequest.newBuilder().setService(service).build(), observer());
    }

    private StreamObserver<LookupResponse> observer() {
        return new StreamObserver<>() {
            @Override
            public void onNext(LookupResponse response) {}

            @Override
            public void onError(Throwable failure) {
                outcomes.add(Status.fromThrowable(failure));
            }

            @Override
            public void onCompleted() {
                outcomes.add(Status.OK);
            }
        };
    }
}
