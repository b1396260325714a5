// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.heap.GcOverhead;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.jvm.JvmFiles;
import dev.muster.keeper.jvm.JvmSearch;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the memory errors of the JVM that a unit's process is or starts, even if the program catches them, or if the
 * JVM hangs or ends. No agent runs in that JVM: the watch reads its performance counters and its log, and asks it with
 * diagnostic commands. Each watch has its own thread, so a hung JVM delays nobody else. Thread-safe.
 *
 * <p>The keeper reads the performance counters and the output of each JVM, and asks the JVM twice a second for the
 * errors that it has thrown. An error in the log does not count if the JVM answers that it has thrown none. JDK 17 does
 * not distinguish its first errors of the class space from those of the metaspace, so the keeper reports them as
 * METASPACE.
 */
public final class MemoryWatch implements AutoCloseable {
    /**
     * The polling interval. It is half of the intended detection time of one second, which leaves the other half for
     * the diagnostic commands and the stack trace.
     */
    private static final long PERIOD_MILLIS = 500;

    /**
     * The polling interval while a JVM starts. It is short, because a JVM that fails during its start may exist for
     * only a tenth of a second.
     */
    private static final long STARTING_PERIOD_MILLIS = 20;

    private static final long MAX_SEARCH_PERIOD_MILLIS = 5_000;

    /**
     * The interval between two searches for a JVM is the watch's age divided by this. If the unit's process is neither
     * a JVM nor a wrapper such as a shell, {@link #OTHER_SEARCH_DIVISOR} applies instead.
     */
    private static final int WRAPPER_SEARCH_DIVISOR = 100;

    private static final int OTHER_SEARCH_DIVISOR = 4;

    /** A script that has started no JVM within this time is assumed to run another program. */
    private static final long START_MILLIS = 60_000;

