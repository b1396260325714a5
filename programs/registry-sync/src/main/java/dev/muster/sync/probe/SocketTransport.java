// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.probe;

import dev.muster.host.probe.ProbeClient;
import dev.muster.host.probe.ProbeOutcome;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Real sockets and DNS. The resolver of the operating system blocks, so it has threads of its own. */
public final class SocketTransport implements Transport, AutoCloseable {
    private static final int RESOLVER_THREADS = 16;

    private final ProbeClient probes = new ProbeClient();
    private final ThreadPoolExecutor resolver = new ThreadPoolExecutor(
            RESOLVER_THREADS,
            RESOLVER_THREADS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("muster-checker-dns", true),
            new ThreadPoolExecutor.DiscardPolicy());
    private final TargetTls tls;

    /** Creates a transport that trusts these authorities; those of the JVM if there are none. */
    public SocketTransport(List<X509Certificate> authorities) {
        this.tls = new TargetTls(authorities);
        resolver.allowCoreThreadTimeOut(true);
    }

    /** Returns the thread of all calls and callbacks. */
    public ScheduledExecutorService thread() {
        return probes.thread();
    }

    @Override
    public void resolve(String name, Consumer<List<InetAddress>> receiver) {
        var _ = CompletableFuture.supplyAsync(() -> addresses(name), resolver).thenAcceptAsync(receiver, thread());
    }

    private static List<InetAddress> addresses(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException | IllegalArgumentException noAddress) {
            return List.of();
        }
    }

    @Override
    public Runnable start(ProbeTarget target, InetSocketAddress address, Consumer<ProbeOutcome> receiver) {
        return probes.start(target.toRequest(tls), address, receiver);
    }

    /** Ends all probes without an outcome. Called on another thread. */
    @Override
    public void close() {
        resolver.shutdownNow();
        probes.close();
    }
}
