// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.config.system.UnitNames;
import dev.muster.planner.step.Declaration;
import dev.muster.planner.step.Question;
import dev.muster.planner.step.ReleaseStep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The beginning of each command that changes one service: takes its lock, and then reads its state. Needs no host of a node. For one plan. */
final class ServiceSurvey {
    private final PlannerInput input;
    private final Request request;
    private final Service service;
    private final PlanBuilder plan;

    ServiceSurvey(PlannerInput input, PlanBuilder plan) {
        this.input = input;
        this.request = input.request();
        this.service = request.service();
        this.plan = plan;
    }

    /** Returns the state on all hosts of the command, or refuses it. */
    List<ServiceState> lockAndAsk() {
        service.validate(plan);
        List<Host> keepers = keepers();
        plan.stopAtProblems();
        plan.add(new Declaration.Service(service.name(), service.user()));
        plan.on(keepers.subList(0, 1), new ReleaseStep.Lock(UnitNames.deploymentLock(service.name())));
        Map<String, Facts> answers = plan.ask(
                AnswerTopic.RELEASES,
                request.hosts(),
                request.command() == Command.DEPLOY
                        ? new Question.AskReleases(service.release(), service.checksum())
                        : new Question.AskReleases("", ""));
        List<ServiceState> hosts = ServiceState.ofAnswers(keepers, answers);
        keepers.stream()
                .filter(host -> !ServiceState.hostsOf(hosts).contains(host))
                .forEach(host -> plan.problem(host + ": its releases are unknown: "
                        + Survey.reason(host.destination(), answers.getOrDefault(host.destination(), Facts.NONE))));
        hosts.forEach(this::refuseForeignParts);
        plan.stopAtProblems();
        return hosts;
    }

    /**
     * Returns the hosts with a usable keeper, and reports a problem for each other one. All have to answer, because a skipped host would
     * keep another release.
     */
    private List<Host> keepers() {
        List<Host> hosts = new ArrayList<>();
        for (String destination : request.hosts()) {
            Facts facts = input.about(AnswerTopic.SURVEY).getOrDefault(destination, Facts.NONE);
            Host host = new Host(destination, facts);
            if (!ServiceState.isComplete(facts)) {
                plan.problem(host + " " + Survey.failure(destination, facts) + "; to go on without it, add --skip "
                        + host.name());
            } else if (!host.isSeparate()) {
                plan.problem(host + " has no keeper with separate users (expected: a host of \"hosts.sh setup\" or"
                        + " \"hosts.sh add --services\")");
            } else if (!host.hasKeeper()) {
                plan.problem(host + ": its keeper does not run; \"hosts.sh up\" starts it");
            } else if (!hosts.isEmpty() && !sharesAuthority(hosts.get(0), host)) {
                plan.problem(host + " trusts another CA than " + hosts.get(0) + " (expected: hosts of one cluster)");
            } else {
                hosts.add(host);
            }
        }
        return hosts;
    }

    private static boolean sharesAuthority(Host one, Host other) {
        return one.authorities().equals(other.authorities())
                || !Collections.disjoint(one.authorities(), other.authorities());
    }

    private void refuseForeignParts(ServiceState host) {
        if (host.facts().text("account").equals("foreign")) {
            plan.problem(host.host() + " has a user or group " + service.user() + " that hosts.sh has not created for "
                    + service.name() + " (expected: none); give the manifest another name");
        }
        if (host.facts().text("manifest").equals("foreign")
                || !host.inForce().stream().allMatch(Service.RELEASE.asMatchPredicate())) {
            plan.problem(host.host() + " has a unit " + service.name()
                    + " that \"muster deploy\" has not installed (expected: none); give the manifest another name, or delete"
                    + " /etc/muster/keeper/" + service.name() + ".yaml there and run \"muster keeper apply --prune\"");
        }
    }
}
