// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import static org.awaitility.Awaitility.await;

import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.junit.jupiter.api.Test;

final class AcceptedSocketTest {
    @Test
    void aServerTellsARequestThatArrivesFromOneThatItWorksOn() throws IOException {
        CompletableFuture<Frame> received = new CompletableFuture<>();
        CompletableFuture<MessageLite> reply = new CompletableFuture<>();
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (PeerServer server = new PeerServer(anyPort, PeerSecurity.PLAINTEXT, request -> {
                    received.complete(request);
                    return reply;
                });
                Socket socket = new Socket()) {
            server.start();
            socket.connect(server.address());
            PeerLink.greet(socket, PeerSecurity.PLAINTEXT);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());

            out.writeInt(101);
            out.write(FrameKind.APPEND_ENTRIES.code());
            out.write(new byte[40]);
            await().until(() -> server.partialBytes() == 45 && !server.isBusy());

            out.write(new byte[60]);
            await().until(received::isDone);
            await().during(Duration.ofMillis(100)).until(() -> server.partialBytes() == 0 && server.isBusy());

            reply.completeExceptionally(new IOException("refused"));
            await().until(() -> !server.isBusy());
        }
    }
}
