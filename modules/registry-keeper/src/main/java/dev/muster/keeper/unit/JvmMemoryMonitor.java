// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.AttachedJvm;
import dev.muster.keeper.memory.ErrorCounts;
import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.MemorySizing;
import dev.muster.keeper.memory.MemoryWatch;
import dev.muster.keeper.process.ProcessId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);

    private final Manifest manifest;
    private final KeeperContext context;
    private final ErrorCounts initiallyReported;
    private final Consumer<DetectedError> listener;
    /** The reported errors of processes that the monitor may watch again. */
    private final Map<ProcessId, ErrorCounts> reported = new HashMap<>();

    private @Nullable MemoryWatch watch;
    private @Nullable ProcessId watched;

    /** A memory error, its process, and the memory sizes that the JVM reported. */
    record DetectedError(ProcessId process, MemoryError error, Map<MemoryOption, Long> effectiveSizes) {}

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
        MemoryWatch current = watch;
        return current == null ? initiallyReported : current.reported();
    }

    /** Watches this process from now on. Does nothing if the monitor watches it already. */
    void watch(ProcessId process, Path log, boolean adopted) {
        if (process.equals(watched)) {
            return;
        }
        MemoryWatch previousWatch = watch;
        ProcessId previousProcess = watched;
        if (previousWatch != null && previousProcess != null) {
            reported.keySet().removeIf(each -> !context.processes().isAlive(each));
            reported.put(previousProcess, previousWatch.reported());
            // Closing waits for a running diagnostic command.
            context.workers().execute(previousWatch::close);
        }
        boolean firstAdopted = watched == null && adopted;
        watched = process;
        watch = null;
        if (manifest.pidFile().isEmpty() && context.processes().isJvm(process)) {
            watch = MemoryWatch.start(
                    context.processes(),
                    process,
                    Optional.of(log),
                    reported.getOrDefault(process, firstAdopted ? initiallyReported : ErrorCounts.NONE),
                    error -> errorDetected(process, error),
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

    /** Called on the thread of the watch. */
    private void errorDetected(ProcessId process, MemoryError error) {
        LOG.warn("{}: {} in process {}", manifest.unit(), error, process.pid());
        Map<MemoryOption, Long> effectiveSizes = Map.of();
        try {
            effectiveSizes = MemorySizing.parseFlags(
                    new AttachedJvm(context.processes(), process).run("VM.flags -all", COMMAND_TIMEOUT));
        } catch (IOException e) {
            LOG.info("cannot read the memory sizes of process {}: {}", process.pid(), e.toString());
        }
        DetectedError detected = new DetectedError(process, error, effectiveSizes);
        context.loop().execute(() -> listener.accept(detected));
    }
}
