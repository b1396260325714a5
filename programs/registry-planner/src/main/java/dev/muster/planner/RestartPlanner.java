// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.config.system.RollingUpgrade;
import dev.muster.planner.step.Change;
import dev.muster.planner.step.KeeperStep;
import dev.muster.planner.step.NodeStep;
import dev.muster.planner.step.Question;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides in which order nodes restart. A node that may serve is stopped only after another host has confirmed that the
 * others are a majority, unless the operator accepts an outage. For one plan.
 *
 * <p>A cluster of two nodes is restarted only with {@code --at-once}. Such a cluster is often what is left after a
 * removal, so its operator expects no outage, and a mere warning would appear only after the outage has begun. A single
 * node needs no such option, because nobody expects it to serve during its restart.
 */
final class RestartPlanner {
    private final PlannerInput input;
    private final Request request;
    private final Cluster cluster;
    private final PlanBuilder plan;

    RestartPlanner(PlannerInput input, Cluster cluster, PlanBuilder plan) {
        this.input = input;
        this.request = input.request();
        this.cluster = cluster;
        this.plan = plan;
    }

    /**
     * Reports a problem if a required rolling restart would lose the majority. {@code converts} says whether nodes restart for a change of
     * their user.
     */
    void validate(boolean converts) {
        boolean inTurn = converts
                || request.command() == Command.DROP_OLD
                || (request.command() == Command.RESTART
                        && cluster.seats().stream().anyMatch(RestartPlanner::isActive));
        if (inTurn && !request.atOnce()) {
            obstacle().ifPresent(plan::problem);
        }
    }

    /**
     * Refuses the command if it would run nodes of this release beside nodes that are too old. A running node that does not answer is
     * judged by the release on its host. {@code converts} is as for {@link #validate}.
     */
    void requireCompatibleNodes(boolean converts) {
        boolean restartsInTurn =
                (converts || request.command() == Command.RESTART) && !request.atOnce() && cluster.size() > 1;
        List<Host> running = cluster.hosts(seat -> seat.host().state() != Host.State.NONE
                && !request.adds(seat.host().destination()));
        boolean adds = request.command() == Command.ADD || request.command() == Command.REPLACE;
        if (running.isEmpty() || !(restartsInTurn || adds)) {
            return;
        }
        List<String> asked = running.stream().map(Host::destination).toList();
        Collection<Facts> answers = plan.ask(AnswerTopic.VERSIONS, asked, new Question.AskVersions(allEndpoints()))
                .values();
        List<String[]> reports = answers.stream()
                .flatMap(facts -> facts.all("runs").stream())
                .map(report -> report.split(" ", 3))
                .filter(words -> words.length == 3)
                .toList();
        if (reports.isEmpty()
                && cluster.seats().stream().noneMatch(RestartPlanner::isActive)
                && answers.stream().noneMatch(facts -> facts.has("error"))) {
            // No node serves, so there is no service to interrupt.
            return;
        }
        Map<String, String> versions = new HashMap<>();
        running.forEach(
                host -> versions.put(host.node(), host.facts().text("uses").replaceFirst("^muster-", "")));
        reports.forEach(words -> versions.put(words[0], words[2]));
        int level = reports.stream()
                .mapToInt(words -> Integer.parseInt(words[1]))
                .max()
                .orElse(0);
        String atOnce = adds
                ? "hosts.sh restart " + PlanBuilder.names(cluster.survey().members(request)) + " --at-once"
                : "add --at-once";
        RollingUpgrade.obstacle(versions, level, atOnce).ifPresent(plan::problem);
        plan.stopAtProblems();
    }

    /** Restarts the nodes that take no part in the cluster at the same time, and then the others one after the other. */
    void restartAll() {
        if (request.atOnce()) {
            together(cluster.hosts(), new NodeStep.Restart());
            plan.on(cluster.hosts(), new NodeStep.Await());
            return;
        }
        List<Host> active = cluster.hosts(RestartPlanner::isActive);
        // A node that runs but does not seem to serve may be needed for the majority, as long as any node serves.
        boolean serves = cluster.seats().stream().anyMatch(RestartPlanner::isDoubtful) && mayAnyNodeServe();
        List<Host> doubtful = cluster.hosts(seat -> isDoubtful(seat) && serves);
        // Others cannot reach a node at an address that its host does not have any more.
        List<Host> unreachable = cluster.hosts(seat -> isDoubtful(seat) && !serves && seat.hasMoved());
        List<Host> idle = cluster.hosts(
                seat -> seat.host().state() == Host.State.NONE || (isDoubtful(seat) && !serves && !seat.hasMoved()));
        if (!doubtful.isEmpty()) {
            obstacle().ifPresent(plan::problem);
            plan.stopAtProblems();
        }
        together(unreachable, new NodeStep.Restart());
        together(idle, new NodeStep.RestartIdle());
        // Does not wait for each node, because some of these may not serve before all are restarted.
        doubtful.forEach(host -> alone(host, new NodeStep.Restart()));
        if (active.size() < cluster.hosts().size()) {
            plan.on(cluster.hosts(), new NodeStep.Await());
        }
        if (!active.isEmpty() || (!idle.isEmpty() && !request.dryRun())) {
            List<Host> order = order();
            Set<String> spared = input.about(AnswerTopic.SPARED).keySet();
            inTurn(
                    order.stream()
                            .filter(host -> active.contains(host) || spared.contains(host.destination()))
                            .toList(),
                    new NodeStep.Restart());
        }
    }

