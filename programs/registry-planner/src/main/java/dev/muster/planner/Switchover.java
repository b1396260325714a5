// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.Question;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Activates one release, host by host. At the first failure, all hosts that the command has changed return to their former release and secrets,
 * including those changed by an interrupted run of it. For one plan.
 */
final class Switchover {
    private final Request request;
    private final List<ServiceState> hosts;
    private final String target;
    private final PlanBuilder plan;

    Switchover(Request request, List<ServiceState> hosts, String target, PlanBuilder plan) {
        this.request = request;
        this.hosts = hosts;
        this.target = target;
        this.plan = plan;
    }

    /** Switches these hosts in turn. Returns the host that has failed, if any. */
    Optional<ServiceState> run(List<ServiceState> due) {
        // An interrupted run may have ended between the change of a host and its verification.
        for (ServiceState host : hosts) {
            if (!due.contains(host) && wasChangedBefore(host) && !passes(host)) {
                takeBack(host, List.of());
                return Optional.of(host);
            }
        }
        for (ServiceState host : due) {
            if (!switches(host, (due.indexOf(host) + 1) + " of " + due.size()) || !passes(host)) {
                takeBack(host, due.subList(0, due.indexOf(host) + 1));
                return Optional.of(host);
            }
        }
        return Optional.empty();
    }

    private boolean switches(ServiceState host, String position) {
        String former = host.former(target);
        String secrets = hasNewSecrets(host) ? " with new secrets" : "";
        if (request.dryRun()) {
            plan.print("change " + host.host() + " from release " + former + " to " + target + secrets);
            return true;
        }
        plan.say(host.host() + " gets release " + target + secrets + " (" + position + ")");
        Question change = request.command() == Command.DEPLOY
                ? new Question.AskDeploy(target, former)
                : new Question.AskRollback(target, former);
        return ServiceState.isComplete(plan.askOne(AnswerTopic.SWITCH, host.host(), change));
    }

    private boolean hasNewSecrets(ServiceState host) {
        return !request.serviceOptions().secrets().orElse(host.secrets()).equals(host.secrets());
    }

    private boolean passes(ServiceState host) {
        if (!request.serviceOptions().verifies()) {
            return true;
        }
        if (request.dryRun()) {
            plan.print("run the command of --verify for " + host.host());
            return true;
        }
        return ServiceState.isComplete(plan.askOne(AnswerTopic.VERIFY, host.host(), new Question.AskVerify(target)));
    }

    /**
     * Rolls back the changed hosts, and continues if one fails. The failed host comes first, because its manifest and perhaps some of its
     * copies have changed.
     */
    private void takeBack(ServiceState failed, List<ServiceState> touched) {
        List<ServiceState> changed = new ArrayList<>(hosts);
        changed.removeIf(host -> !touched.contains(host) && !wasChangedBefore(host));
        Collections.reverse(changed);
        changed.remove(failed);
        changed.add(0, failed);
        for (ServiceState host : changed) {
            String former = host.former(target);
            if (!former.equals(target) || request.serviceOptions().secrets().isPresent()) {
                plan.say(
                        former.equals(ServiceState.NONE)
                                ? "trying to remove the unit from " + host.host() + ", which had no release"
                                : "trying to return " + host.host() + " to release " + former
                                        + (request.serviceOptions().secrets().isPresent()
                                                ? " with its former secrets"
                                                : ""));
                var _ = plan.askOne(AnswerTopic.RETURN, host.host(), new Question.AskReturn(former));
            }
        }
    }

    private boolean wasChangedBefore(ServiceState host) {
        return host.pending().filter(note -> note.target().equals(target)).isPresent();
    }
}
