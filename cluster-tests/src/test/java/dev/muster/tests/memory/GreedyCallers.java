// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.muster.config.node.Ports;
import dev.muster.testing.TestNode;
import dev.muster.tests.RawNode;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Request;
import dev.muster.v1.SessionsGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Callers that wait or read nothing, until they are closed. A node may refuse or evict each. Not thread-safe. */
final class GreedyCallers implements AutoCloseable {
    private static final String LOCK = "nightly";
    private static final int SOCKET_BUFFER_BYTES = 4 * 1024;

    private final List<Socket> sockets = new ArrayList<>();
    private final List<Read.Call> calls = new ArrayList<>();

    /** Takes the lock for which the waiters wait. */
    static void holdLock(RawNode raw) {
        LocksGrpc.newBlockingStub(raw.channel())
                .acquire(AcquireLockRequest.newBuilder()
                        .setName(LOCK)
                        .setOwner("holder")
                        .setTtlMillis(3_600_000)
                        .build());
    }

    /** Begins a read of any protocol, and does not take the answer. */
    void stall(TestNode node, Read read) {
        if (read instanceof HttpRead http) {
            send(node, "GET " + http.path(), "Accept: " + http.accept() + "\r\n", "", 0);
        } else {
            calls.add(read.start(node));
        }
    }

    void stallSession(TestNode node, String service, int lookups) {
        Request lookup = Request.newBuilder()
                .setLookup(LookupRequest.newBuilder().setService(service))
                .build();
        call(
                node,
                SessionsGrpc.getOpenMethod().getFullMethodName(),
                ClientFrame.newBuilder()
                        .setHello(ClientHello.newBuilder()
                                .setClientName("greedy")
                                .setGeneration(1)
                                .setTtlMillis(10_000))
                        .addAllRequests(Collections.nCopies(lookups, lookup))
                        .build());
    }

    /** Asks by gRPC for a revision that never comes, with a field that the node does not know. */
    void waitForRevision(TestNode node, int paddingBytes) {
        var padding =
                UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFrom(new byte[paddingBytes]));
        call(
                node,
                RegistryGrpc.getLookupMethod().getFullMethodName(),
                LookupRequest.newBuilder()
                        .setService("none")
                        .setRead(ReadOptions.newBuilder().setMinRevision(Integer.MAX_VALUE))
                        .setUnknownFields(UnknownFieldSet.newBuilder()
                                .addField(1_000, padding.build())
                                .build())
                        .build());
    }

    /** Waits by HTTP for the lock, with spaces after valid JSON. */
    void waitForLock(TestNode node, int paddingBytes) {
        String body = "{\"owner\":\"w" + sockets.size() + "\",\"ttlMillis\":30000,\"waitMillis\":300000}";
        send(node, "POST /v1/locks/" + LOCK + "/acquire", "", body + " ".repeat(paddingBytes), 0);
    }

    void watchWithManyHeaders(TestNode node) {
        send(node, "GET /v1/services/none", "Accept: text/event-stream\r\n" + "a: b\r\n".repeat(2_500), "", 0);
    }

    void sendIncompleteBody(TestNode node, int bytes) {
        send(node, "POST /v1/batch", "", " ".repeat(bytes), 1);
    }

    private void call(TestNode node, String method, Message request) {
        calls.add(new GrpcRead(method, List.of(request), 0).start(node, 65_535));
    }

    private void send(TestNode node, String line, String headers, String body, int missingBytes) {
        Socket socket = new Socket();
        sockets.add(socket);
        String head = line + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: "
                + (body.length() + missingBytes) + "\r\n\r\n";
        try {
            socket.setReceiveBufferSize(SOCKET_BUFFER_BYTES);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port() + Ports.HTTP_OFFSET));
            socket.getOutputStream().write((head + body).getBytes(StandardCharsets.UTF_8));
        } catch (IOException refused) {
            // The tests check that the node runs.
        }
    }

    @Override
    public void close() {
        calls.forEach(Read.Call::close);
        try {
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
