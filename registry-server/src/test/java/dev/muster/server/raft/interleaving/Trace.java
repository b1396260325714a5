// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Records the steps that the threads of a node take, until the next trace begins, and holds the thread that reaches one
 * given step. Thread-safe.
 */
public final class Trace {
    /** Threads that timers drive, and the one that accepts all connections. Their steps belong to no operation. */
    private static final Pattern UNRELATED =
            Pattern.compile("muster-(background|leader-probe|ping|peers)|JvmPauseMonitor.*");

    private static final Pattern CHANGING = Pattern.compile("-[0-9a-f]{16}|@group-\\w+|(?<!\\bn)\\d+");

    private static volatile @Nullable Trace current;

    private final ThreadGroup node;
    private final @Nullable Step hold;
    private final List<Step> steps = new ArrayList<>();
    private final Map<String, Integer> occurrences = new HashMap<>();
    private @Nullable Throwable heldAt;
    private boolean released;

    private Trace(ThreadGroup node, @Nullable Step hold) {
        this.node = node;
        this.hold = hold;
    }

    static Trace begin(ThreadGroup node, @Nullable Step hold) {
        Trace trace = new Trace(node, hold);
        current = trace;
        return trace;
    }

    static void end() {
        current = null;
    }

    /** Called by the instrumented classes before they enter a monitor, and after they have left it. */
    public static void at(Object monitor, String site) {
        at(site + (monitor instanceof RaftServer.Division ? Step.SERVER_LOCK : " a monitor"));
    }

    /** Called by the instrumented classes before any other step. */
    public static void at(String site) {
        Trace trace = current;
        Thread thread = Thread.currentThread();
        if (trace != null
                && trace.node.parentOf(thread.getThreadGroup())
                && !UNRELATED.matcher(thread.getName()).matches()) {
            trace.record(CHANGING.matcher(thread.getName()).replaceAll(""), site);
        }
    }

    private synchronized void record(String thread, String site) {
        Step step = new Step(thread, site, occurrences.merge(thread + site, 1, Integer::sum));
        steps.add(step);
        if (step.equals(hold)) {
            heldAt = new Throwable("held at " + step);
            awaitRelease();
        }
    }

    /** Waits on a monitor, because a latch would consume an {@code unpark} that is meant for the node. */
    private void awaitRelease() {
        boolean interrupted = false;
        while (!released) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void release() {
        released = true;
        notifyAll();
    }

    synchronized List<Step> steps() {
        return List.copyOf(steps);
    }

    /** Whether the thread that writes the log is held before it changes a file. */
    synchronized boolean isHeldInLogWriter() {
        return heldAt != null && hold != null && hold.isWriteOfLog();
    }

    /** The stack of the thread that was held; empty if none has reached the step. */
    synchronized Optional<Throwable> heldAt() {
        return Optional.ofNullable(heldAt);
    }
}
