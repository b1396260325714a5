// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.heap.GcOverhead;
import dev.muster.keeper.heap.HeapSample;
import dev.muster.keeper.jvm.AttachException;
import dev.muster.keeper.jvm.AttachedJvm;
import dev.muster.keeper.jvm.JvmFiles;
import dev.muster.keeper.jvm.JvmOptions;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Inspects one JVM periodically, and passes the findings to the ledger. The thread of the watch calls {@link #inspect}
 * and {@link #close}; any thread may call the other methods.
 */
final class WatchedJvm implements Closeable {
    /**
     * The time after its discovery from which a JVM counts as the unit's program. By then it has published its
     * performance counters and accepts the attach signal, and most helper JVMs of start scripts have ended.
     */
    private static final long SETTLED_MILLIS = 2_000;

    private static final long COUNTER_SEARCH_MILLIS = 30_000;
    private static final long SILENT_MILLIS = 4_000;
    private static final long REFUSED_RETRY_MILLIS = 5_000;

    /** The time that a program gets to print the stack trace of an error. */
    private static final Duration TRACE_DELAY = Duration.ofMillis(200);

    private static final Duration RECENT_LOG = Duration.ofSeconds(5);
    private static final String NO_COUNTERS = "no performance counters, so a full heap is seen only at its error";

    /**
     * What all JVMs of one unit process share. {@code root} is that process: a JVM or its start script.
     *
     * @param millis a monotonic clock
     */
    record Context(
            Processes processes,
            ProcessId root,
            boolean early,
            UnitOutput output,
            ErrorLedger ledger,
            InstantSource clock,
            LongSupplier millis) {}

    private final Context context;
    private final ErrorLedger ledger;
    private final AttachedJvm jvm;
    private final MemoryProbe probe;
    private final JvmHeap heap;
    private final LeakCheck leaks;
    private final boolean accessible;
    private final long foundMillis;
    private long nextQuestion = Long.MIN_VALUE;
    private long silentSince = Long.MAX_VALUE;
    private String refusal = "";
    private volatile Optional<List<String>> options;
    private volatile Map<MemoryOption, Long> reportedSizes = Map.of();
    private volatile Map<MemoryOption, Long> visibleSizes = Map.of();
    private volatile String limitation = "";
    private volatile boolean settled;

    WatchedJvm(Context context, ProcessId process, boolean justStarted) {
        this.context = context;
        this.ledger = context.ledger();
        this.options = JvmOptions.read(process, justStarted);
        this.accessible = JvmFiles.isAccessible(process);
        this.jvm = new AttachedJvm(context.processes(), process, this::observe);
        this.probe = new MemoryProbe(jvm, ledger.begin(process), context.clock(), System::nanoTime);
        this.heap = new JvmHeap(process, context.millis());
        this.leaks = new LeakCheck(jvm, heap, context.millis());
        this.foundMillis = context.millis().getAsLong();
    }

    ProcessId process() {
        return jvm.process();
    }

    JvmHeap heap() {
        return heap;
    }

    /** Whether the JVM counts as the program of the unit, and not as a helper of its start script. */
    boolean isProgram() {
        return settled || process().equals(context.root());
    }

    /** Whether the JVM is so new that its size is not known yet. */
    boolean isStarting() {
        return !settled && !hasAnswered() && heap.latest().isEmpty();
    }

    boolean hasAnswered() {
        return !reportedSizes.isEmpty();
    }

    /**
     * Whether an attempt to attach can succeed. If not, none must be made, because its SIGQUIT would make the JVM print
     * a thread dump.
     */
    boolean allowsAttach() {
        List<String> known = options.orElse(List.of());
        return accessible
                && known.lastIndexOf("-XX:+DisableAttachMechanism") <= known.lastIndexOf("-XX:-DisableAttachMechanism");
    }

    LeakCheck leaks() {
        return leaks;
    }

    JvmFacts facts() {
        return new JvmFacts(Optional.of(process()), options, hasAnswered() ? reportedSizes : visibleSizes, limitation);
    }

    /** Updates the sizes from the options and the last sample, unless the JVM has reported its sizes. */
    void updateSizes() {
        if (!hasAnswered()) {
            visibleSizes = findVisibleSizes();
        }
    }

    /** Reads log and counters, and then asks the JVM if {@code mayAsk}. May block for seconds. */
    void inspect(boolean mayAsk) throws InterruptedException {
        settled = now() - foundMillis >= SETTLED_MILLIS;
        if (now() - foundMillis < COUNTER_SEARCH_MILLIS) {
            heap.open();
        }
        observe();
        if (!isProgram()) {
            return;
        }
        if (!allowsAttach()) {
            refusal = accessible ? "remove -XX:+DisableAttachMechanism" : "run the keeper as the JVM's user or as root";
        } else if (mayAsk && now() >= nextQuestion && (settled || jvm.hasSocket())) {
            ask();
        }
        if (!refusal.isEmpty()) {
            ledger.reportLogged(LoggedError::countsWithoutAttach, "in the log", heap::summary);
        }
        limitation = findLimitation();
    }

    @Override
    public void close() throws IOException {
        jvm.cleanUp();
        heap.close();
    }

    /** Runs the checks that need no answer from the JVM. Also runs while a command waits for the JVM. */
    private void observe() {
        context.output().read(Optional.of(heap), true);
        updateSizes();
        if (isProgram()) {
            ledger.reportLogged(LoggedError::provesDirectError, "in the log", heap::summary);
            heap.overhead(GcOverhead.Limit.RUNNING).ifPresent(text -> ledger.reportOverhead(text, heap::summary));
        }
    }

    private void ask() throws InterruptedException {
        long asked = now();
        MemoryProbe.Answer answer;
        try {
            if (options.isEmpty()) {
                options =
                        Optional.of(JvmOptions.parseReported(jvm.run("VM.command_line", MemoryProbe.COMMAND_TIMEOUT)));
            }
            if (!hasAnswered()) {
                reportedSizes =
                        Map.copyOf(MemorySizing.parseFlags(jvm.run("VM.flags -all", MemoryProbe.COMMAND_TIMEOUT)));
            }
            answer = probe.poll();
        } catch (IOException e) {
            unanswered(e, asked);
            return;
        }
        refusal = "";
        silentSince = Long.MAX_VALUE;
        ledger.answered(answer, asked);
        if (!answer.errors().isEmpty()) {
            ledger.reportConfirmed(findSites(answer.errors()), heap::summary);
        } else if (context.early()) {
            heap.latest().flatMap(leaks::check).ifPresent(leak -> ledger.reportLeak(leak, heap::summary));
        }
    }

    private void unanswered(IOException failure, long asked) {
        // Ignore early failures: a new JVM may not yet have removed the socket of an earlier process with the same pid.
        if (!settled || !context.processes().isAlive(process())) {
            return;
        }
        if (failure instanceof AttachException attach && attach.kind() == AttachException.Kind.SILENT) {
            silentSince = Math.min(silentSince, asked);
        } else {
            refusal = String.valueOf(failure.getMessage());
            nextQuestion = now() + REFUSED_RETRY_MILLIS;
        }
        if (hasAnswered() && silentSince <= now() - SILENT_MILLIS) {
            ledger.reportLogged(LoggedError::explainsHang, "in the log of a JVM that does not answer", heap::summary);
        }
    }

    private Map<MemoryErrorKind, ErrorSite> findSites(List<MemoryProbe.Thrown> errors) throws InterruptedException {
        Map<MemoryErrorKind, ErrorSite> sites = new EnumMap<>(MemoryErrorKind.class);
        List<MemoryProbe.Thrown> lacking =
                errors.stream().filter(error -> ledger.lacksSite(error.kind())).toList();
        if (lacking.isEmpty()) {
            return sites;
        }
        lacking.forEach(
                error -> error.thread().flatMap(probe::threadSite).ifPresent(site -> sites.put(error.kind(), site)));
        Thread.sleep(TRACE_DELAY.toMillis());
        context.output().read(Optional.of(heap), false);
        List<ErrorTrace> own = tracesInOwnLogs();
        lacking.forEach(error -> ErrorTrace.bestSite(own.stream().filter(trace -> trace.kind() == error.kind()))
                .ifPresent(site -> sites.put(error.kind(), site)));
        return sites;
    }

    /** The errors at the end of the log files that the program itself has just written. */
    private List<ErrorTrace> tracesInOwnLogs() {
        List<ErrorTrace> traces = new ArrayList<>();
        for (Path file : JvmFiles.openLogs(process(), context.clock().instant().minus(RECENT_LOG))) {
            Optional<LogFollower> opened = LogFollower.ofDescriptor(process(), file, LogPosition.START);
            if (opened.isEmpty()) {
                continue;
            }
            try (LogFollower log = opened.get()) {
                log.read(false).stream().filter(ErrorTrace::isNearEnd).forEach(traces::add);
            } catch (IOException e) {
                // Only closing has failed.
            }
        }
        return traces;
    }

    private String findLimitation() {
        if (!refusal.isEmpty()) {
            return "no early detection, and caught errors may be missed: " + refusal;
        }
        Optional<HeapSample> sample = heap.latest();
        if (sample.isPresent()) {
            return context.early() ? leaks.limitation(sample.get()) : "";
        }
        if (!settled) {
            return "";
        }
        // The cause is looked up once, because that may ask a directory server.
        return limitation.startsWith(NO_COUNTERS)
                ? limitation
                : NO_COUNTERS
                        + JvmFiles.uidWithoutName(process())
                                .map(uid -> " (a JVM publishes them only if its user has a name: add uid " + uid
                                        + " to /etc/passwd, and restart the unit)")
                                .orElse(
                                        " (expected: neither -XX:-UsePerfData nor -XX:+PerfDisableSharedMem, and a writable /tmp)");
    }

    /** The sizes that options and counters show without an answer of the JVM. */
    private Map<MemoryOption, Long> findVisibleSizes() {
        Map<MemoryOption, Long> sizes = new EnumMap<>(MemoryOption.class);
        for (String argument : options.orElse(List.of())) {
            for (MemoryOption option : MemoryOption.values()) {
                option.parse(argument).ifPresent(bytes -> sizes.put(option, bytes));
            }
        }
        sizes.values().removeIf(bytes -> bytes == 0);
        heap.latest().ifPresent(sample -> sizes.put(MemoryOption.HEAP, sample.max()));
        return Map.copyOf(sizes);
    }

    private long now() {
        return context.millis().getAsLong();
    }
}
