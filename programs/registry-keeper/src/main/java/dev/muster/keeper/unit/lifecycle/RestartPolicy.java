// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import dev.muster.keeper.manifest.Kind;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.reserved.IncidentType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a unit is started again after an end that nobody requested, and reports that in incidents.
 *
 * <p>A unit that ends unexpectedly is restarted: at first immediately, then with exponential backoff, until its restart
 * budget is used up. The unit is then given up: the keeper retries at long intervals and without an incident for
 * each attempt, because a missing address, name or disk may become available later. This state ends when the unit has
 * run for a whole budget window, or when the host reboots. If the budget is 0, only an operator can restart the unit.
 *
 * <p>A node of the registry that refuses its data folder is given up at once, and not retried: the operator needs the
 * folder, which each start locks. The next keeper process tries it once more.
 *
 * <p>No I/O; not thread-safe.
 *
 * <p>Only the parent of a process learns its exit code. So with {@code recycle}, the first exit after a restart of the
 * keeper always counts as planned, and a manifest cannot have a {@code pid-file}.
 *
 * <p>A program that could not be launched at all is retried also with a budget of 0.
 *
 * <p>After a planned exit, the trial of a deployment continues with the next process.
 */
public final class RestartPolicy {
    /** The minimum retry interval of a unit that was given up. A longer maximum backoff takes precedence. */
    private static final Duration MIN_GAVE_UP_RETRY = Duration.ofSeconds(30);

    private final Supplier<Manifest> manifest;
    private final RandomGenerator random;
    private final Consumer<Action> actions;
    private List<Instant> restarts;
    private boolean gaveUp;
    private boolean hasFailedToLaunch;
    private @Nullable String cause;
    private Instant nextStart = Instant.EPOCH;
    private Instant endedAt;

    /**
     * The start number of the restart that an incident has announced, while the incident with its outcome is still to
     * be recorded; 0 if there is none.
     */
    private long announced;

    public RestartPolicy(
            Supplier<Manifest> manifest, UnitRecord stored, HostFacts host, Consumer<Action> actions, Instant now) {
        this.manifest = manifest;
        this.random = host.random();
        this.actions = actions;
        boolean rebooted = !host.boot().equals(stored.boot());
        restarts = rebooted
                ? List.of()
                : stored.restarts().stream().map(Instant::ofEpochMilli).toList();
        gaveUp = stored.gaveUp() && (!rebooted || manifest.get().restart().budget() == 0);
        cause = stored.cause();
        endedAt = now;
    }

    /** The times of the recent restarts in epoch milliseconds, oldest first. */
    public List<Long> recent() {
        return restarts.stream().map(Instant::toEpochMilli).toList();
    }

    public boolean hasGivenUp() {
        return gaveUp;
    }

    /** Why the last process has ended, until the next one is ready. */
    public Optional<String> cause() {
        return Optional.ofNullable(cause);
    }

    /** Whether only an operator can start the unit. */
    public boolean needsOperator() {
        return gaveUp && (manifest.get().restart().budget() == 0 || nextStart.equals(Instant.MAX));
    }

    /** Whether the next start is due. A pause delays only the starts that follow a failure. */
    public boolean isDue(boolean paused, Instant now) {
        return !needsOperator() && !now.isBefore(nextStart) && !(paused && cause != null);
    }

    public void starting(long start) {
        if (cause != null && !gaveUp && manifest.get().restart().budget() > 0) {
            announced = start;
            recordIncident(
                    manifest.get().kind().beforeRestart(),
                    start,
                    cause + "; starting again, " + restarts.size() + " of "
                            + manifest.get().restart().budget() + " in "
                            + format(manifest.get().restart().window()));
        }
    }

    public void ready(UnitProcess process, Instant now) {
        recordOutcome("OK: pid " + process.pid() + ", ready "
                + Duration.between(endedAt, now).toMillis() + " ms after the end");
    }

    /** Reports an announced restart as failed, because its process will not become ready. */
    public void abandon(String reason) {
        recordOutcome("FAILED: " + reason);
    }

    /** Gives a unit that was given up its budget back, when its process has been ready for a whole window. */
    public void tick(UnitProcess process, Instant now) {
        Duration window = manifest.get().restart().window();
        if (gaveUp
                && process.phase() == Phase.READY
                && !now.isBefore(process.readySince().plus(window))) {
            announced = process.start();
            recordIncident(
                    manifest.get().kind().beforeRestart(), announced, "its restart budget was used up; trying again");
            recordOutcome("OK: pid " + process.pid() + ", has run for " + format(window));
            reset(now);
        }
    }

    public void reset(Instant now) {
        gaveUp = false;
        restarts = List.of();
        nextStart = now;
    }

    /**
     * Reports a hang, unless the unit was given up. In all methods of this class, {@code next} is the number of the
     * next start.
     */
    public void hung(String reason, long next) {
        if (!gaveUp) {
            recordIncident(IncidentType.PROCESS_HUNG, next, reason);
        }
    }

