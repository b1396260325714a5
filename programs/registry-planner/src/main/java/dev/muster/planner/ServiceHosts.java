// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.Question;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts that have a keeper and no node. Any of them may be compromised, so a problem that an already known host
 * reports only causes that host to be skipped, and cannot block the command. Immutable.
 *
 * @param hosts those that the command works on
 * @param leftOut the others, each with the reason
 */
record ServiceHosts(List<Host> hosts, Map<String, String> leftOut) {
    static final ServiceHosts NONE = new ServiceHosts(List.of(), Map.of());

    /** Returns the inventory entries of the active hosts that run only services. */
    static List<Inventory.Entry> remembered(Inventory inventory, Survey survey) {
        Set<String> nodes = survey.installed().stream()
                .flatMap(host -> host.peers().nodes().stream())
                .collect(Collectors.toSet());
        return inventory.active().stream()
                .filter(entry -> entry.has(Inventory.SERVICES) && nodes.stream().noneMatch(entry::hasNode))
                .toList();
    }

    /**
     * Whether a host that leaves is one for services. An interrupted run may have removed it already. If at least half of
     * the nodes list it in {@code peers}, it has a node, whatever it has reported for the inventory.
     */
    static boolean includes(String lost, Inventory inventory, Survey survey) {
        long listings = survey.installed().stream()
                .filter(host -> host.peers().on(lost).isPresent())
                .count();
        if (remembered(inventory, survey).stream().anyMatch(entry -> entry.isOn(lost))) {
            return 2 * listings < survey.installed().size();
        }
        return listings == 0
                && inventory.entries().stream()
                        .filter(entry -> entry.isOn(lost))
                        .reduce((older, newer) -> newer)
                        .filter(entry -> entry.has(Inventory.REMOVED) && !entry.hasHadNode())
                        .isPresent();
    }

    /**
     * Surveys the hosts for services that the command names or the inventory lists, and returns their answers by ssh
     * destination. Does not connect to a host that is listed without {@linkplain InventoryCopies confirmation}: its
     * answer is an error.
     */
    static Map<String, Facts> ask(PlannerInput input, Survey survey, PlanBuilder plan) {
        Request request = input.request();
        InventoryCopies copies = new InventoryCopies(input, survey);
        List<String> destinations = Stream.concat(
                        unnamed(copies.confirmed(), request, survey), request.services().stream())
                .toList();
        Map<String, Facts> answers = new LinkedHashMap<>();
        if (!destinations.isEmpty()) {
            Map<String, Facts> all = plan.ask(AnswerTopic.SERVICES, destinations, new Question.AskServices());
            destinations.forEach(host -> answers.put(host, all.getOrDefault(host, Facts.NONE)));
        }
        Facts unconfirmed = new Facts(List.of(
                Survey.UNASKED,
                "error only one host of a node lists it, and no certificate in "
                        + input.folder().path() + " confirms"
                        + " it (expected: a host that you have added); if it is one, name that directory with --tls, or"
                        + " name it with --services in \"hosts.sh setup\""));
        unnamed(copies.all(), request, survey).forEach(host -> answers.putIfAbsent(host, unconfirmed));
        return answers;
    }

    /** Returns the destinations of the hosts for services that an inventory lists and the command line does not name. */
    private static Stream<String> unnamed(Inventory inventory, Request request, Survey survey) {
        return remembered(inventory, survey).stream()
                .filter(entry -> request.namedHosts().stream().noneMatch(entry::isOn))
                .map(Inventory.Entry::destination);
    }

    /** Splits the surveyed hosts into usable and skipped ones. A problem on a new host refuses the command. */
    static ServiceHosts of(
            PlannerInput input, Map<String, Facts> answers, Inventory inventory, Survey survey, PlanBuilder plan) {
        List<Host> hosts = new ArrayList<>();
        Map<String, String> leftOut = new LinkedHashMap<>();
        answers.forEach((destination, facts) -> {
            Optional<Host> host = Host.of(destination, facts);
            List<String> problems = host.map(each -> problems(each, input, inventory, survey))
                    .orElseGet(() -> List.of("it " + Survey.failure(destination, facts)));
            if (problems.isEmpty()) {
                hosts.add(host.orElseThrow());
            } else if (input.request().services().contains(destination)
                    && inventory.find(entry -> entry.isOn(destination)).isEmpty()) {
                problems.forEach(problem -> plan.problem(destination + ": " + problem));
            } else {
                leftOut.put(destination, String.join("; ", problems));
                plan.say(destination + " is left out: " + leftOut.get(destination));
            }
        });
        return new ServiceHosts(hosts, leftOut);
    }

    private static List<String> problems(Host host, PlannerInput input, Inventory inventory, Survey survey) {
        Request request = input.request();
        TlsDirectorySnapshot folder = input.folder();
        List<String> problems = new ArrayList<>(Survey.problemsOf(host, request));
        if (host.hasNode()) {
            problems.add("it has the node " + host.node()
                    + " (expected: a host without a node); if that node was removed, move"
                    + " /etc/muster/muster.yaml away there");
        }
        if (!host.authorities().isEmpty()
                && !folder.isKnownTo(host)
                && !(folder.trusted().isEmpty() && request.command().renews())) {
            problems.add("/etc/muster/tls has certificates of another CA than that in " + folder.path()
                    + " (expected: a host of this cluster, or none); move that directory away there");
        }
        if (!host.isSeparate()
                && request.command() != Command.SETUP
                && !request.services().contains(host.destination())) {
            problems.add("it is not installed (expected: a keeper with separate users); run: " + request.setup());
        }
        // Requires the operator's confirmation: the inventory comes from the hosts of nodes, and one of them must not
        // be able to get an arbitrary machine installed.
        if (!host.isSeparate()
                && request.command() == Command.SETUP
                && !request.services().contains(host.destination())
                && !folder.trusted().isEmpty()
                && inventory
                        .find(entry -> entry.isOn(host.destination()) && entry.isConfirmedBy(folder))
                        .isEmpty()) {
            problems.add(
                    "it is not installed, and " + folder.path() + " has no certificate for it (expected: a host that"
                            + " you have added); if it is one, name it with --services");
        }
        survey.hosts().stream()
                .filter(node -> node.address().equals(host.address())
                        && node.facts().text("addresses").equals(host.facts().text("addresses")))
                .forEach(node -> problems.add("it has the address of " + node + " (expected: different hosts)"));
        return problems;
    }
}
