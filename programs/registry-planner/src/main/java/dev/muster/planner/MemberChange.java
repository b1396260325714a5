// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.AccessStep;
import dev.muster.planner.step.NodeStep;
import dev.muster.planner.step.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The commands add, remove and replace. For one plan. */
final class MemberChange {
    /** The marker that distinguishes a node installed by an interrupted run from a node that was removed. */
    static final String MARK = "add";

    private final Request request;
    private final TlsDirectorySnapshot folder;
    private final Cluster cluster;
    private final TlsSetup security;
    private final UserLayout layout;
    private final PlanBuilder plan;

    MemberChange(PlannerInput input, Cluster cluster, TlsSetup security, UserLayout layout, PlanBuilder plan) {
        this.layout = layout;
        this.request = input.request();
        this.folder = input.folder();
        this.cluster = cluster;
        this.security = security;
        this.plan = plan;
    }

    void validate() {
        if (!request.command().changesMembers() && request.command() != Command.SERVICES) {
            return;
        }
        for (Host host : cluster.hosts(seat -> !seat.host().hasNode() && !isNew(seat))) {
            plan.problem(host
                    + " is a member, but has no node (expected: one on each host that stays); first install it with"
                    + " \"hosts.sh up\" and the present hosts of the cluster");
        }
    }

    /** Starts the new node if there is one, changes the members of the cluster, and only then {@code peers} of the others. */
    void change() {
        List<Host> hosts = cluster.hosts();
        List<Host> added = cluster.hosts(this::isNew);
        plan.on(added, new NodeStep.Mark(MARK));
        plan.on(added, new NodeStep.Configure());
        plan.on(hosts, new NodeStep.Start());
        if (request.command() == Command.ADD || cluster.leaving().isPresent()) {
            List<String> words = new ArrayList<>(List.of(request.command().word()));
            cluster.leaving().ifPresent(words::add);
            added.forEach(host -> words.add(cluster.memberOn(host).node()));
            plan.done("members: " + String.join(" ", words));
            plan.on(hosts.subList(0, 1), new AccessStep.ChangeMembers(words));
        }
        layout.recordRemoval();
        plan.on(hosts, new NodeStep.Configure());
        plan.on(hosts, new NodeStep.Await());
        if (cluster.isComplete()) {
            plan.on(cluster.hosts(seat -> isNew(seat) || !seat.host().mark().isEmpty()), new NodeStep.Unmark());
        }
        layout.finishChange(request.lost().flatMap(this::stop));
    }

    /** Adds or removes hosts for services. */
    void changeServiceHosts() {
        layout.recordRemoval();
        layout.finishChange(request.lost()
                .flatMap(lost -> survey(lost, "stop its services: muster keeper shutdown"))
                .filter(host -> !host.hasNode() && (security != TlsSetup.TLS || folder.isKnownTo(host))));
    }

    private boolean isNew(Cluster.Seat seat) {
        return request.adds(seat.host().destination());
    }

    /**
     * Stops the node on the leaving host if that host answers and its node was a member. Returns the host in that case.
     */
    private Optional<Host> stop(String lost) {
        Optional<Host> host = survey(lost, "stop its node: hosts.sh down " + lost);
        Optional<Host> left = host.filter(this::hasLeft);
        plan.on(left.stream().toList(), new NodeStep.Stop());
        if (host.isPresent() && left.isEmpty()) {
            plan.say("nothing is stopped on " + lost + ", because it has no node that was a member of this cluster");
        }
        return left;
    }

    /** Surveys the lost host, and prints the advice if it does not answer. It is asked last, because ssh usually hangs on it. */
    private Optional<Host> survey(String lost, String advice) {
        Facts facts = plan.ask(AnswerTopic.LOST, List.of(lost), new Question.AskLost())
                .getOrDefault(lost, Facts.NONE);
        Optional<Host> host = Host.of(lost, facts);
        if (host.isEmpty()) {
            plan.say(lost + " does not answer. If it ever comes back, " + advice);
        }
        return host;
    }

    /**
     * Whether the host's node was a member of this cluster, and no longer is. After an interrupted run, the name of the
     * leaving node may be unknown, and is then not compared.
     */
    private boolean hasLeft(Host host) {
        return host.hasNode()
                && cluster.leaving().orElse(host.node()).equals(host.node())
                && cluster.peers().withNode(host.node()).isEmpty()
                && cluster.peers().sharesMemberWith(host.peers())
                && (security != TlsSetup.TLS || folder.isKnownTo(host));
    }
}
