// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import dev.muster.client.MusterClient;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.sync.probe.ProbeQueue;
import dev.muster.sync.probe.ProbeTarget;
import dev.muster.sync.probe.SocketTransport;
import dev.muster.sync.probe.Transport;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A {@link Checker} with real threads, time and sockets. Close it before its client, which then deregisters it. Thread-safe. */
public final class RunningChecker implements AutoCloseable {
    /** If nobody reads the log, further lines are dropped. */
    private static final int MAX_WAITING_LINES = 16_384;

    private final SocketTransport sockets;
    private final ExecutorService lister =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("muster-checker-list", true));
    private final ExecutorService logger = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING_LINES),
            new DefaultThreadFactory("muster-checker-log", true),
            new ThreadPoolExecutor.DiscardPolicy());
    private final CompletableFuture<Void> failure = new CompletableFuture<>();

    private RunningChecker(SocketTransport sockets) {
        this.sockets = sockets;
    }

    /**
     * Starts a checker. Does not wait for the registry.
     *
     * @param authorities of the certificates of targets; none for those of the JVM
     * @param log takes lines for the operator, on a thread of its own
     */
    public static RunningChecker start(
            MusterClient client, CheckerOptions options, List<X509Certificate> authorities, Consumer<String> log) {
        RunningChecker running = new RunningChecker(new SocketTransport(authorities));
        running.execute(() -> running.begin(client, options, log));
        return running;
    }

    private void begin(MusterClient client, CheckerOptions options, Consumer<String> log) {
        Checker checker = new Checker(
                client,
                options,
                new Checker.Platform(
                        this::execute,
                        System::nanoTime,
                        new GuardedTransport(),
                        () -> CompletableFuture.supplyAsync(
                                () -> client.services().toList(), lister),
                        line -> logger.execute(() -> log.accept(line))));
        var unused = sockets.thread()
                .scheduleWithFixedDelay(() -> guard(checker::tick), 0, ProbeQueue.TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns a future that fails when the checker cannot go on. It never succeeds. */
    public CompletableFuture<Void> failure() {
        return failure.copy();
    }

    private void execute(Runnable task) {
        sockets.thread().execute(() -> guard(task));
    }

    /** A checker with a defect has to end. Otherwise it would stay listed, and keep checks that it does not run. */
    private void guard(Runnable task) {
        try {
            if (!failure.isDone()) {
                task.run();
            }
        } catch (RuntimeException | Error e) {
            failure.completeExceptionally(e);
        }
    }

    @Override
    public void close() {
        sockets.close();
        lister.shutdownNow();
        logger.shutdown();
    }

    /** Netty would only log the exception of a callback. */
    private final class GuardedTransport implements Transport {
        @Override
        public void resolve(String name, Consumer<List<InetAddress>> receiver) {
            sockets.resolve(name, addresses -> guard(() -> receiver.accept(addresses)));
        }

        @Override
        public Runnable start(ProbeTarget target, InetSocketAddress address, Consumer<ProbeOutcome> receiver) {
            return sockets.start(target, address, outcome -> guard(() -> receiver.accept(outcome)));
        }
    }
}
