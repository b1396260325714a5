// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@code hosts.sh status} adds to the status of the nodes: a line for each host for services. Stateless. */
final class StatusPlanner {
    private StatusPlanner() {}

    /** Ends with {@link PlanBuilder#INCOMPLETE} if a host has no keeper that can reach the registry, or programs that others can change. */
    static void report(PlannerInput input, PlanBuilder plan) {
        Request request = input.request();
        Survey survey = Survey.of(input);
        List<String> failing = new ArrayList<>();
        Map<String, Facts> answers = ServiceHosts.ask(input, survey, plan);
        answers.forEach((destination, facts) -> {
            Optional<Host> host = Host.of(destination, facts);
            Optional<Duration> left = host.flatMap(StatusPlanner::validity);
            if (host.filter(each -> each.isSeparate() && each.hasKeeper()).isEmpty()
                    || left.filter(Duration::isNegative).isPresent()) {
                failing.add(destination);
            }
            String state = host.map(StatusPlanner::describe).orElse("no answer")
                    + left.map(time -> time.isNegative()
                                    ? ", its certificate has expired"
                                    : ", its certificate expires in " + time.toDays() + " days")
                            .orElse("");
            plan.print("services on " + destination + ": " + state);
            if (host.isEmpty()) {
                plan.say(destination + " " + Survey.failure(destination, facts));
            }
        });
        List<Host> shared =
                survey.installed().stream().filter(host -> !host.isSeparate()).toList();
        if (!shared.isEmpty()) {
            plan.say(PlanBuilder.names(shared) + ": no separate users yet; run: " + request.setup());
        }
        if (survey.absent().isEmpty() && RestoreRules.hasLostAllData(survey.hosts())) {
            plan.say(RestoreRules.advice(request));
        }
        boolean hasForeignPrograms = reportForeignPrograms(request, survey, answers, plan);
        if (!failing.isEmpty()) {
            throw plan.fail(
                    PlanBuilder.INCOMPLETE,
                    String.join(" ", failing) + ": not in order. \"hosts.sh"
                            + " setup\" installs and starts a keeper, \"hosts.sh renew\" replaces its certificate, and \"hosts.sh remove\" takes a host out");
        }
        if (answers.isEmpty()) {
            plan.print("no hosts for services");
        }
        if (hasForeignPrograms) {
            throw plan.fail(PlanBuilder.INCOMPLETE, "the keeper runs such programs as root");
        }
    }

    /** Names each host whose installation a user besides root can change, and returns whether there is one. */
    private static boolean reportForeignPrograms(
            Request request, Survey survey, Map<String, Facts> services, PlanBuilder plan) {
        List<Host> exposed = Stream.concat(
                        survey.hosts().stream(),
                        services.entrySet().stream().flatMap(each -> Host.of(each.getKey(), each.getValue()).stream()))
                .filter(host -> host.facts().has("foreign-program"))
                .toList();
        exposed.forEach(host ->
                plan.say(host + ": another user can change " + host.facts().text("foreign-program")
                        + " (expected: only root); for a fresh copy, run: hosts.sh restart "
                        + String.join(" ", request.hosts())));
        return !exposed.isEmpty();
    }

    private static String describe(Host host) {
        if (!host.isSeparate()) {
            return host.hasKeeper() ? "the keeper runs, but is not converted yet" : "not installed";
        }
        return (host.hasKeeper() ? "the keeper runs, " : "no keeper runs, ")
                + host.facts().text("uses");
    }

    private static Optional<Duration> validity(Host host) {
        return host.facts()
                .find("keeper-certificate")
                .flatMap(TlsDirectorySnapshot::decode)
                .map(certificate ->
                        Duration.ofSeconds(certificate.getNotAfter().toInstant().getEpochSecond() - host.clock()));
    }
}
