// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static dev.muster.planner.ServiceState.hostsOf;

import dev.muster.planner.step.Declaration;
import dev.muster.planner.step.Message;
import dev.muster.planner.step.Message.Effect;
import dev.muster.planner.step.Question;
import dev.muster.planner.step.ReleaseStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Plans {@code deploy} and {@code rollback}. Both check all hosts before they change the unit of one. For one plan. */
final class ReleasePlanner {
    /** The exit code of a command that has failed, and has taken its changes back. */
    static final int FAILED = 1;

    /** The disk space that a deployment leaves free for the services and the keeper. */
    private static final long RESERVE_KIBIBYTES = 64 * 1024;

    private final PlannerInput input;
    private final Request request;
    private final Service service;
    private final ServiceSecrets secrets;
    private final PlanBuilder plan;

    ReleasePlanner(PlannerInput input, PlanBuilder plan) {
        this.input = input;
        this.request = input.request();
        this.service = request.service();
        this.secrets = new ServiceSecrets(request, input.folder());
        this.plan = plan;
    }

    void run(List<ServiceState> hosts) {
        if (request.command() == Command.DEPLOY) {
            deploy(hosts);
        } else {
            rollBack(hosts);
        }
    }

    private void deploy(List<ServiceState> hosts) {
        String release = service.release();
        List<ServiceState> needy =
                hosts.stream().filter(host -> !host.facts().has("intact")).toList();
        List<ServiceState> due = hosts.stream()
                .filter(host -> needy.contains(host) || !host.serves(release) || !secrets.areOn(host))
                .toList();
        ServiceCredentials credentials = new ServiceCredentials(service, input.folder(), hosts);
        credentials.validate(plan);
        secrets.validate(hosts, plan);
        if (request.serviceOptions().verifies()) {
            due.stream()
                    .filter(ServiceState::isStopped)
                    .forEach(
                            host -> plan.problem(
                                    service.name() + " is stopped on " + host.host()
                                            + ", so --verify cannot check it there (expected: a unit that may run); start it, or leave that host out"));
        }
        needy.forEach(this::requireSpace);
        plan.stopAtProblems();

        credentials.admit(plan);
        plan.on(hostsOf(hosts), new ReleaseStep.PrepareService(service.user()));
        credentials.install(plan);
        plan.add(new Declaration.Manifest(service.installedManifest()));
        if (!needy.isEmpty()) {
            plan.done("copying release " + release + " to " + PlanBuilder.names(hostsOf(needy)));
        }
        plan.on(hostsOf(needy), new ReleaseStep.CopyRelease(release, service.checksum()));
        plan.on(hostsOf(due), new ReleaseStep.CheckManifest());
        change(hosts, due, release);
    }

    private void requireSpace(ServiceState host) {
        String free = host.facts().text("free");
        long needed = service.kibibytes() + RESERVE_KIBIBYTES;
        if (!free.matches("\\d{1,18}") || Long.parseLong(free) < needed) {
            plan.problem(host.host() + ": " + free + " KiB are free for /opt/muster-releases (expected: at least "
                    + needed + " KiB); make room there");
        }
    }

    private void rollBack(List<ServiceState> hosts) {
        if (hosts.stream().allMatch(host -> host.history().isEmpty())) {
            throw plan.refuse(service.name() + " is no service of " + PlanBuilder.names(hostsOf(hosts))
                    + " (expected: the name of a deployed manifest, without .yaml)");
        }
        String target = service.target()
                .or(() -> RollbackTarget.choose(hosts))
                .orElseThrow(() -> plan.refuse(service.name() + " has no earlier release that has served on all these"
                        + " hosts, and has neither failed nor been withdrawn on one: "
                        + hosts.stream().map(ReleasePlanner::describeEarlier).collect(Collectors.joining("; "))
                        + ". Leave out a host that lacks the release, or deploy the former files"));
        List<ServiceState> due = hosts.stream()
                .filter(host -> !host.serves(target) || host.hasStagedSecrets())
                .toList();
        if (!due.isEmpty()) {
            List<String> destinations =
                    due.stream().map(host -> host.host().destination()).toList();
            Map<String, Facts> checks = plan.ask(AnswerTopic.CHECK, destinations, new Question.AskCheck(target));
            hostsOf(due).stream()
                    .filter(host -> !ServiceState.isComplete(checks.getOrDefault(host.destination(), Facts.NONE)))
                    .forEach(host -> plan.problem(host + ": " + reason(host, checks)));
            plan.stopAtProblems();
        }
        change(hosts, due, target);
    }