    public boolean hasFailedToLaunch() {
        return hasFailedToLaunch;
    }

    public void launched() {
        hasFailedToLaunch = false;
    }

    /**
     * Schedules a retry after the program could not be launched at all. It does so even with a restart budget of 0,
     * which forbids only the restart of a program that has run.
     */
    public void launchFailed(String reason, long next, Instant now) {
        if (manifest.get().restart().budget() > 0) {
            schedule(reason, next, false, now);
        } else {
            if (!hasFailedToLaunch) {
                recordIncident(
                        IncidentType.CRASH_LOOP_BACKOFF, next, reason + "; tried every " + format(maxRetryDelay()));
            }
            cause = reason;
            nextStart = now.plus(gaveUpRetryDelay());
        }
        hasFailedToLaunch = true;
    }

    public void dataRefused(String reason, long next) {
        String text = reason + "; the node refuses its data and is not started again until an operator starts it";
        if (!gaveUp) {
            recordIncident(IncidentType.GAVE_UP, next, text);
        }
        cause = text;
        gaveUp = true;
        nextStart = Instant.MAX;
    }

    /**
     * Schedules a restart with backoff, or gives up if the budget is used up. {@code wasReady} is false after a failed
     * start. Earlier restarts then count even outside the window, so that starts that fail slowly also use up the
     * budget.
     */
    public void schedule(String reason, long next, boolean wasReady, Instant now) {
        cause = reason;
        if (gaveUp) {
            nextStart = now.plus(gaveUpRetryDelay());
            return;
        }
        endedAt = now;
        if (manifest.get().kind() == Kind.TECHNICAL) {
            recordIncident(IncidentType.PROCESS_PID_IS_NOT_ALIVE, next, reason);
        }
        Instant from = now.minus(manifest.get().restart().window());
        List<Instant> recentRestarts = new ArrayList<>(restarts.stream()
                .filter(restart -> !wasReady || restart.isAfter(from))
                .toList());
        if (recentRestarts.size() >= manifest.get().restart().budget()) {
            restarts = List.copyOf(recentRestarts);
            giveUp(reason, next, now);
            return;
        }
        Duration delay = delay(recentRestarts.size());
        recentRestarts.add(now);
        restarts = List.copyOf(recentRestarts);
        nextStart = now.plus(delay);
        if (manifest.get().kind() == Kind.TECHNICAL) {
            recordIncident(IncidentType.PROCESS_PID_IS_NOT_ALIVE_ADD_TO_RESTART_LIST, next, "it should be running");
        }
        if (!delay.isZero()) {
            recordIncident(
                    IncidentType.CRASH_LOOP_BACKOFF,
                    next,
                    reason + "; waiting " + delay.toMillis() + " ms before start " + recentRestarts.size() + " of "
                            + manifest.get().restart().budget());
        }
    }

    private void giveUp(String reason, long next, Instant now) {
        boolean isWithinWindow =
                restarts.stream().allMatch(now.minus(manifest.get().restart().window())::isBefore);
        recordIncident(
                IncidentType.GAVE_UP,
                next,
                reason + "; started again " + restarts.size() + " times"
                        + (isWithinWindow
                                ? " in " + format(manifest.get().restart().window())
                                : " in a row")
                        + (manifest.get().restart().budget() == 0
                                ? ", not started again until an operator starts it"
                                : ", tried every " + format(maxRetryDelay()) + " from now on"));
        gaveUp = true;
        nextStart = now.plus(gaveUpRetryDelay());
    }

    private Duration gaveUpRetryDelay() {
        return withJitter(maxRetryDelay().toMillis());
    }

    private Duration maxRetryDelay() {
        Duration max = manifest.get().restart().most();
        return max.compareTo(MIN_GAVE_UP_RETRY) > 0 ? max : MIN_GAVE_UP_RETRY;
    }

    /** The delay before the next restart: none at first, then exponential backoff with jitter. */
    private Duration delay(int previousRestarts) {
        if (previousRestarts == 0) {
            return Duration.ZERO;
        }
        long max = manifest.get().restart().most().toMillis();
        long initial = manifest.get().restart().backoff().toMillis();
        long maxMillis = Math.min(max, initial << Math.min(previousRestarts - 1, 20));
        return withJitter(maxMillis);
    }

    /**
     * Returns a random delay between half of the maximum and the maximum, so that units do not restart simultaneously.
     */
    private Duration withJitter(long maxMillis) {
        return Duration.ofMillis(maxMillis / 2 + random.nextLong(maxMillis / 2 + 1));
    }

    private void recordOutcome(String text) {
        if (announced != 0) {
            recordIncident(manifest.get().kind().afterRestart(), announced, text);
        }
        announced = 0;
        cause = null;
    }

    private void recordIncident(IncidentType type, long start, String text) {
        actions.accept(new Action.RecordIncident(type, Long.toString(start), text));
    }

    public static String format(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
    }
}
