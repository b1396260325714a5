// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import java.util.Optional;

/**
 * Decides what a checker writes after a probe. The components are all that the checker knows about the check at that
 * moment. Immutable.
 *
 * @param check the check that the instance declares
 * @param listed the instance as the registry lists it
 * @param roles who runs the check
 * @param history the probes of this checker
 * @param askedSince the earliest time at which the second checker can have seen the listed result; the wait for its
 *     confirmation begins then
 * @param heldUntil the time until which unanswered probes of the target's host do not change the status, because the
 *     checker may be partitioned
 * @param now the time
 */
record CheckEvaluation(
        Check check,
        CheckedInstance listed,
        Roles roles,
        CheckHistory history,
        long askedSince,
        long heldUntil,
        long now) {
    private static final long SECOND_OPINION_MILLIS = 30_000;
    private static final long STEADY_MILLIS = 60_000;

    ProbeDecision decide() {
        if (roles.isFirst()) {
            return history.problem().map(this::firstFails).orElseGet(this::firstPasses);
        }
        return listed.silence()
                .filter(any -> roles.isSecond())
                .map(silence -> history.problem().isPresent() ? secondFails(silence) : secondPasses(silence))
                .orElse(ProbeDecision.NOTHING);
    }

    private ProbeDecision firstPasses() {
        return up(listed.status() == InstanceStatus.STARTING ? 1 : check.passes(), STEADY_MILLIS, Optional.empty());
    }

    /**
     * Decides for the second checker after a passed probe. To bring up an instance that is down, it needs one more pass
     * than the first checker, so that a normal recovery is a single write.
     */
    private ProbeDecision secondPasses(CheckResult silence) {
        // The listed result is this checker's own if it was the first checker before.
        boolean isOwn = silence.seenBy().equals(roles.self());
        return up(
                listed.isDown() ? check.passes() + 1 : 1,
                STEADY_MILLIS + check.every().toMillis(),
                isOwn ? Optional.empty() : Optional.of(silence.overruled(roles.self())));
    }

    private ProbeDecision up(int passes, long steadyMillis, Optional<CheckResult> result) {
        if (history.repeats() < passes) {
            return ProbeDecision.NOTHING;
        }
        if (listed.isFlapping() && now < history.since() + steadyMillis) {
            return ProbeDecision.waitUntil(history.since() + steadyMillis);
        }
        return ProbeDecision.of(listed.update(InstanceStatus.UP, result));
    }

    private ProbeDecision secondFails(CheckResult silence) {
        boolean isSure = history.failuresInARow() >= 2
                && !(silence.waits() && history.problem().orElseThrow().isSilence())
                && (!silence.reachedBy().equals(roles.self()) || history.reachesThreshold(check));
        return isSure && !listed.isDown() && silence.seenBy().equals(roles.first())
                ? write(InstanceStatus.DOWN, silence.confirmed(roles.self()))
                : ProbeDecision.NOTHING;
    }

    private ProbeDecision firstFails(CheckProblem problem) {
        if (problem.isNotRun()) {
            return ProbeDecision.of(listed.notRun(problem, roles.self()));
        }
        if (!history.reachesThreshold(check)) {
            return ProbeDecision.NOTHING;
        }
        CheckResult own = CheckResult.of(problem, roles.self());
        if (problem.isSilence() && now < heldUntil) {
            return hold(own);
        }
        return switch (listed.status()) {
            case DOWN -> staysDown(own);
            case DRAINING -> ProbeDecision.of(newReason(own));
            // If the metadata has no room for a result, the second checker cannot be asked to confirm the failure,
            // because it learns
            // of failures only from results.
            case UP, STARTING ->
                problem.isAnswer() || !listed.hasRoomForResult() ? write(InstanceStatus.DOWN, own) : askSecond(own);
        };
    }

    /** Publishes the result without changing the status, so that the second checker can overrule it, and a failover need not wait. */
    private ProbeDecision hold(CheckResult own) {
        boolean isShown = listed.silence()
                .filter(shown -> !shown.reachedBy().isEmpty()
                        || (shown.waits() && shown.seenBy().equals(roles.self())))
                .isPresent();
        return listed.status() != InstanceStatus.UP || isShown
                ? ProbeDecision.waitUntil(heldUntil)
                : new ProbeDecision(listed.update(InstanceStatus.UP, Optional.of(own.waiting())), heldUntil);
    }

    private ProbeDecision askSecond(CheckResult own) {
        String reachedBy = listed.silence().map(CheckResult::reachedBy).orElse("");
        if (roles.second().isEmpty() && (reachedBy.isEmpty() || reachedBy.equals(roles.self()))) {
            return write(InstanceStatus.DOWN, own);
        }
        long end = askedSince + SECOND_OPINION_MILLIS;
        // Publishes this checker's result unless it is listed already. A result that was held back for a suspected
        // partition is published again as an ordinary one, because the second checker does not confirm held results.
        // That is skipped if the second checker has already had its full time to overrule it.
        if (listed.silence()
                .filter(silence -> silence.seenBy().equals(roles.self()) && (!silence.waits() || now >= end))
                .isEmpty()) {
            return new ProbeDecision(listed.update(listed.status(), Optional.of(own)), now + SECOND_OPINION_MILLIS);
        }
        if (reachedBy.equals(roles.second())) {
            return ProbeDecision.NOTHING;
        }
        return now < end ? ProbeDecision.waitUntil(end) : write(InstanceStatus.DOWN, own);
    }

    private ProbeDecision staysDown(CheckResult own) {
        long removal = check.removeAfter()
                .map(time -> listed.statusSince() + time.toMillis())
                .orElse(Long.MAX_VALUE);
        ServiceInstance instance = listed.instance();
        return now < removal
                ? new ProbeDecision(newReason(own), removal)
                : ProbeDecision.of(Optional.of(
                        new Change.Deregister(instance.key(), instance.listing().incarnation())));
    }

    /**
     * Returns an update of the listed result if the problem is new. A different problem has to occur twice in a row, so
     * that a target that fails in changing ways causes few writes.
     */
    private Optional<Change> newReason(CheckResult own) {
        boolean isNew = listed.result()
                .map(old -> old.waits() || (!old.problem().equals(own.problem()) && history.repeats() >= 2))
                .orElse(true);
        return isNew ? listed.update(listed.status(), Optional.of(own)) : Optional.empty();
    }

    private ProbeDecision write(InstanceStatus status, CheckResult result) {
        return ProbeDecision.of(listed.update(status, Optional.of(result)));
    }
}
