// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import dev.muster.client.Change;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.sync.probe.ProbeTarget;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs one check: waits, probes, and writes what the {@link CheckEvaluation} decides. Each write directly follows a
 * probe, so no stale result is ever written. Every checker of the group has a cycle for the check, also one without a
 * role, so that a checker that takes the check over knows the history of the instance. Confined to the event loop
 * thread.
 *
 * <p>A new check runs at once, and the first failed probe is retried after 1 s. An instance is down when two probes in
 * a row of the second checker have failed, too. If the second checker overrules a failure, the result names both. A
 * newly started checker counts {@code remove-after} from its own start. An instance that is drained just as
 * {@code remove-after} removes it is still removed.
 */
final class CheckCycle implements Runnable {
    private static final long REPEAT_MILLIS = 1_000;
    /** The first probes of instances that are up are spread over at most this time. */
    private static final long SPREAD_MILLIS = 10_000;

    private final CheckContext context;
    private final ServiceView view;
    /** What to probe; null if the check is invalid. */
    private final @Nullable ProbeTarget target;

    private final long phase;
    private CheckedInstance listed;
    private Roles roles;
    private CheckHistory history = CheckHistory.NONE;
    /** The last logged probe failure, so that it is not logged again. Reset when the instance becomes UP. */
    private @Nullable CheckProblem logged;

    private long askedSince;
    private long failingSince;
    /** Whether a probe or a write is under way. */
    private boolean isBusy;
    /** Whether another probe became due while this cycle was busy. */
    private boolean isDue;

    CheckCycle(CheckContext context, ServiceView view, ServiceInstance instance) {
        this.context = context;
        this.view = view;
        this.target = target(instance, context.log());
        this.phase = Group.hash(instance.key().toString()) >>> 1;
        this.listed = CheckedInstance.of(instance, context.now());
        this.roles = Roles.NONE;
    }

    private static @Nullable ProbeTarget target(ServiceInstance instance, CheckerLog log) {
        try {
            Check check = Check.parse(declaration(instance))
                    .requireEndpoint(
                            instance.endpoints().stream().map(Endpoint::name).toList());
            return new ProbeTarget(check, instance.endpoint(check.endpoint()));
        } catch (InvalidCheckException e) {
            log.tell("the check of " + instance.key() + " is invalid: " + e.getMessage());
            return null;
        }
    }

    private static String declaration(ServiceInstance instance) {
        return instance.metadata().getOrDefault(Check.METADATA_KEY, "");
    }

    /** Accepts a newer version of the instance. Returns false if it needs a new cycle, because the earlier probes do not apply to it. */
    boolean update(ServiceInstance next) {
        CheckedInstance before = listed;
        ServiceInstance known = before.instance();
        if (next.listing().modifyRevision() == known.listing().modifyRevision()) {
            return true;
        }
        if (next.listing().incarnation() != known.listing().incarnation()
                || next.listing().lease() != 0
                || !next.endpoints().equals(known.endpoints())
                || !declaration(next).equals(declaration(known))) {
            return false;
        }
        listed = before.with(next, context.now());
        if (listed.status() == InstanceStatus.UP && before.status() != InstanceStatus.UP) {
            logged = null;
        }
        if (listed.status() != before.status() || !hasDuty()) {
            history = CheckHistory.NONE;
        }
        if (listed.status() != before.status() || !listed.result().equals(before.result())) {
            askedSince = context.now();
            planFirstProbe();
        }
        return true;
    }

    /** Updates the roles from the current group membership. */
    void assign() {
        setRoles(context.membership().roles(listed.instance().key()));
    }

    void end() {
        setRoles(Roles.NONE);
    }

    private void setRoles(Roles next) {
        if (next.equals(roles)) {
            return;
        }
        if (target != null && next.isFirst() && !roles.isFirst()) {
            context.guard().add(target.endpoint().host());
        } else if (target != null && roles.isFirst() && !next.isFirst()) {
            context.guard().remove(target.endpoint().host());
        }
        roles = next;
        askedSince = context.now();
        if (!hasDuty()) {
            history = CheckHistory.NONE;
        }
        planFirstProbe();
    }

    private boolean hasDuty() {
        return roles.isFirst()
                || (roles.isSecond() && target != null && listed.silence().isPresent());
    }

    /**
     * Schedules the first probe after the roles or the listed state have changed. It runs at once if its result is
     * awaited: by a starting instance, or by the first checker, which needs the second checker to confirm a failure.
     */
    private void planFirstProbe() {
        long now = context.now();
        boolean isOpen = listed.status() == InstanceStatus.STARTING
                || (listed.status() == InstanceStatus.UP && listed.result().isPresent());
        probeBy(
                isOpen && (roles.isSecond() || history.repeats() == 0)
                        ? now
                        : nextTurn(now, Math.min(everyMillis(), SPREAD_MILLIS)));
    }

