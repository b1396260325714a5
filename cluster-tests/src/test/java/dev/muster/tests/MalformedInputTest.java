// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.muster.client.StateHash;
import dev.muster.support.Seeds;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tls.TlsFiles;
import dev.muster.v1.Instance;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Moment;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Subscribe;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Input that no program of Muster sends, to both ports of a node with a small heap, with plaintext and with TLS. The node
 * answers with an error or closes the connection. It neither ends nor changes its state.
 */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
@ExtendWith(ProcessLock.class)
final class MalformedInputTest {
    private static final byte[] PEER_GREETING = "MUSTER-1".getBytes(StandardCharsets.US_ASCII);
    private static final int FLOOD = 10_000;

    /** Each has a node of its own. */
    enum Protection {
        PLAINTEXT,
        TLS
    }

    /** A running node, its state before all tests, and connections on which nothing is ever sent. */
    private record Target(TestCluster cluster, long pid, StateHash before, List<RawConnection> silent) {
        static Target start(Protection protection) throws IOException {
            TestCluster cluster = TestCluster.named(
                            "malformed-" + protection.name().toLowerCase(java.util.Locale.ROOT))
                    .nodes(1)
                    .tls(protection == Protection.TLS)
                    .start();
            TestNode node = cluster.node(1);
            List<RawConnection> silent = new ArrayList<>();
            for (int port : new int[] {node.port(), node.port() + 1}) {
                silent.add(RawConnection.open(port, Optional.empty()));
            }
            return new Target(cluster, node.pid(), StateHashes.awaitQuiet(cluster), silent);
        }

        int clientPort() {
            return cluster.node(1).port();
        }

        int raftPort() {
            return clientPort() + 1;
        }

        RawNode client() {
            return RawNode.at(cluster, cluster.node(1).endpoint());
        }

        /** The certificate of the node itself, which opens its Raft port. */
        Optional<TlsFiles> nodeFiles() {
            Path tls = cluster.folder().resolve("tls");
            return cluster.tls()
                    .map(operator ->
                            TlsFiles.of(tls.resolve("ca.pem"), tls.resolve("n1.pem"), tls.resolve("n1-key.pem")));
        }

        /** Fails if the node has ended or its state has changed. */
        void verify() {
            assertThat(cluster.node(1).isUp()).isTrue();
            assertThat(cluster.node(1).pid()).isEqualTo(pid);
            assertThat(StateHashes.awaitEqual(cluster)).isEqualTo(before);
        }
    }

    private static final Map<Protection, Target> TARGETS = new EnumMap<>(Protection.class);

    @BeforeAll
    static void startNodes() throws IOException {
        for (Protection protection : Protection.values()) {
            TARGETS.put(protection, Target.start(protection));
        }
    }

    @AfterAll
    static void stopNodes() {
        TARGETS.values().forEach(target -> target.cluster().close());
    }

    @ParameterizedTest
    @EnumSource
    @Order(1)
    void otherProtocolsEndTheConnection(Protection protection) throws IOException {
        Target target = target(protection);
        byte[] noise = new byte[10_000];
        new Random(Seeds.of(ClusterTest.SEED_PROPERTY)).nextBytes(noise);
        byte[] clientHello = {0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01, (byte) 0xfc, 0x03, 0x03};
        byte[] http = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        for (byte[] bytes : List.of(http, noise, clientHello, new byte[1])) {
            finish(target.clientPort(), Optional.empty(), bytes);
            finish(target.raftPort(), Optional.empty(), bytes);
            if (protection == Protection.TLS) {
                finish(target.clientPort(), target.cluster().tls(), bytes);
                finish(target.raftPort(), target.nodeFiles(), bytes);
            }
        }
        target.verify();
    }

    @ParameterizedTest
    @EnumSource
    @Order(1)
    void invalidMessagesOfNodesAreRefused(Protection protection) throws IOException {
        Target target = target(protection);
        for (int length : new int[] {-1, 0, Integer.MAX_VALUE}) {
            assertThat(finish(target.raftPort(), target.nodeFiles(), PEER_GREETING, peerFrame(length, 1)))
                    .as("length " + length)
                    .isEmpty();
        }
        assertThat(finish(target.raftPort(), target.nodeFiles(), PEER_GREETING, peerFrame(1, 77)))
                .as("unknown kind")
                .isEmpty();
        Random random = new Random(Seeds.of(ClusterTest.SEED_PROPERTY));
        for (int kind = 0; kind <= 4; kind++) {
            for (byte[] message : List.of(new byte[0], new byte[300])) {
                random.nextBytes(message);
                try (RawConnection connection = RawConnection.open(target.raftPort(), target.nodeFiles())) {
                    connection.send(Http2Frames.concat(PEER_GREETING, peerFrame(message.length + 1, kind), message));
                    assertThat(connection.read(5)[4])
                            .as("the answer to a message of kind " + kind + " is a refusal")
                            .isZero();
                }
            }
        }
        if (protection == Protection.TLS) {
            assertThat(finish(target.raftPort(), target.cluster().tls(), PEER_GREETING, peerFrame(1, 1)))
                    .as("with the certificate of a client")
                    .isEmpty();
        }
        target.verify();
    }

