// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.analysis;

import dev.muster.host.DaemonThreads;
import dev.muster.keeper.diagnostics.BundleCollector;
import dev.muster.keeper.incident.DumpAnalysis;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.memory.MemoryPolicy;
import dev.muster.keeper.process.Account;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Analyses the heap dumps in diagnostics bundles one after the other, each in a process of its own: at the lowest priority, with
 * limits of time and memory, and never as root. That process has no access to the directory of the bundles, so it gets the dump as its
 * standard input. Thread-safe.
 *
 * <p>An analysis begins when the process that was dumped has exited and no process of the unit is starting. It needs 192 MiB of
 * available memory. It is cancelled when the keeper exits.
 */
public final class DumpAnalyzer implements DumpAnalysis, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long MIN_HEAP_BYTES = 64L << 20;
    private static final long MAX_HEAP_BYTES = 4L << 30;
    private static final int MAX_OUTPUT_BYTES = 8 << 10;
    private static final int MAX_REASON_CHARS = 300;

    private final ExecutorService thread = Executors.newSingleThreadExecutor(DaemonThreads.named("muster-analysis"));
    private final IncidentArchive archive;
    private final LongSupplier availableMemory;
    private final String classPath;
    private final Duration timeout;

    /** Creates an analyzer. {@code availableMemory} returns how many bytes of memory a new process can get. */
    public DumpAnalyzer(IncidentArchive archive, LongSupplier availableMemory) {
        this(archive, availableMemory, System.getProperty("java.class.path"), TIMEOUT);
    }

    DumpAnalyzer(IncidentArchive archive, LongSupplier availableMemory, String classPath, Duration timeout) {
        this.archive = archive;
        this.availableMemory = availableMemory;
        this.classPath = Stream.of(classPath.split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
        this.timeout = timeout;
    }

    /** Queues the analysis of a bundle. The queued work is bounded, because the archive deletes old bundles. */
    @Override
    public CompletableFuture<Optional<Report>> analyse(String bundle, Optional<String> user) {
        return CompletableFuture.supplyAsync(
                () -> archive.open(bundle)
                        .map(incident -> incident.folder().resolve(BundleCollector.HEAP_FILE))
                        .filter(dump -> Files.isRegularFile(dump, LinkOption.NOFOLLOW_LINKS))
                        .map(dump -> report(dump, user)),
                thread);
    }

    /** Kills a running analysis. */
    @Override
    public void close() {
        thread.shutdownNow();
    }

    private Report report(Path dump, Optional<String> user) {
        try {
            return run(dump, user).toReport();
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage()).replaceAll("[\\s\\p{C}]+", " ");
            return new Report(
                    "the heap dump was not analysed: "
                            + reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)),
                    Map.of());
        }
    }

    private Finding run(Path dump, Optional<String> user) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command(user))
                .directory(new File("/"))
                .redirectInput(dump.toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        Process analysis = builder.start();
        try (InputStream output = analysis.getInputStream()) {
            // Wait first, then read only what is available. A finding fits into the pipe, and a read could block
            // forever if the user has kept the other end open.
            if (!analysis.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException("the analysis took longer than " + timeout.toSeconds() + " s");
            }
            String text = new String(
                    output.readNBytes(Math.min(output.available(), MAX_OUTPUT_BYTES)), StandardCharsets.UTF_8);
            if (analysis.exitValue() != 0 && text.contains(ClassNotFoundException.class.getName())) {
                throw new IOException("the user of the analysis cannot read the installation of Muster (expected: a"
                        + " directory that all users can read, such as /opt/muster)");
            }
            if (analysis.exitValue() != 0) {
                throw new IOException(text.isBlank() ? "the analysis exited with " + analysis.exitValue() : text);
            }
            return Finding.parse(text).orElseThrow(() -> new IOException("the analysis has printed no result"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the keeper has ended", e);
        } finally {
            analysis.destroyForcibly();
        }
    }

    private List<String> command(Optional<String> user) throws IOException {
        List<String> command = new ArrayList<>(Account.unprivilegedPrefix(user));
        command.addAll(List.of(
                "nice",
                "-n",
                "19",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms8m",
                "-Xmx" + (heapBytes() >> 20) + "m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:-UsePerfData",
                "-XX:+DisableAttachMechanism",
                "-Xlog:disable",
                "-cp",
                classPath,
                AnalysisMain.class.getName()));
        return command;
    }

    /**
     * The maximum heap of the analysis: at most half of the available memory, so that the rest is left to the units.
     */
    private long heapBytes() throws IOException {
        long available = availableMemory.getAsLong();
        long bytes = Math.min(MAX_HEAP_BYTES, (available - MemoryPolicy.RESERVE_BYTES) / 2);
        if (bytes < MIN_HEAP_BYTES) {
            throw new IOException("only " + (available >> 20) + " MiB of memory are available (expected: at least "
                    + ((2 * MIN_HEAP_BYTES + MemoryPolicy.RESERVE_BYTES) >> 20) + " MiB)");
        }
        return bytes;
    }
}
