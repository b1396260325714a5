// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import dev.muster.client.MusterClient;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.sync.daemon.DaemonLoop;
import dev.muster.sync.probe.ProbeQueue;
import dev.muster.sync.probe.ProbeTarget;
import dev.muster.sync.probe.SocketTransport;
import dev.muster.sync.probe.Transport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@link Checker} with real threads, time and sockets. Close it before its client, which then deregisters it. Thread-safe. */
public final class RunningChecker implements AutoCloseable {
    private final SocketTransport sockets;
    private final DaemonLoop loop;

    private RunningChecker(SocketTransport sockets, Consumer<String> log) {
        this.sockets = sockets;
        this.loop = new DaemonLoop(sockets.thread(), log);
    }

    /**
     * Starts a checker. Does not wait for the registry.
     *
     * @param authorities the trusted CAs for the certificates of targets; empty for those of the JVM
     * @param log takes lines for the operator, on a thread of its own
     */
    public static RunningChecker start(
            MusterClient client, CheckerOptions options, List<X509Certificate> authorities, Consumer<String> log) {
        RunningChecker running = new RunningChecker(new SocketTransport(authorities), log);
        running.loop.execute(() -> running.begin(client, options));
        return running;
    }

    private void begin(MusterClient client, CheckerOptions options) {
        Checker checker = new Checker(
                client,
                options,
                new Checker.Platform(
                        loop::execute,
                        System::nanoTime,
                        new GuardedTransport(),
                        () -> CompletableFuture.supplyAsync(
                                () -> client.services().toList(), loop.blocking()),
                        loop::log));
        var _ = loop.repeat(checker::tick, ProbeQueue.TICK_MILLIS);
    }

    /** Returns a future that fails when the checker cannot go on. It never succeeds. */
    public CompletableFuture<Void> failure() {
        return loop.failure();
    }

    @Override
    public void close() {
        sockets.close();
        loop.close();
    }

    /** Ends the checker if a callback of the transport throws. Netty would only log the exception. */
    private final class GuardedTransport implements Transport {
        @Override
        public void resolve(String name, Consumer<List<InetAddress>> receiver) {
            sockets.resolve(name, addresses -> loop.guard(() -> receiver.accept(addresses)));
        }

        @Override
        public Runnable start(ProbeTarget target, InetSocketAddress address, Consumer<ProbeOutcome> receiver) {
            return sockets.start(target, address, outcome -> loop.guard(() -> receiver.accept(outcome)));
        }
    }
}
