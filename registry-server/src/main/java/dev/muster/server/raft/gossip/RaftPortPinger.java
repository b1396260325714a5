// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.gossip;

import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerLink;
import dev.muster.server.raft.transport.PeerLinkFactory;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.v1.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Pings the Raft ports of other nodes, on the idle connections that {@link PeerConnector} keeps. New connections would
 * need a TLS handshake each second, which takes a considerable part of a small machine's CPU time. The pings also
 * ensure that an election finds a working connection.
 *
 * <p>Thread-safe; each running ping occupies a thread.
 */
public final class RaftPortPinger implements AutoCloseable {
    /** The timeout of a ping. TCP needs three seconds to recover from two lost packets in a row. */
    private static final int TIMEOUT_MILLIS = 4_000;

    private static final int MAX_PINGS = 64;

    private final PeerConnector connector;
    private final ExecutorService executor = new ThreadPoolExecutor(
            0, MAX_PINGS, 2, TimeUnit.SECONDS, new SynchronousQueue<>(), BackgroundTasks.daemonThreads("muster-ping"));

    /** Creates a pinger that uses, and keeps, the idle connections of {@code connector}. */
    public RaftPortPinger(PeerConnector connector) {
        this.connector = connector;
    }

    /** Completes with the answer of the node at host:port. Fails if the node does not answer. */
    public CompletableFuture<PingReply> ping(String address) {
        return start(address, false);
    }

    /** Like {@link #ping}, but first opens a new connection, because a firewall may block only new ones. */
    public CompletableFuture<PingReply> connectAndPing(String address) {
        return start(address, true);
    }

    /** Like {@link #ping}, but needs no new connection, and adds none. Empty if no idle connection is open. */
    Optional<CompletableFuture<PingReply>> pingIfConnected(String address) {
        InetSocketAddress member = PeerLinkFactory.parseAddress(address);
        return connector.hasIdle(member) ? Optional.of(run(() -> askHealth(member, Duration.ZERO))) : Optional.empty();
    }

    /** Sends a ping of any topic. The answer is empty if the node does not know the topic. */
    CompletableFuture<Optional<byte[]>> ask(String address, PingRequestType topic, byte[] content, Duration timeout) {
        return run(() -> exchange(PeerLinkFactory.parseAddress(address), topic, content, (int) timeout.toMillis()));
    }

    private CompletableFuture<PingReply> start(String address, boolean connects) {
        return run(() -> send(PeerLinkFactory.parseAddress(address), connects));
    }

    private <T> CompletableFuture<T> run(CheckedSupplier<T, IOException> ping) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return ping.get();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e.getMessage(), e);
                        }
                    },
                    executor);
        } catch (RejectedExecutionException fullOrClosed) {
            return CompletableFuture.failedFuture(
                    new IOException("too many pings wait for their answers", fullOrClosed));
        }
    }

    private Optional<byte[]> exchange(
            InetSocketAddress address, PingRequestType topic, byte[] content, int timeoutMillis) throws IOException {
        try (PeerLink link = new PeerLink(address, connector, timeoutMillis, timeoutMillis)) {
            Optional<byte[]> answer = link.ping(topic, content);
            link.release();
            return answer;
        } catch (IOException e) {
            connector.discardIdle(address);
            throw e;
        }
    }

    private PingReply send(InetSocketAddress address, boolean connects) throws IOException {
        long start = System.nanoTime();
        if (connects) {
            try (Socket probe = new Socket()) {
                probe.connect(new InetSocketAddress(address.getHostString(), address.getPort()), TIMEOUT_MILLIS);
            }
        }
        try {
            PingReply reply = askHealth(address, Duration.ofNanos(System.nanoTime() - start));
            connector.replenish(address, TIMEOUT_MILLIS);
            return reply;
        } catch (SocketTimeoutException silence) {
            throw connects
                    ? new IOException(
                            "the host accepts connections, but no answer arrives; the node hangs, or the network drops large packets (MTU)",
                            silence)
                    : silence;
        }
    }

    private PingReply askHealth(InetSocketAddress address, Duration connectTime) throws IOException {
        long start = System.nanoTime();
        Optional<byte[]> health = exchange(address, PingRequestType.HEALTH, new byte[0], TIMEOUT_MILLIS);
        return new PingReply(
                Duration.ofNanos(Math.max(connectTime.toNanos(), System.nanoTime() - start)),
                health.isPresent() ? Optional.of(StatusResponse.parseFrom(health.get())) : Optional.empty());
    }

    /** Does not wait for running pings; they end after their timeout at the latest. */
    @Override
    public void close() {
        executor.shutdownNow();
    }
}