    @ParameterizedTest
    @EnumSource
    @Order(1)
    void floodsOfFramesHarmNobody(Protection protection) throws IOException {
        Target target = target(protection);
        byte[] headers = Http2Frames.headersOfCall("/muster.v1.Registry/Lookup");
        byte[] ping = Http2Frames.frame(Http2Frames.PING, 0, 0, new byte[8]);
        byte[] settings = Http2Frames.frame(Http2Frames.SETTINGS, 0, 0);
        for (byte[] flood : List.of(ping, settings)) {
            try (RawConnection connection =
                    RawConnection.open(target.clientPort(), target.cluster().tls())) {
                connection.send(Http2Frames.preface());
                connection.send(flood, FLOOD);
            }
        }
        try (RawConnection resets =
                RawConnection.open(target.clientPort(), target.cluster().tls())) {
            resets.send(Http2Frames.preface());
            for (int stream = 1; stream < 2 * FLOOD; stream += 2) {
                resets.send(Http2Frames.concat(
                        Http2Frames.frame(Http2Frames.HEADERS, Http2Frames.END_HEADERS, stream, headers),
                        Http2Frames.frame(Http2Frames.RST_STREAM, 0, stream, new byte[4])));
            }
            // Fails if the node keeps the connection, however many calls are cancelled.
            resets.readToEnd();
        }
        try (RawConnection endless =
                RawConnection.open(target.clientPort(), target.cluster().tls())) {
            endless.send(Http2Frames.preface());
            endless.send(Http2Frames.frame(Http2Frames.HEADERS, 0, 1, headers));
            endless.send(Http2Frames.frame(Http2Frames.CONTINUATION, 0, 1, headers), FLOOD);
            // Fails if the node accepts headers without an end.
            endless.readToEnd();
        }
        target.verify();
    }

    @ParameterizedTest
    @EnumSource
    @Order(1)
    void sizesAreLimitedBeforeMemoryIsUsed(Protection protection) throws IOException {
        Target target = target(protection);
        byte[] announced =
                ByteBuffer.allocate(6).put((byte) 0).putInt(Integer.MAX_VALUE).array();
        byte[] call = Http2Frames.concat(
                Http2Frames.preface(),
                Http2Frames.frame(
                        Http2Frames.HEADERS,
                        Http2Frames.END_HEADERS,
                        1,
                        Http2Frames.headersOfCall("/muster.v1.Registry/Register")),
                Http2Frames.frame(Http2Frames.DATA, 0, 1, announced));
        for (int i = 0; i < 20; i++) {
            try (RawConnection connection =
                    RawConnection.open(target.clientPort(), target.cluster().tls())) {
                connection.send(call);
                assertThat(typeOfFirstFrame(connection, 1))
                        .as("the answer to an announcement of 2 GiB")
                        .isIn(Http2Frames.HEADERS, Http2Frames.RST_STREAM);
            }
        }
        try (RawNode node = target.client()) {
            Instance bomb = Instance.newBuilder().setZone("0".repeat(50 << 20)).build();
            assertThat(statusOf(() -> node.registry()
                            .withCompression("gzip")
                            .register(RegisterRequest.newBuilder()
                                    .setInstance(bomb)
                                    .build())))
                    .as("50 MiB, compressed")
                    .isNotEqualTo(Status.Code.OK);
        }
        target.verify();
    }

