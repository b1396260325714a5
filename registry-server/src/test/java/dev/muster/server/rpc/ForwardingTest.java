// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.server.Hang;
import dev.muster.server.peer.ChannelPool;
import dev.muster.server.replica.FollowerReplica;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replicas;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.ConfirmRequest;
import dev.muster.v1.Consistency;
import dev.muster.v1.Error;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.Reason;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Request;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.SessionsGrpc;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ForwardingTest {
    /** A pattern for a refused connection. JDK 27 adds the system call that has failed. */
    private static final String REFUSED = "UNAVAILABLE: Connection refused( \\([a-z ]+\\))?: /127.0.0.1:1";

    private final TestNode leader = TestNode.leader();
    private final FollowerReplica following = new FollowerReplica("node-2", leader.single(), leader.address());
    private final TestNode follower = TestNode.of(following);

    @AfterEach
    void close() {
        follower.close();
        leader.close();
        assertThat(follower.failures).isEmpty();
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void aWriteAtAFollowerIsDoneByTheLeader() {
        long incarnation = follower.registry()
                .register(Replicas.register("orders", "a", 0))
                .getIncarnation();

        assertThat(incarnation).isPositive();
        assertThat(leader.replica.state().catalog().instanceCount()).isEqualTo(1);
    }

    @Test
    void theEventNamesTheNodeThatTookTheCallAndWhoMadeIt() {
        follower.registry().register(Replicas.register("orders", "a", 0));

        var events = leader.replica.state().events();
        assertThat(events.from(events.lastSequence())
                        .iterator()
                        .next()
                        .toEvent()
                        .getActor())
                .contains("127.0.0.1");
    }

    @Test
    void aRefusalComesBackAsTheLeaderSaidIt() {
        Error refused = Refusals.error(() -> follower.registry().deregister(Replicas.deregister("orders", "nobody")));

        assertThat(refused.getReason()).isEqualTo(Reason.REASON_NOT_FOUND);
    }

    @Test
    void aCallThatWasPassedOnIsNotPassedOnAgain() {
        Metadata forwarded = new Metadata();
        forwarded.put(Caller.FORWARDED, "node-3");
        forwarded.put(Metadata.Key.of("muster-principal", Metadata.ASCII_STRING_MARSHALLER), "10.0.0.9");

        Error refused = Refusals.error(() -> follower.registry()
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(forwarded))
                .register(Replicas.register("orders", "a", 0)));

        assertThat(refused.getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
        assertThat(refused.getLeader()).isEqualTo(leader.address());
        assertThat(leader.replica.state().catalog().instanceCount()).isZero();
    }

    @Test
    void twoNodesThatTakeEachOtherForTheLeaderAnswerAtOnce() {
        leader.single().loseLeadership("node-2", follower.address()).join();

        Error refused = Refusals.error(() -> follower.registry().register(Replicas.register("orders", "a", 0)));

        assertThat(refused.getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
    }

    /** After an orderly close, TCP would go on trying to deliver the writes. */
    @Test
    void connectionToALostLeaderIsResetAndTheNextWriteGetsANewOne() throws IOException {
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            mute.setSoTimeout((int) Hang.LIMIT.toMillis());
            for (int term = 2; term <= 3; term++) {
                following.know(new Leadership(false, term, "node-3", "127.0.0.1:" + mute.getLocalPort()));
                var write = RegistryGrpc.newFutureStub(follower.channel).register(Replicas.register("orders", "a", 0));
                try (Socket connection = mute.accept()) {
                    // Before a keep-alive would end the connection.
                    connection.setSoTimeout(8_000);
                    following.know(Leadership.unknown(term));

                    assertThatThrownBy(connection.getInputStream()::readAllBytes)
                            .hasMessage("Connection reset");
                    await().until(write::isDone);
                }
            }
        }
    }

    @Test
    void keepAlivesArePassedOn() {
        long lease = follower.leases()
                .grant(GrantLeaseRequest.newBuilder().setTtlMillis(60_000).build())
                .getLease();

        assertThat(follower.leases()
                        .keepAlive(KeepAliveRequest.newBuilder()
                                .addLeases(lease)
                                .addLeases(99)
                                .build())
                        .getUnknownList())
                .containsExactly(99L);
    }

    @Test
    void aWholeSessionStreamIsPassedOn() {
        TestStream<ClientFrame, ServerFrame> stream = session();
        assertThat(stream.take().getHello().getNode()).isEqualTo("node-1");
        for (int i = 1; i <= 500; i++) {
            stream.send(ClientFrame.newBuilder().addRequests(write(i)).build());
        }
        int replies = 0;
        while (replies < 500) {
            replies += stream.take().getRepliesCount();
        }

        assertThat(leader.replica.state().catalog().instanceCount()).isEqualTo(500);
    }

    @Test
    void resultAboveTheLimitOfItsRequestIsNotForwarded() {
        leader.registry().register(Replicas.register("orders", "a", 0));
        TestStream<ClientFrame, ServerFrame> stream = session();
        stream.take();
        Request.Builder lookup = Request.newBuilder().setLookup(read(Consistency.CONSISTENCY_LINEARIZABLE));

        stream.send(ClientFrame.newBuilder()
                .addRequests(lookup.setMaxResultBytes(10))
                .build());
        assertThat(stream.take().getReplies(0).getResult().getError().getReason())
                .isEqualTo(Reason.REASON_UNAVAILABLE);

        stream.send(ClientFrame.newBuilder()
                .addRequests(lookup.setMaxResultBytes(1_000))
                .build());
        assertThat(stream.take().getReplies(0).getResult().getLookup().getInstancesCount())
                .isOne();
    }

    @Test
    void aPassedOnStreamIsToldOfTheNewLeader() {
        TestStream<ClientFrame, ServerFrame> stream = session();
        stream.take();
        leader.single().loseLeadership("node-3", "10.0.0.3:7440").join();

        ServerFrame end = stream.take(ServerFrame::hasEnd);

        assertThat(end.getEnd().getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
        assertThat(end.getEnd().getLeader()).isEqualTo("10.0.0.3:7440");
        assertThat(end.getEnd().getTerm()).isEqualTo(2);
    }

    @Test
    void aStreamToALeaderThatDoesNotAnswerAnyMoreEndsWhenAnotherOneLeads() {
        TestStream<ClientFrame, ServerFrame> stream = session();
        stream.take();

        following.know(new Leadership(false, 2, "node-3", "127.0.0.1:1"));

        assertThat(stream.ended)
                .failsWithin(Hang.LIMIT)
                .withThrowableThat()
                .satisfies(failure -> assertThat(Refusals.error(failure.getCause()))
                        .returns("127.0.0.1:1", Error::getLeader)
                        .returns(2L, Error::getTerm));
    }

    @Test
    void aStreamToALeaderThatThisNodeDoesNotHearAnyMoreEnds() {
        TestStream<ClientFrame, ServerFrame> stream = session();
        stream.take();

        following.know(Leadership.unknown(1));

        assertThat(stream.ended)
                .failsWithin(Hang.LIMIT)
                .withThrowableThat()
                .satisfies(failure -> assertThat(Refusals.error(failure.getCause()))
                        .returns(Reason.REASON_UNAVAILABLE, Error::getReason)
                        .returns(
                                "the leader at " + leader.address()
                                        + " cannot be reached (this node has lost contact with it); try again",
                                Error::getMessage));
    }

    @Test
    void moreStreamsThanAConnectionCarriesArePassedOn() {
        List<TestStream<ClientFrame, ServerFrame>> streams = new ArrayList<>();
        List<ManagedChannel> channels = new ArrayList<>();
        for (int i = 0; i < 2 * ChannelPool.MAX_CALLS_PER_CONNECTION; i++) {
            if (i % ChannelPool.CALLS_PER_CHANNEL == 0) {
                channels.add(follower.connect());
            }
            streams.add(session(channels.get(channels.size() - 1)));
        }

        streams.forEach(stream -> assertThat(stream.take().hasHello()).isTrue());

        assertThat(follower.registry()
                        .register(Replicas.register("orders", "a", 0))
                        .getIncarnation())
                .isPositive();
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void aFollowerReadsWhatWasAcknowledgedBeforeTheRead() {
        leader.registry().register(Replicas.register("orders", "a", 0));
        following.stayBehind();
        leader.registry().register(Replicas.register("orders", "b", 0));

        var pending = RegistryGrpc.newFutureStub(follower.channel)
                .withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS)
                .lookup(read(Consistency.CONSISTENCY_LINEARIZABLE));
        LookupResponse local = follower.registry().lookup(read(Consistency.CONSISTENCY_LOCAL));
        assertThat(local.getInstancesCount()).isEqualTo(1);
        assertThat(pending).isNotDone();
        following.catchUp();

        assertThat(pending).succeedsWithin(Hang.LIMIT).satisfies(found -> {
            assertThat(found.getInstancesCount()).isEqualTo(2);
            assertThat(found.getHeader().getAgeMillis()).isZero();
        });
    }

    @Test
    void aBoundedReadAtACutOffFollowerIsTooOldAndALocalOneIsNot() {
        following.know(new Leadership(false, 2, "node-3", "127.0.0.1:1"));

        Error refused = Refusals.error(() -> follower.registry()
                .lookup(LookupRequest.newBuilder()
                        .setService("orders")
                        .setRead(ReadOptions.newBuilder()
                                .setConsistency(Consistency.CONSISTENCY_BOUNDED)
                                .setMaxAgeMillis(500))
                        .build()));

        assertThat(refused.getReason()).isEqualTo(Reason.REASON_TOO_OLD);
        assertThat(follower.registry()
                        .lookup(read(Consistency.CONSISTENCY_LOCAL))
                        .getHeader()
                        .getAgeMillis())
                .isEqualTo(-1);
    }

    @Test
    void onlyTheLeaderConfirms() {
        assertThat(leader.cluster().confirm(ConfirmRequest.getDefaultInstance()).getTerm())
                .isEqualTo(1);
        Error refused = Refusals.error(() -> follower.cluster().confirm(ConfirmRequest.getDefaultInstance()));
        assertThat(refused.getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
    }

    @Test
    void aLeaderThatCannotBeReachedDidNothing() {
        following.know(new Leadership(false, 2, "node-3", "127.0.0.1:1"));

        Error refused = Refusals.error(() -> follower.registry().register(Replicas.register("orders", "a", 0)));

        assertThat(refused.getReason()).isEqualTo(Reason.REASON_UNAVAILABLE);
        assertThat(refused.getMessage())
                .matches("the leader at 127.0.0.1:1 cannot be reached \\(" + REFUSED + "\\); try again");
    }

    @Test
    void aCallThatWaitedForALeaderIsAnsweredThoughItsHandlerThrows() {
        following.know(Leadership.unknown(2));
        var write = RegistryGrpc.newFutureStub(follower.channel).register(Replicas.register("orders", "a", 0));
        // Calls of one connection are taken in their order.
        follower.registry().lookup(read(Consistency.CONSISTENCY_LOCAL));
        following.know(new Leadership(false, 2, "node-3", "not an address"));

        assertThat(write)
                .failsWithin(Hang.LIMIT)
                .withThrowableThat()
                .satisfies(
                        failure -> assertThat(Refusals.error(failure.getCause()).getReason())
                                .isEqualTo(Reason.REASON_INTERNAL));
        await("it is reported").until(() -> !follower.failures.isEmpty());
        follower.failures.clear();
    }

    @Test
    void aCallOverHttpThatWaitedForALeaderIsExecuted() {
        leader.single().loseLeadership("", "").join();
        var write = ClientCalls.futureUnaryCall(
                leader.server
                        .localCalls()
                        .call(
                                RegistryGrpc.getRegisterMethod(),
                                CallOptions.DEFAULT,
                                new LocalCaller("127.0.0.1", "", null, null)),
                Replicas.register("orders", "a", 0));
        assertThat(write).isNotDone();
        leader.single().lead().join();

        assertThat(write).succeedsWithin(Hang.LIMIT);
    }

    @Test
    void aReadThatNeedsAnUnreachableLeaderIsRefusedInOneLine() {
        following.know(new Leadership(false, 2, "node-3", "127.0.0.1:1"));

        Error refused = Refusals.error(() -> follower.registry().lookup(read(Consistency.CONSISTENCY_LINEARIZABLE)));

        assertThat(refused.getMessage()).matches("another node did not answer: " + REFUSED);
    }

    @Test
    void aWriteThatWasOnItsWayWhenTheLeaderWentHasAnUnknownFate() {
        CompletableFuture<Void> slow = new CompletableFuture<>();
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        leader.applying.execute(() -> {
            blocked.complete(null);
            slow.join();
        });
        try {
            blocked.join();
            var write = RegistryGrpc.newFutureStub(follower.channel).register(Replicas.register("orders", "a", 0));
            await("the leader has the write")
                    .until(() -> !leader.applying.getQueue().isEmpty());
            leader.server.close();

            assertThat(write)
                    .failsWithin(Hang.LIMIT)
                    .withThrowableThat()
                    .satisfies(failure -> assertThat(
                                    Refusals.error(failure.getCause()).getReason())
                            .isEqualTo(Reason.REASON_UNKNOWN_OUTCOME));
        } finally {
            slow.complete(null);
        }
    }

    private TestStream<ClientFrame, ServerFrame> session() {
        return session(follower.channel);
    }

    private static TestStream<ClientFrame, ServerFrame> session(ManagedChannel channel) {
        TestStream<ClientFrame, ServerFrame> stream = new TestStream<>(SessionsGrpc.newStub(channel)::open);
        stream.send(ClientFrame.newBuilder()
                .setHello(ClientHello.newBuilder().setGeneration(1).setTtlMillis(60_000))
                .build());
        return stream;
    }

    private static Request write(long sequence) {
        return Request.newBuilder()
                .setCorrelation(sequence)
                .setSequence(sequence)
                .setRegister(Replicas.register("orders", "i" + sequence, 0))
                .build();
    }

    private static LookupRequest read(Consistency consistency) {
        return LookupRequest.newBuilder()
                .setService("orders")
                .setRead(ReadOptions.newBuilder().setConsistency(consistency))
                .build();
    }
}
