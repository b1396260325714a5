// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.diagnostics.BundleCollector;
import dev.muster.keeper.diagnostics.DiagnosedProcess;
import dev.muster.keeper.diagnostics.JvmConsole;
import dev.muster.keeper.heap.ClassHistogram;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.jvm.AttachedJvm;
import dev.muster.keeper.process.ProcessId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The diagnostic bundle of a JVM that had a memory error.
 *
 * <p>In {@code bundle.json}, {@code complete} says that the keeper has tried each part, and {@code missing} lists those
 * that it did not get. After an early detection, {@code seen_at} is the time of that detection; {@code site},
 * {@code site_source} and {@code thrown_at} are {@code none} unless an error has followed.
 * {@code earlier-class-histogram.txt} exists only if the leak detection has taken a histogram, and includes the age of
 * that histogram.
 *
 * @param unit the name of the unit
 * @param name the name of the bundle in the archive
 * @param logStart where the output of the process begins in its log
 * @param newLog the output of the process that replaces it, if both run at once
 * @param manifest the manifest of the unit, as text
 * @param facts the facts for the description of the bundle
 * @param secrets the values that no text of the bundle shows
 */
public record MemoryErrorBundle(
        String unit,
        String name,
        LogPosition logStart,
        Optional<LogExcerpt> newLog,
        String manifest,
        Map<String, String> facts,
        List<String> secrets) {

    /** How much of a class histogram is read. The largest classes come first. */
    private static final int HISTOGRAM_BYTES = 32 << 10;

    /** Collects the diagnostics, stores them in the archive, and returns the largest classes. Blocks. */
    String store(
            IncidentArchive archive,
            WatchedJvm.Context context,
            Optional<WatchedJvm> watched,
            Path log,
            Runnable onAnswer)
            throws IOException {
        ProcessId process = watched.map(WatchedJvm::process).orElse(context.root());
        AttachedJvm jvm = new AttachedJvm(context.processes(), process);
        JvmConsole console = (command, timeout, output) -> {
            if (!context.processes().isAlive(process)) {
                throw new IOException("the process has ended");
            }
            if (watched.isEmpty() && !context.processes().isJvm(process)) {
                throw new IOException("the process is no JVM");
            }
            if (watched.filter(found -> !found.allowsAttach()).isPresent()) {
                throw new IOException("the JVM accepts no diagnostic commands from the keeper");
            }
            jvm.run(command, timeout, output);
            onAnswer.run();
        };
        Map<String, String> texts = new TreeMap<>(context.output().files());
        texts.put("manifest.txt", manifest);
        watched.ifPresent(
                found -> texts.putAll(found.heap().files(context.clock().instant())));
        watched.ifPresent(found -> texts.putAll(found.leaks().files()));
        long pid = context.processes().isAlive(process) ? process.pid() : DiagnosedProcess.ENDED;
        DiagnosedProcess target = new DiagnosedProcess(
                pid,
                console,
                true,
                Optional.of(locate(new LogExcerpt(log, logStart))),
                newLog.map(MemoryErrorBundle::locate),
                texts,
                facts,
                secrets);
        IncidentArchive.Draft draft = archive.create(unit, name);
        try {
            new BundleCollector(context.clock(), System::nanoTime).collect(draft.folder(), target, archive::refusal);
            return largestClasses(draft.folder().resolve(BundleCollector.HISTOGRAM))
                    .or(() -> watched.flatMap(found -> found.leaks().largestClasses()))
                    .orElse("");
        } finally {
            jvm.cleanUp();
            draft.complete();
        }
    }

    private static DiagnosedProcess.Log locate(LogExcerpt excerpt) {
        return new DiagnosedProcess.Log(excerpt.log(), excerpt.offset());
    }

    private static Optional<String> largestClasses(Path histogram) throws IOException {
        if (!Files.exists(histogram)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(histogram)) {
            String text = new String(in.readNBytes(HISTOGRAM_BYTES), StandardCharsets.UTF_8);
            return ClassHistogram.parse(text.substring(0, text.lastIndexOf('\n') + 1))
                    .map(ClassHistogram::largest);
        }
    }
}