    private static final long STACK_BYTES = 256 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);

    private final WatchedJvm.Context context;
    private final Path log;
    private final ErrorLedger ledger;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicInteger runningBundles = new AtomicInteger();
    private volatile Optional<WatchedJvm> jvm = Optional.empty();
    private volatile JvmSearch search = new JvmSearch(List.of(), false);
    /**
     * Whether the JVM has ended before the unit's own process, such as a start script, so that later output is not the
     * JVM's.
     */
    private volatile boolean outlived;
    /**
     * Whether a failure of the unit was attributed to this JVM, which is therefore not just a helper of the start
     * script.
     */
    private volatile boolean failed;

    private long nextSearch;

    private MemoryWatch(WatchedJvm.Context context, Path log) {
        this.context = context;
        this.log = log;
        this.ledger = context.ledger();
        this.thread =
                new Thread(null, this::run, "memory-watch-" + context.root().pid(), STACK_BYTES);
        thread.setDaemon(true);
    }

    /**
     * Starts a watch.
     *
     * @param root the process of a unit: a JVM, a start script or another program. It may have ended
     * @param log the file with the output of the process
     * @param mark the point up to which errors are known
     * @param early whether to report a heap that is nearly full before its first error
     * @param clock the clock for the times in reports
     */
    public static MemoryWatch start(
            Processes processes,
            ProcessId root,
            Path log,
            ReportedErrorPosition mark,
            boolean early,
            InstantSource clock) {
        long origin = System.nanoTime();
        LongSupplier millis = () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - origin);
        ErrorLedger ledger = new ErrorLedger(mark, clock, millis);
        UnitOutput output = new UnitOutput(log, mark.log(), ledger);
        MemoryWatch watch =
                new MemoryWatch(new WatchedJvm.Context(processes, root, early, output, ledger, clock, millis), log);
        watch.thread.start();
        return watch;
    }

    /**
     * Options for starting a JVM so that it can be watched immediately and without a signal. They have no cost until a
     * tool attaches.
     */
    public static List<String> jvmOptions() {
        return List.of("-XX:+StartAttachListener");
    }

    /** Returns and clears the errors since the previous observation. Does no I/O. */
    public MemoryWatchResult poll() {
        return take(false);
    }

    /** Whether the watch itself keeps the JVM from answering, by measuring its heap. That ends after about 30 s. */
    public boolean pausesJvm() {
        return jvm.filter(found -> found.leaks().pausesJvm()).isPresent();
    }

    /** Like {@link #poll}, for a process that hangs. Reads log and counters now, and does not wait for the JVM. */
    public MemoryWatchResult examineHang() {
        if (currentHeap().isPresent()) {
            examine(LoggedError::explainsHang, "in the log of a JVM that hangs");
        }
        return poll();
    }

    /**
     * Returns the memory errors after the unit's process has exited, including logged errors that explain the exit.
     * Reads log and performance counters now.
     */
    public MemoryWatchResult examineExit(Exit exit) {
        boolean watched = jvm.isPresent();
        if (!watched && !expectsJvm()) {
            return poll();
        }
        boolean refused = exit.cause() != Exit.Cause.SIGNAL
                && (outlived || jvm.filter(WatchedJvm::hasAnswered).isEmpty())
                && context.output().endsWithRefusedSizes();
        if (refused) {
            failed = true;
        } else {
            examine(error -> error.explainsExit(exit, watched, age()), "in the log at the end of the process");
        }
        return take(refused);
    }

    /**
     * Collects a bundle and stores it. Blocks. A failure is only logged. Also works after {@link #close}, and after the
     * end of the JVM.
     *
     * @param onAnswer runs on the calling thread whenever the JVM has answered a command
     * @return a short text with the largest classes; empty if they are unknown
     */
    public String storeBundle(MemoryErrorBundle bundle, IncidentArchive archive, Runnable onAnswer) {
        runningBundles.incrementAndGet();
        try {
            return bundle.store(archive, context, jvm, log, onAnswer);
        } catch (IOException | RuntimeException e) {
            LOG.error("cannot store the diagnostics bundle of {}: {}", bundle.unit(), e.toString());
            return "";
        } finally {
            runningBundles.decrementAndGet();
        }
    }

    /** Ends the watch without waiting. Its thread closes the files. */
    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
    }

    private MemoryWatchResult take(boolean sizesRefused) {
        MemoryWatchResult taken = ledger.take(this::facts, sizesRefused);
        return taken.errors().isEmpty()
                ? taken
                : new MemoryWatchResult(
                        taken.jvm(),
                        taken.errors().stream().map(this::withTrend).toList(),
                        taken.mark(),
                        sizesRefused);
    }

    private MemoryError withTrend(MemoryError error) {
        return jvm.filter(found -> error.kind() == MemoryErrorKind.HEAP)
                .map(found -> new MemoryError.Trend(
                        found.heap().points(), found.leaks().grownClass()))
                .map(error::withTrend)
                .orElse(error);
    }

    private void examine(Predicate<LoggedError> rule, String source) {
        Optional<JvmHeap> heap = currentHeap();
        context.output().read(heap, false);
        jvm.ifPresent(WatchedJvm::updateSizes);
        Supplier<String> course = () -> jvm.map(found -> found.heap().summary()).orElse("");
        ledger.reportConfirmed(Map.of(), course);
        ledger.reportLogged(rule, source, course);
        heap.flatMap(found -> found.overhead(GcOverhead.Limit.FAILED))
                .ifPresent(overhead -> ledger.reportOverhead(overhead, course));
        if (ledger.hasErrors()) {
            failed = true;
        }
    }

    private JvmFacts facts() {
        JvmFacts facts = jvm.filter(found -> failed || found.isProgram())
                .map(WatchedJvm::facts)
                .orElse(JvmFacts.NONE);
        if (search.jvms().size() > 1
                && facts.process().isPresent()
                && facts.limitation().isEmpty()) {
            return new JvmFacts(
                    facts.process(),
                    facts.options(),
                    facts.sizes(),
                    "only the oldest JVM of the script is watched; start the main JVM with exec");
        }
        return facts;
    }

    private void run() {
        try {
            long pause = 0;
            while (!closed.await(pause, TimeUnit.MILLISECONDS)
                    && context.processes().isAlive(context.root())) {
                try {
                    pause = step();
                } catch (IOException | RuntimeException e) {
                    LOG.warn(
                            "cannot check process {} for memory errors",
                            context.root().pid(),
                            e);
                    pause = MAX_SEARCH_PERIOD_MILLIS;
                }
            }
            // The files stay open for the examination of the exit.
            closed.await();
        } catch (InterruptedException e) {
            LOG.debug("the watch is closed");
        } finally {
            release();
        }
    }

    /** Runs one round of searching and inspecting, and returns the delay until the next one in milliseconds. */
    private long step() throws IOException, InterruptedException {
        boolean isRoot =
                jvm.filter(found -> found.process().equals(context.root())).isPresent();
        if (!isRoot) {
            followProcesses();
        }
        if (jvm.isPresent() && !outlived) {
            WatchedJvm current = jvm.get();
            // Send no commands while a bundle is collected. A JVM executes one at a time, so it would seem
            // unresponsive.
            current.inspect(runningBundles.get() == 0);
            if (current.isStarting()) {
                return STARTING_PERIOD_MILLIS;
            }
            if (current.isProgram()) {
                return PERIOD_MILLIS;
            }
        } else if (jvm.isPresent() || expectsJvm()) {
            context.output().read(Optional.empty(), true);
        }
        return Math.max(STARTING_PERIOD_MILLIS, nextSearch - age());
    }

    private void followProcesses() throws IOException {
        if (!outlived
                && jvm.filter(found -> !context.processes().isAlive(found.process()))
                        .isPresent()) {
            context.output().read(currentHeap(), false);
            outlived = true;
        } else if (age() < nextSearch) {
            return;
        }
        boolean justStarted = nextSearch > 0;
        JvmSearch found = JvmSearch.below(context.processes(), context.root());
        if (JvmFiles.isEnding(context.root())) {
            return;
        }
        search = found;
        long pause = age() / (found.otherProgram() ? OTHER_SEARCH_DIVISOR : WRAPPER_SEARCH_DIVISOR);
        nextSearch = age() + Math.max(STARTING_PERIOD_MILLIS, Math.min(MAX_SEARCH_PERIOD_MILLIS, pause));
        Optional<ProcessId> oldest = found.jvms().stream().findFirst();
        if ((oldest.isPresent() || found.otherProgram()) && !oldest.equals(jvm.map(WatchedJvm::process))) {
            if (jvm.isPresent()) {
                jvm.get().close();
            }
            jvm = oldest.map(process -> new WatchedJvm(context, process, justStarted));
            outlived = false;
            if (oldest.isPresent()) {
                context.output().follow(oldest.get());
            }
        }
    }

    private void release() {
        // Clears the interrupt flag, which would make the following file operations fail.
        var _ = Thread.interrupted();
        try {
            if (jvm.isPresent()) {
                jvm.get().close();
            }
            context.output().close();
        } catch (IOException e) {
            LOG.debug("cannot close the files of process {}", context.root().pid(), e);
        }
    }

    private Optional<JvmHeap> currentHeap() {
        return outlived ? Optional.empty() : jvm.map(WatchedJvm::heap);
    }

    private boolean expectsJvm() {
        return !search.otherProgram() && age() < START_MILLIS;
    }

    private long age() {
        return context.millis().getAsLong();
    }
}
