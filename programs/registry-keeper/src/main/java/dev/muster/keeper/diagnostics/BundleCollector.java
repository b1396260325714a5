// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.diagnostics;

import dev.muster.config.SecretMasker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Collects the diagnostics bundle of a JVM before the keeper kills it: thread dump, process state, VM flags and
 * information, class histogram, logs, manifest, heap dump, and a description file, {@link #DESCRIPTION}.
 *
 * <p>Each part has a timeout and a maximum size. If a part is missing, the description contains the reason, and no
 * exception is thrown. The description is written again after each part, so it is also correct for an interrupted
 * bundle. After a command timed out, the JVM counts as hung, and each further command has a timeout of one second. Not
 * thread-safe.
 */
public final class BundleCollector {
    /** The file that describes all other files. */
    public static final String DESCRIPTION = "bundle.json";

    /** The file with the heap dump. */
    public static final String HEAP_FILE = "heap.hprof.gz";

    /** The file with the class histogram. */
    public static final String HISTOGRAM = "class-histogram.txt";

    private static final Duration QUICK_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SLOW_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration HEAP_DUMP_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration HUNG_TIMEOUT = Duration.ofSeconds(1);
    private static final long MAX_OUTPUT_BYTES = 16L << 20;
    private static final long MAX_LOG_BYTES = 256L << 10;
    private static final long MAX_ANSWER_BYTES = 64L << 10;
    private static final int MAX_LISTED_THREADS = 1000;

    private final InstantSource clock;
    private final LongSupplier nanoClock;

    /** Uses {@code clock} for the description, and {@code nanoClock} to measure timeouts of the JVM. */
    public BundleCollector(InstantSource clock, LongSupplier nanoClock) {
        this.clock = clock;
        this.nanoClock = nanoClock;
    }

    /**
     * Writes the bundle to an empty folder that only the keeper's user can access.
     *
     * @return the parts in the order of their collection; the last one is the description
     */
    public List<BundlePart> collect(Path folder, DiagnosedProcess target, HeapDumpLimit heapDumpLimit) {
        return new Collector(folder, target, heapDumpLimit).run();
    }

    /** The collection of one bundle. */
    private final class Collector {
        private final BundleFolder files;
        private final DiagnosedProcess target;
        private final HeapDumpLimit heapDumpLimit;
        private final String time = clock.instant().toString();
        private final List<BundlePart> parts = new ArrayList<>();
        private boolean hung;

        Collector(Path folder, DiagnosedProcess target, HeapDumpLimit heapDumpLimit) {
            this.files = new BundleFolder(folder);
            this.target = target;
            this.heapDumpLimit = heapDumpLimit;
        }

        /**
         * Collects all parts: first those that need no answer from the JVM, then the others by importance, because the
         * JVM may be killed meanwhile.
         */
        List<BundlePart> run() {
            add(write("process.txt", MAX_OUTPUT_BYTES, this::writeProcessState));
            target.log().ifPresent(log -> add(write("log.txt", MAX_LOG_BYTES, out -> copyEnd(log, out))));
            target.newLog().ifPresent(log -> add(write("new-instance.log", MAX_LOG_BYTES, out -> copyStart(log, out))));
            target.texts().forEach(this::writeText);
            // Start with a command that needs no garbage collection and so answers soon. After the JVM's first answer,
            // the keeper waits longer before it kills the JVM.
            writeCommandOutput("vm-flags.txt", "VM.flags", SLOW_TIMEOUT);
            writeCommandOutput(HISTOGRAM, "GC.class_histogram", SLOW_TIMEOUT);
            writeCommandOutput("threads.txt", "Thread.print -l", SLOW_TIMEOUT);
            if (target.heapDump()) {
                add(heapDump());
            }
            writeCommandOutput("vm-info.txt", "VM.info", QUICK_TIMEOUT);
            String failed = files.describe(time, target.facts(), parts, true);
            parts.add(new BundlePart(
                    DESCRIPTION,
                    failed.isEmpty() ? BundlePart.Outcome.KEPT : BundlePart.Outcome.MISSING,
                    0,
                    0,
                    failed));
            return List.copyOf(parts);
        }

        private BundlePart write(String file, long maxBytes, BundleFolder.Source source) {
            if (target.secrets().isEmpty()) {
                return files.write(file, maxBytes, source);
            }
            return files.write(file, maxBytes, out -> {
                try (OutputStream masked = new MaskedOutput(out, new SecretMasker(target.secrets())::hideIn)) {
                    source.writeTo(masked);
                }
            });
        }

        private void add(BundlePart part) {
            parts.add(part);
            // A failure does not matter here: the description is written again after the next part.
            var _ = files.describe(time, target.facts(), parts, false);
        }

        private void writeText(String file, String text) {
            add(write(file, MAX_OUTPUT_BYTES, out -> out.write(text.getBytes(StandardCharsets.UTF_8))));
        }

        private void writeCommandOutput(String file, String command, Duration timeout) {
            add(write(file, MAX_OUTPUT_BYTES, out -> runCommand(command, timeout, out)));
        }

        private void runCommand(String command, Duration timeout, OutputStream out) throws IOException {
            Duration effectiveTimeout = hung && timeout.compareTo(HUNG_TIMEOUT) > 0 ? HUNG_TIMEOUT : timeout;
            long start = nanoClock.getAsLong();
            try {
                target.console().run(command, effectiveTimeout, out);
            } catch (IOException e) {
                hung |= nanoClock.getAsLong() - start >= effectiveTimeout.toNanos();
                throw e;
            }
        }

        /** Lets the JVM write the heap dump itself. The compressed file is at most as large as the used heap. */
        private BundlePart heapDump() {
            long start = System.nanoTime();
            Path file = files.unfinishedPath(HEAP_FILE);
            String reason;
            long bytes = 0;
            try {
                long used = usedHeap();
                Optional<String> refusal = heapDumpLimit.refusal(used);
                if (refusal.isPresent()) {
                    return files.finish(HEAP_FILE, 0, false, refusal.get(), start);
                }
                ByteArrayOutputStream answer = new ByteArrayOutputStream();
                OutputStream bounded = new BoundedOutput(answer, MAX_ANSWER_BYTES);
                HeapDumpTransfer.write(
                        target.pid(),
                        file,
                        used,
                        path -> runCommand("GC.heap_dump -gz=1 \"" + path + "\"", HEAP_DUMP_TIMEOUT, bounded));
                String text = answer.toString(StandardCharsets.UTF_8).strip();
                boolean exists = Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
                bytes = exists ? Files.size(file) : 0;
                reason = exists && text.contains("Heap dump file created") ? "" : "the JVM said: " + text;
            } catch (IOException | RuntimeException e) {
                reason = BundleFolder.message(e);
            }
            return files.finish(HEAP_FILE, bytes, reason.isEmpty(), reason, start);
        }

        private long usedHeap() throws IOException {
            ByteArrayOutputStream info = new ByteArrayOutputStream();
            runCommand("GC.heap_info", SLOW_TIMEOUT, new BoundedOutput(info, MAX_ANSWER_BYTES));
            return UsedHeapParser.bytes(info.toString(StandardCharsets.UTF_8))
                    .orElseThrow(() -> new IOException("how much of the heap is in use is not known"));
        }

        /** Writes the process state from the kernel, which is also available for a stopped process. */
        private void writeProcessState(OutputStream out) throws IOException {
            if (target.pid() == DiagnosedProcess.ENDED) {
                throw new IOException("the process has ended");
            }
            Path proc = Path.of("/proc", Long.toString(target.pid()));
            out.write(Files.readAllBytes(proc.resolve("status")));
            out.write("\nthread, name, state:\n".getBytes(StandardCharsets.UTF_8));
            try (Stream<Path> threads = Files.list(proc.resolve("task"))) {
                for (Path thread : threads.limit(MAX_LISTED_THREADS).toList()) {
                    out.write(describeThread(thread).getBytes(StandardCharsets.UTF_8));
                }
            }
        }
    }

    private static String describeThread(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            int name = stat.lastIndexOf(')');
            return thread.getFileName() + " " + stat.substring(stat.indexOf('('), name + 1) + " "
                    + stat.charAt(name + 2) + "\n";
        } catch (IOException e) {
            return thread.getFileName() + " has ended\n";
        }
    }

    private static void copyEnd(DiagnosedProcess.Log log, OutputStream out) throws IOException {
        try (FileChannel channel = FileChannel.open(log.file(), StandardOpenOption.READ)) {
            copy(channel.position(Math.max(log.start(), channel.size() - MAX_LOG_BYTES)), out);
        }
    }

    private static void copyStart(DiagnosedProcess.Log log, OutputStream out) throws IOException {
        try (FileChannel channel = FileChannel.open(log.file(), StandardOpenOption.READ)) {
            copy(channel.position(log.start()), out);
        }
    }

    /** Copies up to one byte more than the maximum, so that the output detects truncation. */
    private static void copy(FileChannel channel, OutputStream out) throws IOException {
        out.write(Channels.newInputStream(channel).readNBytes((int) MAX_LOG_BYTES + 1));
    }
}
