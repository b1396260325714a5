// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.core.Limits;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.Hang;
import dev.muster.server.peer.ChannelPool;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Change;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.Reason;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Request;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.SessionsGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests at the client port count in the budget from their first byte to their answer. */
final class RequestBudgetTest {
    private static final int FRAME_BYTES = 16 * 1024;
    private static final int CONNECTIONS_BYTES = 64 * 1024;
    private static final ReadOptions IN_THE_FUTURE =
            ReadOptions.newBuilder().setMinRevision(1_000_000).build();
    private static final ClientFrame HELLO = ClientFrame.newBuilder()
            .setHello(ClientHello.newBuilder()
                    .setClientName("test")
                    .setGeneration(1)
                    .setTtlMillis(60_000))
            .build();

    private final TestNode node = TestNode.leader(TestNode.config().withHeap(14 << 20));
    private final MemoryBudget budget = node.server.services().budget();

    @AfterEach
    void allMemoryReturns() {
        try (node) {
            node.channel.shutdownNow();
            await().until(() -> budget.used() == 0);
            assertThat(node.failures).isEmpty();
        }
    }

    @Test
    void aShortRequestWithManyObjectsIsRefusedBeforeItIsParsed() {
        BatchRequest batch = BatchRequest.newBuilder()
                .addAllChanges(Collections.nCopies(100_000, Change.getDefaultInstance()))
                .build();

        assertThatThrownBy(() -> node.registry().batch(batch))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: this node has no memory for a request");
    }

    @Test
    void theRequestsOfASessionCountUntilTheyAreAnswered() {
        TestStream<ClientFrame, ServerFrame> waiting = session(lookups(5_000, IN_THE_FUTURE));
        await().until(budget::isTight);

        ServerFrame end =
                session(lookups(5_000, ReadOptions.getDefaultInstance())).take(ServerFrame::hasEnd);
        assertThat(end.getEnd().getReason()).isEqualTo(Reason.REASON_UNAVAILABLE);
        session(ClientFrame.newBuilder().setKeepAlive(true).build()).take(ServerFrame::hasKeepAlive);

        waiting.cancel();
        await().until(() -> budget.used() < CONNECTIONS_BYTES);
    }

    @Test
    void aSessionIsSlowedDownBeforeItIsRefused() {
        TestStream<ClientFrame, ServerFrame> session = session(ClientFrame.getDefaultInstance());
        session.take(ServerFrame::hasHello);
        ReadOptions next = ReadOptions.newBuilder()
                .setMinRevision(node.replica.state().revision() + 1)
                .build();
        for (int frame = 0; frame < 8; frame++) {
            session.send(lookups(1_000, next));
        }
        await().until(budget::isTight);

        node.leases().grant(GrantLeaseRequest.newBuilder().setTtlMillis(60_000).build());

        for (int replies = 0; replies < 8_000; ) {
            ServerFrame frame = session.take();
            assertThat(frame.hasEnd()).isFalse();
            replies += frame.getRepliesCount();
        }
    }

    @Test
    void framesThatASessionHasNotAskedForCount() {
        TestStream<ClientFrame, ServerFrame> session = session(lookups(5_000, IN_THE_FUTURE));
        await().until(budget::isTight);
        long before = budget.used();
        ClientFrame further = lookups(20_000, IN_THE_FUTURE);

        session.send(further);

        await().until(() -> budget.used() > before + further.getSerializedSize() / 2);
    }

    @Test
    void aCompleteRequestCountsWhileItsClientDoesNotEndTheCall() {
        MethodDescriptor<LookupRequest, LookupResponse> flushing = RegistryGrpc.getLookupMethod().toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        for (int i = 0; i < 100; i++) {
            ClientCall<LookupRequest, LookupResponse> call = node.channel.newCall(flushing, CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(
                    LookupRequest.newBuilder().setService("s".repeat(10_000)).build());
            node.registry().lookup(LookupRequest.newBuilder().setService("a").build());
        }

        await().until(() -> budget.used() > 1_000_000);
    }

    @Test
    void theConnectionWithTheMostIncompleteMessagesIsClosed() throws IOException {
        try (Socket modest = connect();
                Socket greedy = connect()) {
            beginMessage(modest, 1);
            await().until(() -> budget.used() > 3 * FRAME_BYTES);

            assertThatThrownBy(() -> {
                        for (int call = 1; call <= ChannelPool.MAX_CALLS_PER_CONNECTION; call++) {
                            beginMessage(greedy, call);
                        }
                        greedy.getInputStream().readAllBytes();
                        throw new SocketException("closed without a reset");
                    })
                    .isInstanceOf(SocketException.class);

            await().until(() -> budget.used() < 3 * FRAME_BYTES + CONNECTIONS_BYTES);
            assertThat(budget.used()).isGreaterThan(3 * FRAME_BYTES);
        }
    }

    private TestStream<ClientFrame, ServerFrame> session(ClientFrame frame) {
        TestStream<ClientFrame, ServerFrame> session = new TestStream<>(SessionsGrpc.newStub(node.channel)::open);
        session.send(HELLO);
        session.send(frame);
        return session;
    }

    private static ClientFrame lookups(int count, ReadOptions read) {
        Request lookup = Request.newBuilder()
                .setLookup(LookupRequest.newBuilder().setService("a").setRead(read))
                .build();
        return ClientFrame.newBuilder()
                .addAllRequests(Collections.nCopies(count, lookup))
                .build();
    }

    /** A client of gRPC cannot stop within a message, so this one writes HTTP/2 itself. */
    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.server.port());
        socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(Hang.SECONDS));
        socket.getOutputStream().write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
        write(socket, Http2FrameTypes.SETTINGS, 0, new byte[0]);
        return socket;
    }

    private static void beginMessage(Socket socket, int call) throws IOException {
        int stream = 2 * call - 1;
        StringBuilder headers = new StringBuilder();
        for (String header : List.of(
                ":method=POST",
                ":scheme=http",
                ":path=/muster.v1.Registry/Batch",
                "content-type=application/grpc",
                "te=trailers")) {
            headers.append('\0');
            Stream.of(header.split("=", 2))
                    .forEach(text -> headers.append((char) text.length()).append(text));
        }
        write(socket, Http2FrameTypes.HEADERS, stream, headers.toString().getBytes(StandardCharsets.US_ASCII));
        byte[] part = ByteBuffer.allocate(FRAME_BYTES)
                .putInt(1, Limits.MAX_FRAME_BYTES)
                .array();
        for (int i = 0; i < 3; i++) {
            write(socket, Http2FrameTypes.DATA, stream, part);
        }
    }

    private static void write(Socket socket, byte type, int stream, byte[] content) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Http2CodecUtil.FRAME_HEADER_LENGTH + content.length)
                        .putInt(content.length << 8 | type)
                        .put((byte) (type == Http2FrameTypes.HEADERS ? Http2Flags.END_HEADERS : 0))
                        .putInt(stream)
                        .put(content)
                        .array());
    }
}
