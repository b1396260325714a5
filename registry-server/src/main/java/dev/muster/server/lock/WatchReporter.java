// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import dev.muster.core.LockInstanceNames;
import dev.muster.internal.v1.ReportWatchedLocksRequest;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.task.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Tells the leader which locks the clients of this node watch; see {@code LockTurnScheduler}. Silent while they watch none. */
public final class WatchReporter {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    static final int MAX_NAMES = 1_000;

    /** Sends a report to the node at host:port. */
    @FunctionalInterface
    public interface Sender {
        CompletableFuture<?> send(String address, ReportWatchedLocksRequest report);
    }

    private WatchReporter() {}

    /** Starts the reports. {@code watched} runs on the event loop, and returns the names of the watched locks. */
    public static void start(
            Replica replica, Supplier<List<String>> watched, LockTable own, Sender sender, EventLoop loop) {
        loop.every(INTERVAL, () -> {
            if (replica.state().featureLevel() >= LockInstanceNames.FEATURE_LEVEL) {
                report(watched.get(), replica.leadership(), own, sender);
            }
        });
    }

    private static void report(List<String> names, Leadership leadership, LockTable own, Sender sender) {
        for (int from = 0; from < names.size(); from += MAX_NAMES) {
            ReportWatchedLocksRequest part = ReportWatchedLocksRequest.newBuilder()
                    .addAllNames(names.subList(from, Math.min(names.size(), from + MAX_NAMES)))
                    .build();
            if (leadership.leads()) {
                own.watched(part);
            } else if (!leadership.leaderAddress().isEmpty()) {
                // The next report replaces one that is lost.
                var unused = sender.send(leadership.leaderAddress(), part);
            }
        }
    }
}
