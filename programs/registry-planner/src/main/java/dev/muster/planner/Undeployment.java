// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.host.layout.HostFile;
import dev.muster.planner.step.Declaration;
import dev.muster.planner.step.Message;
import dev.muster.planner.step.Message.Effect;
import dev.muster.planner.step.Question;
import dev.muster.planner.step.ReleaseStep;
import java.util.List;
import java.util.stream.Stream;

/**
 * Plans {@code muster undeploy}: removes a service host by host, and ends its access after its last host. The service's
 * marker files in the TLS directory are deleted last, so that an interrupted command can be repeated. For one plan.
 */
final class Undeployment {
    private final Request request;
    private final TlsDirectorySnapshot folder;
    private final String name;
    private final PlanBuilder plan;

    Undeployment(PlannerInput input, PlanBuilder plan) {
        this.request = input.request();
        this.folder = input.folder();
        this.name = request.service().name();
        this.plan = plan;
    }

    void run(List<ServiceState> states) {
        List<Host> hosts = ServiceState.hostsOf(states);
        List<ServiceState> due = states.stream().filter(this::hasAnyPart).toList();
        validate(hosts, due);
        ServiceOptions options = request.serviceOptions();
        if (!options.keepsData() && !options.isConfirmed()) {
            plan.on(
                    ServiceState.hostsOf(
                            due.stream().filter(ServiceState::hasData).toList()),
                    new ReleaseStep.ConfirmDeletion(home()));
        }
        for (int done = 0; done < due.size(); done++) {
            if (!removes(due.get(done))) {
                report(states, due.subList(0, done), due.subList(done, done + 1));
                throw plan.fail(
                        PlanBuilder.INCOMPLETE,
                        name + " is not completely removed from "
                                + due.get(done).host() + "; when the cause is removed, run this command again");
            }
        }
        List<String> others = folder.hostsOf(name).stream()
                .filter(other -> hosts.stream().noneMatch(host -> host.name().equals(other)))
                .toList();
        Facts dismissal = others.isEmpty() && folder.isOfService(name) ? dismiss(hosts) : Facts.NONE;
        report(states, due, List.of());
        if (dismissal.has("error")) {
            throw plan.fail(
                    PlanBuilder.INCOMPLETE,
                    name + " is removed, but still has access to the registry: "
                            + String.join(" ", dismissal.all("error")).strip()
                            + "; when the cause is removed, run this command again");
        }
        deleteFiles(hosts, dismissal.has("complete"));
        if (!others.isEmpty() || dismissal.has("runs")) {
            plan.say(name + " keeps its access, because it is also on "
                    + (others.isEmpty() ? dismissal.text("runs") : String.join(" ", others)));
        }
        if (options.keepsData()) {
            plan.done("the data stays in " + home());
        }
        plan.done(name + " is removed from " + PlanBuilder.names(hosts)
                + (dismissal.has("complete") ? ", and its access has ended" : ""));
    }

    private boolean hasAnyPart(ServiceState host) {
        return !host.has(ServiceState.NONE)
                || host.facts().has("installed")
                || (host.facts().has("home") && !request.serviceOptions().keepsData());
    }

    private void validate(List<Host> hosts, List<ServiceState> due) {
        if (due.isEmpty() && !folder.isOfService(name)) {
            plan.problem(name + " is no service of " + PlanBuilder.names(hosts)
                    + " (expected: the name of a deployed manifest)");
        } else if (!hosts.get(0).authorities().isEmpty()
                && (!folder.isKnownTo(hosts.get(0)) || folder.credential().isEmpty())) {
            plan.problem(folder.path()
                    + " does not have the CA of these hosts and the certificate of an operator (expected: the"
                    + " directory that hosts.sh has created for this cluster, to end the access of " + name
                    + "); name it with --tls");
        }
        plan.stopAtProblems();
    }

    private boolean removes(ServiceState host) {
        boolean deletesHome = !request.serviceOptions().keepsData();
        if (request.dryRun()) {
            plan.print("drain and stop " + name + " on " + host.host()
                    + ", and delete its releases, secrets, heap dumps and certificate"
                    + (deletesHome ? ", and " + home() : ""));
            return true;
        }
        plan.say("removing " + name + " from " + host.host());
        // The question names only the hosts that had data, so its answer counts for no other host.
        boolean hasConsent = request.serviceOptions().isConfirmed() || host.hasData();
        return ServiceState.isComplete(
                plan.askOne(AnswerTopic.SWITCH, host.host(), new Question.AskRemove(deletesHome, hasConsent)));
    }

    private Facts dismiss(List<Host> hosts) {
        if (request.dryRun()) {
            plan.print("end the access of " + name + ", unless the registry knows it on another host");
            return new Facts(List.of("complete"));
        }
        plan.add(new Declaration.Credential(folder.credential().orElseThrow()));
        List<String> keepers =
                hosts.stream().map(host -> host.facts().text("keeper-name")).toList();
        return plan.askOne(
                AnswerTopic.DISMISSAL,
                hosts.get(0),
                new Question.AskDismiss(hosts.get(0).facts().text("endpoints"), keepers));
    }

    private void deleteFiles(List<Host> hosts, boolean hasLostAccess) {
        List<String> files = Stream.concat(
                        hosts.stream().map(host -> name + "@" + host.name() + ".deployed"),
                        hasLostAccess
                                ? Stream.of(
                                        name + "-key.pem",
                                        name + ".pem",
                                        TlsDirectorySnapshot.secretsNote(name),
                                        name + ".service")
                                : Stream.empty())
                .filter(folder.files()::contains)
                .toList();
        if (!files.isEmpty()) {
            plan.add(new ReleaseStep.DeleteLocalFiles(files));
        }
    }

    private void report(List<ServiceState> hosts, List<ServiceState> removed, List<ServiceState> unknown) {
        hosts.forEach(host -> plan.add(
                removed.contains(host) || unknown.contains(host)
                        ? new Message.Outcome(
                                host.host().destination(), removed.contains(host) ? Effect.CHANGED : Effect.UNKNOWN, "")
                        : host.outcome(Effect.UNCHANGED)));
    }

    private String home() {
        return HostFile.HOMES.path() + "/" + name;
    }
}
