// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The commands add, remove and replace. For one plan. */
final class MemberChange {
    /** Tells a node that an interrupted run has installed from one that was removed. */
    static final String MARK = "add";

    private final Request request;
    private final Folder folder;
    private final Cluster cluster;
    private final Security security;
    private final PlanBuilder plan;

    MemberChange(Input input, Cluster cluster, Security security, PlanBuilder plan) {
        this.request = input.request();
        this.folder = input.folder();
        this.cluster = cluster;
        this.security = security;
        this.plan = plan;
    }

    void validate() {
        if (!request.command().changesMembers()) {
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
        plan.on(added, StepKind.MARK, MARK);
        plan.on(added, StepKind.CONFIGURE);
        plan.on(hosts, StepKind.START);
        if (request.command() == Command.ADD || cluster.leaving().isPresent()) {
            List<String> words = new ArrayList<>(List.of(HostStep.word(request.command())));
            cluster.leaving().ifPresent(words::add);
            added.forEach(host -> words.add(cluster.memberOn(host).node()));
            plan.done("members: " + String.join(" ", words));
            plan.on(hosts.subList(0, 1), StepKind.CHANGE_MEMBERS, words.toArray(String[]::new));
        }
        plan.on(hosts, StepKind.CONFIGURE);
        plan.on(hosts, StepKind.AWAIT);
        if (cluster.isComplete()) {
            plan.on(cluster.hosts(seat -> isNew(seat) || !seat.host().mark().isEmpty()), StepKind.UNMARK);
        }
        request.lost().ifPresent(this::stop);
    }

    private boolean isNew(Cluster.Seat seat) {
        return request.adds(seat.host().destination());
    }

    /** The lost host is asked last, because it usually keeps ssh waiting. */
    private void stop(String lost) {
        Facts facts = plan.ask(Topic.LOST, new HostStep(StepKind.ASK_LOST, List.of(lost), List.of()))
                .getOrDefault(lost, Facts.NONE);
        Optional<Host> host = Host.of(lost, facts);
        if (host.isEmpty()) {
            plan.say(lost + " does not answer. If it ever comes back, stop its node: hosts.sh down " + lost);
        } else if (hasLeft(host.get())) {
            plan.on(List.of(host.get()), StepKind.STOP);
        } else {
            plan.say("nothing is stopped on " + lost + ", because it has no node that was a member of this cluster");
        }
    }

    /** Whether the node of a host was a member of this cluster, and is none any more. After an interrupted run its name is unknown. */
    private boolean hasLeft(Host host) {
        return host.hasNode()
                && cluster.leaving().orElse(host.node()).equals(host.node())
                && cluster.peers().withNode(host.node()).isEmpty()
                && cluster.peers().sharesMemberWith(host.peers())
                && (security != Security.TLS || folder.isKnownTo(host));
    }
}
