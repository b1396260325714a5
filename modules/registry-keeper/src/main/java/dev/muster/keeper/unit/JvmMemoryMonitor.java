// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.ErrorCounts;
import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.MemoryWatch;
import dev.muster.keeper.memory.Observation;
import dev.muster.keeper.memory.WatchMark;
import dev.muster.keeper.process.ProcessId;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the JVM that serves for a unit and reports each of its memory errors once, even if the monitor returns to the
 * same process later. Confined to the keeper's event loop.
 */
final class JvmMemoryMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JvmMemoryMonitor.class);

    private final Manifest manifest;
    private final KeeperContext context;
    private final ErrorCounts initiallyReported;
    private final Consumer<DetectedError> listener;
    /** The reported errors of processes that the monitor may watch again. */
    private final Map<ProcessId, WatchMark> reported = new HashMap<>();

    private @Nullable MemoryWatch watch;
    private @Nullable ProcessId watched;

    /** A memory error, its process, and the memory sizes that the JVM reported. */
    record DetectedError(
            ProcessId process, MemoryError error, Map<MemoryOption, Long> effectiveSizes, MemoryWatch watch) {}

    /**
     * Creates a monitor that does not watch any process yet.
     *
     * @param initiallyReported the errors that the previous keeper process reported
     * @param listener receives each error on the event loop
     */
    JvmMemoryMonitor(
            Manifest manifest, KeeperContext context, ErrorCounts initiallyReported, Consumer<DetectedError> listener) {
        this.manifest = manifest;
        this.context = context;
        this.initiallyReported = initiallyReported;
        this.listener = listener;
    }

    /** The reported errors of the watched process, for the unit's file. */
    ErrorCounts reported() {
        WatchMark mark = reported.get(watched);
        return mark == null ? initiallyReported : mark.counts();
    }

    /** Watches this process from now on. Does nothing if the monitor watches it already. */
    void watch(ProcessId process, Path log, boolean adopted) {
        if (process.equals(watched)) {
            poll(process);
            return;
        }
        MemoryWatch previousWatch = watch;
        ProcessId previousProcess = watched;
        if (previousWatch != null && previousProcess != null) {
            reported.keySet().removeIf(each -> !context.processes().isAlive(each));
            previousWatch.close();
        }
        boolean firstAdopted = watched == null && adopted;
        watched = process;
        watch = null;
        if (manifest.pidFile().isEmpty() && context.processes().isJvm(process)) {
            watch = MemoryWatch.start(
                    context.processes(),
                    process,
                    log,
                    reported.getOrDefault(
                            process, WatchMark.adopted(firstAdopted ? initiallyReported : ErrorCounts.NONE, log)),
                    false,
                    context.clock());
        }
    }

    @Override
    public void close() {
        MemoryWatch current = watch;
        if (current != null) {
            current.close();
        }
    }

    private void poll(ProcessId process) {
        MemoryWatch current = watch;
        if (current == null) {
            return;
        }
        Observation seen = current.poll();
        reported.put(process, seen.mark());
        for (MemoryError error : seen.errors()) {
            LOG.warn("{}: {} in process {}", manifest.unit(), error, process.pid());
            listener.accept(new DetectedError(process, error, seen.jvm().sizes(), current));
        }
    }
}