    /** Restarts all nodes with the release and the settings that they have. */
    void restartNodes() {
        if (request.atOnce()) {
            plan.on(cluster.hosts(), new NodeStep.RestartNode());
            plan.on(cluster.hosts(), new NodeStep.Await());
        } else {
            inTurn(order(), new NodeStep.RestartNode());
        }
    }

    /** Restarts these nodes with separate users. */
    void convert(List<Host> hosts) {
        if (hosts.isEmpty()) {
            return;
        }
        if (request.atOnce()) {
            together(hosts, new KeeperStep.Separate());
            plan.on(cluster.hosts(), new NodeStep.Await());
        } else {
            inTurn(
                    order().stream()
                            .filter(hosts::contains)
                            .sorted(Comparator.comparing(host -> !host.isConverting()))
                            .toList(),
                    new KeeperStep.Separate());
        }
    }

    private static boolean isActive(Cluster.Seat seat) {
        return seat.host().state() == Host.State.LISTENING && !seat.hasMoved();
    }

    private static boolean isDoubtful(Cluster.Seat seat) {
        return seat.host().state() != Host.State.NONE && !isActive(seat);
    }

    /**
     * Returns why a rolling restart would leave the cluster without a majority; empty if it would not. Also empty for a
     * single node, which has no others to wait for.
     */
    private Optional<String> obstacle() {
        int needed = cluster.size() / 2 + 2;
        if (cluster.size() == 2) {
            return Optional.of(
                    "a cluster of two nodes does not serve while one restarts (expected: three nodes or more); add a host"
                            + " first, or add --at-once, which interrupts the service");
        }
        if (cluster.size() > 2 && cluster.hosts().size() < needed) {
            return Optional.of(cluster.hosts().size() + " of " + cluster.size()
                    + " hosts answer, so the cluster does not serve while"
                    + " one of them restarts (expected: " + needed + "); replace "
                    + String.join(" ", cluster.survey().absent().keySet())
                    + " first, or add --at-once, which interrupts the service");
        }
        return Optional.empty();
    }

    /**
     * Whether any host sees a serving node, or cannot tell. The hosts also try the former endpoints of moved nodes, and
     * the nodes on hosts that ssh does not reach.
     */
    private boolean mayAnyNodeServe() {
        Map<String, Facts> answers =
                plan.ask(AnswerTopic.SERVING, destinations(), new Question.AskServing(allEndpoints()));
        return destinations().stream()
                .map(answers::get)
                .anyMatch(facts -> facts == null || facts.has("error") || facts.has("serves"));
    }

    private String allEndpoints() {
        return Stream.concat(
                        cluster.peers().members().stream().map(PeerEntry::endpoint),
                        cluster.seats().stream().flatMap(seat -> seat.movedFrom().stream()))
                .collect(Collectors.joining(","));
    }

    /** Returns all hosts: first those whose nodes do not serve, that of the leader last. Safety does not depend on this order. */
    private List<Host> order() {
        List<String> serving = plan.ask(AnswerTopic.ORDER, destinations(), new Question.AskOrder()).values().stream()
                .flatMap(facts -> facts.all("serves").stream())
                .toList();
        return cluster.hosts().stream()
                .sorted(Comparator.comparingInt(
                        host -> serving.indexOf(cluster.memberOn(host).node())))
                .toList();
    }

    private List<String> destinations() {
        return cluster.hosts().stream().map(Host::destination).toList();
    }

    private void together(List<Host> hosts, Change restart) {
        if (!hosts.isEmpty()) {
            plan.done("these are restarted at the same time: " + PlanBuilder.names(hosts));
            plan.on(hosts, restart);
        }
    }

    private void inTurn(List<Host> hosts, Change restart) {
        Optional<String> obstacle = obstacle();
        // Checks the majority again, because nodes that did not run at the survey may serve by now.
        if (!hosts.isEmpty() && obstacle.isPresent()) {
            throw plan.fail(PlanBuilder.INCOMPLETE, PlanBuilder.names(hosts) + ": not restarted: " + obstacle.get());
        }
        for (Host host : hosts) {
            alone(host, restart);
            plan.on(cluster.hosts(), new NodeStep.Await());
        }
    }

    private void alone(Host host, Change restart) {
        plan.on(
                cluster.hosts(seat -> !seat.host().equals(host)),
                new NodeStep.RequireMajority(
                        host.destination(), cluster.memberOn(host).node()));
        plan.done(host + " is restarted");
        plan.on(List.of(host), restart);
    }
}