    private void probeBy(long time) {
        if (hasDuty()) {
            context.timers().runBy(time, this);
        } else {
            context.timers().cancel(this);
        }
    }

    /**
     * Returns the next probe time after {@code after}. Each check has its own phase in the interval, so that checks
     * that started together are spread out.
     */
    private long nextTurn(long after, long interval) {
        return after + interval - Math.floorMod(after - phase, interval);
    }

    private long everyMillis() {
        return target == null ? SPREAD_MILLIS : target.check().every().toMillis();
    }

    /** Begins a probe. */
    @Override
    public void run() {
        isDue = isBusy;
        if (isBusy || !mayWrite()) {
            return;
        }
        long begun = context.now();
        probeBy(nextTurn(begun, everyMillis()));
        ProbeTarget valid = target;
        if (valid == null) {
            listed.notRun(CheckProblem.INVALID, roles.self()).ifPresent(this::write);
        } else {
            isBusy = true;
            context.probes().submit(valid, listed.isDown(), outcome -> probed(valid, outcome, begun));
        }
    }

    /**
     * Whether this checker is responsible for the check and in contact with the registry. If not, discards the probe
     * history and, if responsible, tries again soon.
     */
    private boolean mayWrite() {
        boolean may = hasDuty() && context.membership().knows(view);
        if (!may) {
            history = CheckHistory.NONE;
            probeBy(context.now() + REPEAT_MILLIS);
        }
        return may;
    }

    private void probed(ProbeTarget probed, ProbeOutcome outcome, long begun) {
        becomeIdle();
        long now = context.now();
        if (outcome instanceof ProbeOutcome.Unknown unknown) {
            context.log()
                    .warn(
                            CheckerLog.Topic.PROBE,
                            "a probe of " + listed.instance().key() + " has no result: " + unknown.reason());
            probeBy(now + REPEAT_MILLIS);
        } else if (mayWrite()) {
            if (outcome instanceof ProbeOutcome.Failed failed) {
                logOnce(failed);
            }
            history = history.with(
                    outcome instanceof ProbeOutcome.Failed failed ? Optional.of(failed.problem()) : Optional.empty(),
                    now);
            if (history.failuresInARow() == 1 && !listed.isDown()) {
                // Retry after REPEAT_MILLIS, and cancel an earlier probe, so that one short fault does not count twice.
                context.timers().cancel(this);
                probeBy(begun + REPEAT_MILLIS);
            }
            decide(probed, now);
        }
    }

    private void logOnce(ProbeOutcome.Failed failed) {
        if (!failed.detail().isEmpty() && !failed.problem().equals(logged)) {
            logged = failed.problem();
            context.log()
                    .tell("a probe of " + listed.instance().key() + " has failed (" + failed.problem() + "): "
                            + failed.detail());
        }
    }

    private void decide(ProbeTarget probed, long now) {
        String host = probed.endpoint().host();
        if (history.problem()
                .map(problem -> !problem.isSilence() && !problem.isNotRun())
                .orElse(true)) {
            context.guard().answered(host, now);
        } else if (roles.isFirst() && history.failuresInARow() == 1 && listed.status() == InstanceStatus.UP) {
            context.guard().fellSilent(host, now);
        }
        if (history.failuresInARow() == 1) {
            failingSince = now;
        }
        long heldUntil = context.guard().holds(host, now) ? failingSince + PartitionGuard.HOLD_MILLIS : 0;
        long asked = Math.max(askedSince, context.membership().since());
        ProbeDecision decision =
                new CheckEvaluation(probed.check(), listed, roles, history, asked, heldUntil, now).decide();
        probeBy(decision.probeBy());
        decision.change().ifPresent(this::write);
    }

    private void write(Change change) {
        if (!listed.hasRoomForResult()) {
            context.log()
                    .warn(
                            CheckerLog.Topic.METADATA,
                            "the metadata of " + change.key()
                                    + " has no room for a result (expected: one free entry and " + CheckResult.MAX_BYTES
                                    + " bytes); its status has no reason and no confirmation");
        }
        isBusy = true;
        context.writer().write(change, end -> {
            becomeIdle();
            if (end == ResultWriter.End.RETRY) {
                probeBy(context.now() + REPEAT_MILLIS);
            }
        });
    }

    private void becomeIdle() {
        isBusy = false;
        if (isDue) {
            probeBy(context.now());
        }
    }
}
