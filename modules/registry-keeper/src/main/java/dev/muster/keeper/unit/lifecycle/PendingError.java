// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.WatchMark;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The most serious memory error of a process that waits for a decision. No I/O; not thread-safe. */
public final class PendingError {
    /** A program may catch an error during its start, and become ready all the same. */
    private static final Duration PATIENCE_WITH_A_START = Duration.ofSeconds(10);

    /** A failure so soon after an error is taken for its consequence. */
    public static final Duration AFTERMATH = Duration.ofMinutes(1);

    private @Nullable MemoryError error;
    private @Nullable MemoryError refused;
    private Instant since = Instant.EPOCH;
    private WatchMark handled;
    private WatchMark seen;

    PendingError(WatchMark handled) {
        this.handled = handled;
        this.seen = handled;
    }

    /** From here the next keeper finds the pending error again, and no handled one. */
    public WatchMark mark() {
        return handled;
    }

    void add(List<MemoryError> errors, WatchMark mark, Instant now) {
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

    /** Follows the reason of a failure. */
    public String note() {
        return error == null ? "" : ", after " + error.describe();
    }

    public Optional<MemoryError> take() {
        Optional<MemoryError> taken = Optional.ofNullable(error);
        error = null;
        handled = seen;
        return taken;
    }

    /** The taken error has led to no replacement. */
    public void refused(MemoryError taken) {
        refused = taken.isExhaustion() ? taken : null;
    }

    /** Makes a recently refused error pending again. A host without room for two processes may have room for one. */
    public void reconsider(Instant now) {
        if (error == null && now.isBefore(since.plus(AFTERMATH))) {
            error = refused;
        }
        refused = null;
    }

    /** An early warning is the least serious, because the watch repeats it. */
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
