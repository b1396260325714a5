// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.server.replica.Peer;
import dev.muster.v1.StatusResponse;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class MemberGossipTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger diskMillis = new AtomicInteger(1);

    @SuppressWarnings("try") // Justification: closing the socket early is the fault.
    @Test
    void healthArrivesOnAnOpenConnectionWhileNewOnesFail() throws Exception {
        try (PeerServer port = new PeerServer(
                        new InetSocketAddress(LOOPBACK, 0),
                        PeerSecurity.PLAINTEXT,
                        request -> new CompletableFuture<>());
                ServerSocket firewall = new ServerSocket(0, 50, LOOPBACK);
                PeerConnector connector = new PeerConnector(PeerSecurity.PLAINTEXT)) {
            port.answerPings(
                    PingRequestType.HEALTH,
                    content -> StatusResponse.newBuilder()
                            .setDiskMillis(diskMillis.get())
                            .build()
                            .toByteArray());
            port.start();
            Thread acceptor = start(() -> forward(firewall, port.address()));
            Peer member = new Peer("n2", "disk", LOOPBACK.getHostAddress() + ":" + firewall.getLocalPort(), "");
            try (MemberGossip gossip = new MemberGossip(connector, () -> List.of(member), nanos::get)) {
                awaitCurrentHealth(gossip, member);

                firewall.close();
                acceptor.join();
                await().until(() -> {
                    gossip.run();
                    return gossip.newest(member).isCompletedExceptionally();
                });
                diskMillis.set(2);

                awaitCurrentHealth(gossip, member);
                assertThat(gossip.newest(member)
                                .handle((reply, failure) -> failure)
                                .get())
                        .as("the check of the link still fails")
                        .hasRootCauseInstanceOf(ConnectException.class);
            }
        }
    }

    private void awaitCurrentHealth(MemberGossip gossip, Peer member) {
        await().until(() -> {
            nanos.addAndGet(MemberGossip.OVERDUE.toNanos());
            gossip.run();
            return gossip.lastAnswer(member)
                    .flatMap(answer -> answer.reply().health())
                    .map(StatusResponse::getDiskMillis)
                    .equals(Optional.of(diskMillis.get()));
        });
    }

    /** Forwards connections until the socket is closed. Those that are open then go on. */
    private static void forward(ServerSocket from, InetSocketAddress to) throws IOException {
        while (!from.isClosed()) {
            Socket client = from.accept();
            Socket server = new Socket(to.getAddress(), to.getPort());
            start(() -> copy(client, server));
            start(() -> copy(server, client));
        }
    }

    private static void copy(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    private interface SocketTask {
        void run() throws IOException;
    }

    private static Thread start(SocketTask task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // Each task ends when its socket is closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