    /**
     * Switches the hosts to the target release, and then queries them for the outcome. Each host keeps its record of
     * the unfinished command until all hosts have the intended release.
     */
    private void change(List<ServiceState> before, List<ServiceState> due, String target) {
        Optional<ServiceState> failed = new Switchover(request, before, target, plan).run(due);
        if (request.dryRun()) {
            before.forEach(host -> plan.add(new Message.Outcome(
                    host.host().destination(), due.contains(host) ? Effect.CHANGED : Effect.UNCHANGED, target)));
            plan.print(
                    due.isEmpty()
                            ? "all hosts have release " + target + " already"
                            : "keep " + Retention.KEPT + " releases on each host, and delete the others");
            return;
        }
        Map<String, Facts> answers = ask(AnswerTopic.RESULT, new Question.AskResult());
        List<ServiceState> after = ServiceState.ofAnswers(hostsOf(before), answers);
        List<String> found = new ArrayList<>();
        boolean isAstray = after.size() < before.size();
        for (ServiceState host : before) {
            Optional<ServiceState> now = after.stream()
                    .filter(state -> state.host().equals(host.host()))
                    .findFirst();
            if (now.isEmpty()) {
                found.add(host.host() + " does not answer: " + reason(host.host(), answers));
                plan.add(new Message.Outcome(host.host().destination(), Effect.UNKNOWN, ""));
            } else {
                boolean hasChanged = !now.get().inForce().equals(host.inForce())
                        || !now.get().secrets().equals(host.secrets())
                        || (failed.isEmpty() && due.contains(host));
                plan.add(now.get().outcome(hasChanged ? Effect.CHANGED : Effect.UNCHANGED));
                isAstray |= failed.isPresent()
                        ? !hasReturned(host, now.get(), target)
                        : !now.get().has(target) || !secrets.areOn(now.get());
                found.add(now.get().describe());
            }
        }
        String outcome = "release " + target + " of " + service.name()
                + failed.map(ServiceState::host)
                        .map(host -> (hostsOf(after).contains(host) ? " has failed on " : " has an unknown outcome on ")
                                + host)
                        .orElse(" is not confirmed");
        if (isAstray) {
            throw plan.fail(
                    PlanBuilder.INCOMPLETE,
                    outcome + ": " + String.join("; ", found)
                            + ". When the cause is removed, run this command again"
                            + (request.command() == Command.DEPLOY
                                            && before.stream()
                                                    .anyMatch(host ->
                                                            !host.former(target).equals(target))
                                    ? ", or take it back with \"muster rollback\""
                                    : ""));
        }
        for (ServiceState host : before) {
            ServiceState now = after.get(before.indexOf(host));
            List<Retention.Shared> shared = failed.isPresent()
                    ? host.shared()
                    : Retention.shared(
                            host,
                            target,
                            hostsOf(after).stream().map(Host::name).toList(),
                            input.folder().hostsOf(service.name()));
            plan.on(
                    List.of(host.host()),
                    new ReleaseStep.FinishRelease(
                            Retention.surplus(now, after, shared),
                            shared.stream().map(Object::toString).toList()));
        }
        if (failed.isPresent()) {
            throw plan.fail(
                    FAILED,
                    outcome + "; " + describe(after)
                            + (before.stream().allMatch(secrets::areOn) ? "" : ". The new secrets are taken back"));
        }
        secrets.finish(after, plan);
        after.stream()
                .filter(ServiceState::isStopped)
                .forEach(host -> plan.say(service.name() + " stays stopped on " + host.host() + " until \"muster keeper"
                        + " start " + service.name() + "\""));
        List<String> others = new ArrayList<>(input.folder().hostsOf(service.name()));
        hostsOf(after).forEach(host -> others.remove(host.name()));
        if (!others.isEmpty()) {
            plan.say(service.name() + " was also deployed to " + String.join(" ", others)
                    + ", where nothing has changed");
        }
        plan.done(service.name() + " has release " + target + " on " + PlanBuilder.names(hostsOf(after))
                + (due.isEmpty() ? " already" : ""));
    }

    /**
     * Returns whether the host is back at its former release after a failure. True for a host that was not asked to return, because it is
     * unchanged.
     */
    private boolean hasReturned(ServiceState before, ServiceState after, String target) {
        Facts answer = input.about(AnswerTopic.RETURN).get(before.host().destination());
        return answer == null || (ServiceState.isComplete(answer) && after.has(before.former(target)));
    }

    private Map<String, Facts> ask(AnswerTopic topic, Question question) {
        return plan.ask(topic, request.hosts(), question);
    }

    private static String reason(Host host, Map<String, Facts> answers) {
        return Survey.reason(host.destination(), answers.getOrDefault(host.destination(), Facts.NONE));
    }

    private static String describeEarlier(ServiceState host) {
        return host.describe() + ", and "
                + (host.earlier().isEmpty() ? "no earlier one" : "earlier " + String.join(" ", host.earlier()));
    }

    private static String describe(List<ServiceState> hosts) {
        return hosts.stream().map(ServiceState::describe).collect(Collectors.joining(", "));
    }
}
