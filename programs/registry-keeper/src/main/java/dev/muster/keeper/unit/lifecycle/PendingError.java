// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.ReportedErrorPosition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds the most serious memory error of a process until the state machine decides whether to replace the process. No
 * I/O; not thread-safe.
 */
public final class PendingError {
    /** How long a starting process may still take to become ready after an error, which the program may have caught. */
    private static final Duration PATIENCE_WITH_A_START = Duration.ofSeconds(10);

    /** A failure within this time after a memory error is attributed to that error. */
    public static final Duration AFTERMATH = Duration.ofMinutes(1);

    private @Nullable MemoryError error;
    private @Nullable MemoryError refused;
    private Instant since = Instant.EPOCH;
    private ReportedErrorPosition handled;
    private ReportedErrorPosition seen;

    PendingError(ReportedErrorPosition handled) {
        this.handled = handled;
        this.seen = handled;
    }

    /**
     * The watch position to persist. A keeper that resumes from it finds the pending error again, but no handled one.
     */
    public ReportedErrorPosition mark() {
        return handled;
    }

    void add(List<MemoryError> errors, ReportedErrorPosition mark, Instant now) {
        for (MemoryError next : errors) {
            if (error == null || seriousness(next) > seriousness(error)) {
                error = next;
                since = now;
            }
        }
        seen = mark;
        if (error == null) {
            handled = mark;
        }
    }

    /** Adds an error that no watch of a JVM has found. */
    public void add(MemoryError next, Instant now) {
        add(List.of(next), seen, now);
    }

    /** Whether the error is a reason not to wait any longer for the readiness of the process. */
    public boolean endsTheStart(Instant now) {
        return error != null && error.isExhaustion() && !now.isBefore(since.plus(PATIENCE_WITH_A_START));
    }

    /** The suffix that names the pending error in a failure reason; empty if there is none. */
    public String note() {
        return error == null ? "" : ", after " + error.describe();
    }

    public Optional<MemoryError> take() {
        Optional<MemoryError> taken = Optional.ofNullable(error);
        error = null;
        handled = seen;
        return taken;
    }

    /**
     * Records that an error from {@link #take} has led to no replacement. If a larger size would help
     * ({@link MemoryError#isExhaustion}), the error is kept for {@link #reconsider}.
     */
    public void refused(MemoryError taken) {
        refused = taken.isExhaustion() ? taken : null;
    }

    /**
     * Makes a recent error that led to no replacement pending again, after the process has failed. A host that had no
     * memory for a second process may have enough for a single larger one.
     */
    public void reconsider(Instant now) {
        if (error == null && now.isBefore(since.plus(AFTERMATH))) {
            error = refused;
        }
        refused = null;
    }

    /** Ranks an error; higher is more serious. An early warning ranks lowest, because the watch repeats it. */
    private static int seriousness(MemoryError error) {
        if (error.isExhaustion()) {
            return 3;
        }
        if (error.early()) {
            return 0;
        }
        return error.kind() == MemoryErrorKind.STACK ? 2 : 1;
    }
}
