// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.host.Deadline;
import dev.muster.host.control.Request;
import dev.muster.host.control.UnitPhase;
import dev.muster.host.control.UnitStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Waits until a unit has stopped or is ready. Not thread-safe. */
final class UnitWaiter {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** Additional time for the work of the keeper beyond the timeouts in the manifest. */
    private static final Duration MARGIN = Duration.ofSeconds(5);

    private final Context context;
    private final KeeperSocket keeper;
    private final String unit;

    UnitWaiter(Context context, KeeperSocket keeper, String unit) {
        this.context = context;
        this.keeper = keeper;
        this.unit = unit;
    }

    /**
     * Returns when the unit is down. Prints a message if the keeper had to kill it.
     *
     * @param timeout the sum of the timeouts in the manifest
     * @throws CliException if the unit still runs after this time, or the user stops the command
     */
    void awaitDown(Duration timeout) {
        UnitStatus down = await(
                timeout,
                "the end of " + unit,
                "has not stopped",
                "down",
                each -> each.phase().equals(UnitPhase.DOWN));
        String end = down.end().orElse("");
        if (!end.isEmpty()) {
            context.output().printMessage(unit + ": " + end);
        }
    }

    /**
     * Waits until the process that the keeper launches in the given start of the unit is ready.
     *
     * @param start the sequence number of that start among all starts of the unit
     * @param timeout the sum of the timeouts in the manifest
     * @throws CliException if the process ends before it is ready, if it is not ready after this time, or if the user
     *     stops the command
     */
    void awaitReady(long start, Duration timeout) {
        UnitStatus last = await(
                timeout,
                unit + " to be ready",
                "is not ready",
                "ready",
                each -> hasFailed(each, start)
                        || (isReady(each, start) && !each.announcing().orElse(false)));
        if (!isReady(last, start)) {
            String reason = last.wanted().orElse(true) ? last.note() : "an operator has stopped it";
            throw new CliException(
                    ExitCode.ERROR,
                    unit + " was not ready when it ended" + (reason.isEmpty() ? "" : ": " + reason)
                            + " (expected: ready); see 'muster keeper logs " + unit + "'");
        }
    }

    private static boolean isReady(UnitStatus unit, long start) {
        return unit.phase().equals(UnitPhase.READY) && starts(unit) >= start;
    }

    /** Whether the process of this start has ended, or is being ended. */
    private static boolean hasFailed(UnitStatus unit, long start) {
        return starts(unit) > start
                || (starts(unit) == start
                        && switch (unit.phase()) {
                            case UnitPhase.STARTING, UnitPhase.READY, UnitPhase.UNREADY -> false;
                            default -> true;
                        });
    }

    /** Returns the first status that meets the condition. */
    private UnitStatus await(
            Duration timeout, String awaited, String failure, String expected, Predicate<UnitStatus> condition) {
        Deadline deadline = context.deadline(timeout.plus(MARGIN));
        Deadline nextMessage = context.deadline(MARGIN);
        boolean messagePrinted = false;
        UnitStatus status = status();
        while (!condition.test(status)) {
            if (deadline.isExpired() || context.stop().await(new CompletableFuture<>(), POLL_INTERVAL)) {
                throw new CliException(
                        ExitCode.ERROR,
                        unit + " " + failure + " and is " + status.phase() + " (expected: " + expected
                                + "); see 'muster keeper ps'");
            }
            if (!messagePrinted && nextMessage.isExpired()) {
                context.output().printMessage("waiting for " + awaited + ", up to " + timeout.toSeconds() + " s");
                messagePrinted = true;
            }
            status = status();
        }
        return status;
    }

    private UnitStatus status() {
        return keeper.send(Request.Ps.PLAIN).answer().units().stream()
                .filter(each -> each.unit().equals(unit))
                .findFirst()
                .orElseThrow(() -> new CliException(
                        ExitCode.ERROR, "the keeper has no unit " + unit + "; see 'muster keeper ps'"));
    }

    /** Returns the number of starts of the unit. Every keeper that names a start to wait for also reports this number. */
    private static long starts(UnitStatus status) {
        return status.starts().orElseThrow();
    }
}
