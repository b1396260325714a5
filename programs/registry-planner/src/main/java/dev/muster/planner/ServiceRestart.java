// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.Message.Effect;
import dev.muster.planner.step.Question;
import java.util.List;

/** Plans {@code muster restart}: replaces the processes of a service host by host, and stops at the first failure. For one plan. */
record ServiceRestart(Request request, PlanBuilder plan) {
    void run(List<ServiceState> hosts) {
        String name = request.service().name();
        hosts.forEach(this::validate);
        plan.stopAtProblems();
        List<ServiceState> due =
                hosts.stream().filter(host -> !host.isStopped()).toList();
        for (int done = 0; done < due.size(); done++) {
            if (!restarts(due.get(done), (done + 1) + " of " + due.size())) {
                report(hosts, due.subList(0, done), due.subList(done, done + 1));
                List<Host> rest = ServiceState.hostsOf(due.subList(done + 1, due.size()));
                throw plan.fail(
                        ReleasePlanner.FAILED,
                        "the restart of " + name + " has not succeeded on "
                                + due.get(done).host()
                                + (rest.isEmpty() ? "" : "; not restarted: " + PlanBuilder.names(rest)));
            }
        }
        report(hosts, due, List.of());
        hosts.stream()
                .filter(ServiceState::isStopped)
                .forEach(host -> plan.say(
                        name + " stays stopped on " + host.host() + " until \"muster keeper start " + name + "\""));
        if (!due.isEmpty()) {
            plan.done(name + " has restarted on " + PlanBuilder.names(ServiceState.hostsOf(due)));
        }
    }

    /**
     * Reports a problem if the host lacks the service, or has an unfinished deployment or rollback. A new process
     * starts from the manifest file, so that file has to name the release that is running.
     */
    private void validate(ServiceState host) {
        String name = request.service().name();
        if (host.has(ServiceState.NONE)) {
            plan.problem(name + " is no service of " + host.host() + " (expected: a host of \"muster deploy\")");
        } else if (host.pending().isPresent() || !host.has(host.facts().text("manifest"))) {
            plan.problem(host.host() + " has an unfinished deployment or rollback of " + name
                    + " (expected: none); first repeat that command, or deploy the release that should run");
        }
    }

    private boolean restarts(ServiceState host, String position) {
        String name = request.service().name();
        if (request.dryRun()) {
            plan.print("restart " + name + " on " + host.host());
            return true;
        }
        plan.say(host.host() + " restarts " + name + " (" + position + ")");
        return ServiceState.isComplete(plan.askOne(AnswerTopic.SWITCH, host.host(), new Question.AskRestart()));
    }

    private void report(List<ServiceState> hosts, List<ServiceState> restarted, List<ServiceState> unknown) {
        hosts.forEach(host -> plan.add(host.outcome(
                restarted.contains(host)
                        ? Effect.CHANGED
                        : unknown.contains(host) ? Effect.UNKNOWN : Effect.UNCHANGED)));
    }
}
