// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.probing;

import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.FailureThreshold;
import dev.muster.config.check.ProbeHistory;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.keeper.manifest.Manifest.Probe;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a probe periodically, without overlapping runs. While a process starts, the interval is shorter: a tenth of the
 * time since the start, up to the configured interval. Confined to the keeper's event loop.
 */
public final class PeriodicProbe {
    private static final int INTERVAL_FRACTION = 10;
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicProbe.class);

    private final Probe probe;
    private final Executor loop;
    private final FailureThreshold threshold;
    private ProbeHistory history = ProbeHistory.EMPTY;
    private @Nullable Instant startedAt;
    private Instant next = Instant.EPOCH;
    private boolean starting;
    private int round;
    private boolean pending;

    public PeriodicProbe(Probe probe, Executor loop) {
        this.probe = probe;
        this.loop = loop;
        this.threshold = new FailureThreshold(probe.failures(), probe.of());
    }

    /**
     * Resets the state for another process. Results for the previous process are ignored.
     *
     * @param waitForReady whether to use short intervals until the first success; not suitable if failures have
     *     consequences
     */
    public void reset(boolean waitForReady) {
        history = ProbeHistory.EMPTY;
        startedAt = null;
        next = Instant.EPOCH;
        starting = waitForReady;
        pending = false;
        round++;
    }

    /**
     * Runs the probe if its interval has elapsed.
     *
     * @param request starts the probe
     * @param onResult receives the result
     */
    public void probeIfDue(Instant now, Supplier<CompletableFuture<ProbeOutcome>> request, Consumer<Result> onResult) {
        if (pending || now.isBefore(next)) {
            return;
        }
        pending = true;
        next = now.plus(interval(now));
        int requestRound = round;
        var _ = request.get()
                .thenAcceptAsync(
                        outcome -> {
                            if (requestRound == round) {
                                pending = false;
                                boolean success = outcome instanceof ProbeOutcome.Passed;
                                starting &= !success;
                                history = history.with(!success);
                                onResult.accept(new Result(outcome, threshold.isReachedBy(history)));
                            }
                        },
                        loop)
                .exceptionally(failure -> {
                    // The event loop of a closed keeper rejects the result.
                    if (!(failure.getCause() instanceof RejectedExecutionException)) {
                        LOG.error("cannot handle the result of a probe; please report this", failure);
                    }
                    return null;
                });
    }

    private Duration interval(Instant now) {
        if (startedAt == null) {
            startedAt = now;
        }
        Duration fraction = Duration.between(startedAt, now).dividedBy(INTERVAL_FRACTION);
        return !starting || fraction.compareTo(probe.every()) > 0 ? probe.every() : fraction;
    }

    /**
     * The result of a probe.
     *
     * @param outcome the result of this run
     * @param thresholdReached whether enough of the recent runs have failed for the unit to count as failed
     */
    public record Result(ProbeOutcome outcome, boolean thresholdReached) {
        public boolean success() {
            return outcome instanceof ProbeOutcome.Passed;
        }

        boolean isTimeout() {
            return outcome instanceof ProbeOutcome.Failed failed
                    && failed.problem().equals(CheckProblem.TIMEOUT);
        }

        /**
         * Why this run has failed, without any text from the probed program; empty if it has passed. {@code key} is the
         * manifest key.
         */
        Optional<String> problem(String key) {
            if (outcome instanceof ProbeOutcome.Failed failed) {
                return Optional.of("the probe " + key + " fails: " + failed.problem());
            }
            return outcome instanceof ProbeOutcome.Unknown unknown
                    ? Optional.of("the probe " + key + " cannot run: " + unknown.reason())
                    : Optional.empty();
        }
    }
}
