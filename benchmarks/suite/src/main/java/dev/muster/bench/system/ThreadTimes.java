// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The CPU time of the threads of a process, from /proc. Immutable. */
public final class ThreadTimes {
    private static final String COMPILER = " compiler";

    private final Map<Long, Usage> byThread;

    /**
     * What one or more threads have used.
     *
     * @param kind the name of the threads without its numbers
     * @param runs how often they got a processor
     */
    public record Usage(String kind, double seconds, long runs) {
        /** Whether these are threads of a JIT compiler. */
        public boolean isCompiler() {
            return kind.endsWith(COMPILER);
        }

        private Usage plus(Usage other) {
            return new Usage(kind, seconds + other.seconds, runs + other.runs);
        }

        private Usage minus(@Nullable Usage other) {
            return other == null ? this : new Usage(kind, seconds - other.seconds, runs - other.runs);
        }
    }

    private ThreadTimes(Map<Long, Usage> byThread) {
        this.byThread = byThread;
    }

    /** Reads the totals of the living threads. A process that has ended has none. */
    public static ThreadTimes of(long pid) {
        return read(Path.of("/proc", Long.toString(pid), "task"));
    }

    /** Reads a folder with the layout of /proc/PID/task. */
    static ThreadTimes read(Path tasks) {
        Map<Long, Usage> byThread = new HashMap<>();
        try (Stream<Path> threads = Files.list(tasks)) {
            threads.forEach(thread -> usage(thread)
                    .ifPresent(usage ->
                            byThread.put(Long.valueOf(thread.getFileName().toString()), usage)));
        } catch (IOException | UncheckedIOException ended) {
            return new ThreadTimes(Map.of());
        }
        return new ThreadTimes(byThread);
    }

    private static Optional<Usage> usage(Path thread) {
        try {
            // Nanoseconds on a processor, nanoseconds in its queue, and the number of time slices.
            String[] fields =
                    Files.readString(thread.resolve("schedstat")).trim().split(" ", -1);
            String name = Files.readString(thread.resolve("comm")).trim();
            return Optional.of(new Usage(kind(name), Long.parseLong(fields[0]) / 1e9, Long.parseLong(fields[2])));
        } catch (IOException ended) {
            return Optional.empty();
        }
    }

    private static String kind(String name) {
        if (name.startsWith("C1 ") || name.startsWith("C2 ")) {
            return name.substring(0, 2) + COMPILER;
        }
        if (name.startsWith("G1 ") || name.startsWith("GC ") || name.equals("VM Thread")) {
            return "GC and safepoints";
        }
        return name.replaceAll("[0-9]+", "#");
    }

    /** The share of the JIT compilers in the CPU time of these threads, in percent. 0 if they have used none. */
    public static double compilerPercent(List<Usage> threads) {
        double all = threads.stream().mapToDouble(Usage::seconds).sum();
        double compilers = threads.stream()
                .filter(Usage::isCompiler)
                .mapToDouble(Usage::seconds)
                .sum();
        return all > 0 ? compilers / all * 100 : 0;
    }

    /** What each kind of thread has used since the earlier reading, the most first. Threads that have ended are missing. */
    public List<Usage> since(ThreadTimes earlier) {
        Map<String, Usage> byKind = new TreeMap<>();
        byThread.forEach((id, usage) -> byKind.merge(usage.kind(), usage.minus(earlier.byThread.get(id)), Usage::plus));
        return byKind.values().stream()
                .filter(usage -> usage.runs() > 0 || usage.seconds() > 0)
                .sorted(Comparator.comparingDouble(Usage::seconds).reversed())
                .toList();
    }
}