    @ParameterizedTest
    @EnumSource
    @Order(1)
    void invalidRequestsAreRefused(Protection protection) {
        Target target = target(protection);
        SoftAssertions all = new SoftAssertions();
        try (RawNode node = target.client()) {
            BadRequestTest.invalidRegistrations()
                    .forEach((what, instance) -> all.assertThat(statusOf(() -> node.registry()
                                    .register(RegisterRequest.newBuilder()
                                            .setInstance(instance)
                                            .build())))
                            .as(BadRequestTest.printable(what))
                            .isIn(Status.Code.INVALID_ARGUMENT, Status.Code.UNIMPLEMENTED));
            for (int size : new int[] {0, -1, Integer.MIN_VALUE}) {
                all.assertThat(statusOf(() -> KeyspacesGrpc.newBlockingStub(node.channel())
                                .nextKeySet(NextKeySetRequest.newBuilder()
                                        .setKeyspace("invoice")
                                        .setSize(size)
                                        .build())))
                        .as(Integer.toUnsignedString(size) + " numbers")
                        .isEqualTo(Status.Code.INVALID_ARGUMENT);
            }
            for (long revision : new long[] {-1, Long.MAX_VALUE}) {
                all.assertThat(statusOf(() -> node.registry()
                                .lookup(LookupRequest.newBuilder()
                                        .setService("orders")
                                        .setAt(Moment.newBuilder().setRevision(revision))
                                        .build())))
                        .as("the state at revision " + Long.toUnsignedString(revision))
                        .isNotEqualTo(Status.Code.OK);
            }
            all.assertThat(statusOf(() -> node.registry()
                            .withDeadlineAfter(500, TimeUnit.MILLISECONDS)
                            .lookup(LookupRequest.newBuilder()
                                    .setService("orders")
                                    .setRead(ReadOptions.newBuilder().setMinRevision(Long.MAX_VALUE))
                                    .build())))
                    .as("a state after a revision that will never exist")
                    .isNotEqualTo(Status.Code.OK);
            all.assertThat(node.leases()
                            .keepAlive(KeepAliveRequest.newBuilder()
                                    .addLeases(1)
                                    .addLeases(-1)
                                    .build())
                            .getUnknownList())
                    .as("guessed leases")
                    .containsExactly(1L, -1L);
            all.assertThat(statusOf(() -> node.registry()
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("t".repeat(1 << 20))))
                            .lookup(LookupRequest.newBuilder()
                                    .setService("orders")
                                    .build())))
                    .as("a token of 1 MiB")
                    .isNotEqualTo(Status.Code.OK);
        }
        all.assertAll();
        target.verify();
    }

    @ParameterizedTest
    @EnumSource
    @Order(1)
    void watchesThatNobodyReadsAreBounded(Protection protection) {
        Target target = target(protection);
        try (RawNode node = target.client()) {
            var requests = node.watch().open(new ClientResponseObserver<WatchRequest, WatchResponse>() {
                @Override
                public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
                    stream.disableAutoRequestWithInitial(0);
                }

                @Override
                public void onNext(WatchResponse response) {}

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            });
            requests.onNext(WatchRequest.newBuilder()
                    .setHello(WatchHello.newBuilder().setClientName("silent"))
                    .build());
            for (int watch = 1; watch <= FLOOD; watch++) {
                requests.onNext(WatchRequest.newBuilder()
                        .setSubscribe(Subscribe.newBuilder().setWatch(watch).setService("s" + watch))
                        .build());
            }
            target.verify();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Order(2)
    void silentConnectionsAreClosed(Protection protection) throws IOException {
        for (RawConnection connection : target(protection).silent()) {
            connection.readToEnd();
            connection.close();
        }
        target(protection).verify();
    }

    private static Target target(Protection protection) {
        return TARGETS.get(protection);
    }

    /** Sends these bytes on a new connection, and returns what the node sends until it closes the connection. */
    private static byte[] finish(int port, Optional<TlsFiles> tls, byte[]... bytes) throws IOException {
        try (RawConnection connection = RawConnection.open(port, tls)) {
            connection.send(Http2Frames.concat(bytes));
            return connection.finish();
        }
    }

    private static byte[] peerFrame(int length, int kind) {
        return ByteBuffer.allocate(5).putInt(length).put((byte) kind).array();
    }

    /** Skips the frames of other streams. */
    private static int typeOfFirstFrame(RawConnection connection, int stream) throws IOException {
        while (true) {
            ByteBuffer header = ByteBuffer.wrap(connection.read(Http2Frames.HEADER_BYTES));
            int length = (header.get() & 0xff) << 16 | (header.getShort() & 0xffff);
            int type = header.get();
            header.get();
            if (header.getInt() == stream) {
                return type;
            }
            connection.read(length);
        }
    }

    private static Metadata token(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return headers;
    }

    private static Status.Code statusOf(Runnable call) {
        StatusRuntimeException failure = catchThrowableOfType(StatusRuntimeException.class, call::run);
        return failure == null ? Status.Code.OK : failure.getStatus().getCode();
    }
}
