// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.muster.client.MusterClient;
import dev.muster.host.DaemonThreads;
import dev.muster.sync.daemon.DaemonLoop;
import dev.muster.sync.kubernetes.KubernetesApi;
import dev.muster.sync.kubernetes.SitePodFollower;
import dev.muster.sync.kubernetes.SliceBudget;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.Site;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;

/** A {@link Mirror} with real threads and time. Thread-safe. */
public final class RunningMirror implements AutoCloseable {
    /** How long closing waits for the release of the lock. Without a release, the lock expires by itself. */
    private static final Duration RESIGN_TIMEOUT = Duration.ofSeconds(5);

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("muster-mirror"));
    private final DaemonLoop loop;
    private final Mirror mirror;
    private final Future<?> ticks;

    /**
     * Starts a mirror. Waits for no cluster.
     *
     * @param local its session has {@link MirrorSettings#stale} as its ttl. Closing this client removes all copies at once
     * @param others has a client for each cluster of Muster
     * @param apiServers has one for each cluster of Kubernetes
     * @param log takes lines for the operator, on a thread of its own
     */
    public RunningMirror(
            MirrorSettings sites,
            MusterClient local,
            Function<Site, MusterClient> others,
            Function<Site, KubernetesApi> apiServers,
            Consumer<String> log) {
        loop = new DaemonLoop(thread, log);
        Mirror.Platform platform = new Mirror.Platform(
                UUID.randomUUID().toString(),
                System::nanoTime,
                Instant::now,
                lock -> loop.blocking().execute(lock::close),
                loop::log);
        SliceBudget budget = SliceBudget.ofHeap();
        mirror = new Mirror(
                sites,
                connection(local),
                others.andThen(this::connection),
                site -> new SitePodFollower(site, apiServers.apply(site), budget),
                platform);
        ticks = loop.repeat(mirror::tick, Mirror.TICK_MILLIS);
    }

    private Mirror.Connection connection(MusterClient client) {
        return new Mirror.Connection(
                client,
                () -> CompletableFuture.supplyAsync(() -> client.services().toList(), loop.blocking()));
    }

    /** Returns a future that fails when the mirror cannot go on. It never succeeds. */
    public CompletableFuture<Void> failure() {
        return loop.failure();
    }

    /** Releases the lock, and leaves the copies to the next mirror. Call it once. */
    @Override
    public void close() {
        ticks.cancel(false);
        thread.execute(mirror::resign);
        thread.shutdown();
        var _ = Uninterruptibles.awaitTerminationUninterruptibly(thread, RESIGN_TIMEOUT);
        loop.close();
    }
}
