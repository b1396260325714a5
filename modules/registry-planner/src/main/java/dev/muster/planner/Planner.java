// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns a command of hosts.sh and the facts of its hosts into steps. Nothing is changed before all hosts are validated. */
final class Planner {
    private static final String DEFAULT_NAME = "muster";

    private final Input input;
    private final Request request;
    private final PlanBuilder plan;
    private final Cluster cluster;
    private final Security security;
    private final Certificates certificates;

    private Planner(Input input, PlanBuilder plan) {
        this.input = input;
        this.request = input.request();
        this.plan = plan;
        this.cluster = new Membership(input, Survey.of(input, plan), plan).decide();
        this.security = Security.decide(request, cluster, plan);
        this.certificates = new Certificates(input, cluster, plan);
    }

    /** Returns the steps up to the end of the command, or up to the next question for the hosts. */
    static List<HostStep> plan(Input input) {
        PlanBuilder plan = new PlanBuilder(input);
        try {
            new Planner(input, plan).run();
            return plan.steps();
        } catch (PlanBuilder.End early) {
            return plan.steps();
        }
    }

    private void run() {
        Restarts restarts = new Restarts(input, cluster, plan);
        Renewal renewal = new Renewal(input, cluster, certificates, restarts, plan);
        MemberChange change = new MemberChange(input, cluster, security, plan);
        RestoreRules.validate(request, cluster, plan);
        if (security == Security.TLS) {
            certificates.validate();
        }
        validateName();
        renewal.validate(security);
        change.validate();
        restarts.validate();
        plan.stopAtProblems();

        describeCluster();
        switch (request.command()) {
            case UP -> up();
            case RESTART -> {
                prepare();
                restarts.restartAll();
                reportReleases();
                plan.done(cluster.hosts().size() + " nodes serve");
            }
            case ADD, REMOVE, REPLACE -> {
                prepare();
                change.change();
                plan.done(cluster.hosts().size() + " nodes serve");
            }
            case RENEW -> renewal.renewCertificates();
            case AUTHORITY -> renewal.addAuthority();
            case DROP_OLD -> {
                installRelease();
                renewal.dropAuthority();
            }
        }
        if (!cluster.isComplete()) {
            throw plan.fail(
                    PlanBuilder.INCOMPLETE,
                    "left out: " + String.join(" ", cluster.survey().absent().keySet())
                            + ". Run this command again when they answer, or take them out with \"hosts.sh replace\" or \"hosts.sh remove\"");
        }
    }

    private void up() {
        List<Host> hosts = cluster.hosts();
        prepare();
        request.backup().ifPresent(backup -> plan.on(hosts, StepKind.RESTORE, RestoreRules.mark(backup)));
        plan.on(hosts, StepKind.CONFIGURE);
        plan.on(hosts, StepKind.START);
        // With TLS that was set up by hand, the script may have no permission to register an instance.
        plan.on(hosts, security == Security.BY_HAND ? StepKind.AWAIT : StepKind.CHECK);
        if (security == Security.TLS) {
            plan.on(hosts.subList(0, 1), StepKind.ADMIT_KEEPERS);
        }
        plan.on(cluster.hosts(seat -> !seat.host().facts().has("http")), StepKind.TEST_HTTP_PORTS);
        if (cluster.isComplete()) {
            plan.on(
                    cluster.hosts(seat ->
                            request.backup().isPresent() || !seat.host().mark().isEmpty()),
                    StepKind.UNMARK);
        }
        reportReleases();
        plan.on(
                hosts,
                StepKind.SHOW_VARIABLES,
                cluster.peers().members().stream().map(PeerEntry::endpoint).collect(Collectors.joining(",")));
    }

    /** Tells the script what later steps refer to. */
    private void describeCluster() {
        for (Cluster.Seat seat : cluster.seats()) {
            plan.on(
                    List.of(seat.host()),
                    StepKind.SEAT,
                    seat.member().node(),
                    seat.member().endpoint());
        }
        plan.add(
                StepKind.PEERS,
                cluster.peers().members().stream().map(PeerEntry::toString).toList());
        if (security == Security.TLS) {
            plan.add(StepKind.CREDENTIAL, List.of(certificates.credential()));
        }
        // A node with another name is refused, and one without "standby" does not notice a takeover.
        List<String> settings = new ArrayList<>();
        request.clusterName().or(() -> setting("cluster")).ifPresent(name -> settings.add("cluster: " + name));
        setting("standby")
                .ifPresent(addresses -> settings.add(Stream.of(addresses.split(" +", -1))
                        .collect(Collectors.joining("\", \"", "standby: [\"", "\"]"))));
        plan.add(StepKind.SETTINGS, settings);
        if (request.dryRun()) {
            cluster.peers()
                    .members()
                    .forEach(member -> plan.add(
                            StepKind.PRINT,
                            List.of("member " + member.node() + " on " + member.name() + " at " + member.endpoint())));
        }
    }

    private Optional<String> setting(String key) {
        return cluster.survey().installed().stream()
                .flatMap(host -> host.facts().find(key).stream())
                .findFirst();
    }

    private void validateName() {
        for (Host host : cluster.survey().installed()) {
            String name = host.facts().find("cluster").orElse(DEFAULT_NAME);
            if (!request.clusterName().orElse(name).equals(name)) {
                plan.problem(host + ": its cluster has the name " + name + " (expected: "
                        + request.clusterName().orElseThrow()
                        + ", or no --cluster); to rename it, set \"cluster\" in /etc/muster/muster.yaml");
            }
        }
    }

    /** Installs files and tests the network. Starts nothing. */
    private void prepare() {
        installRelease();
        // After a change of the address, a running node still listens at the old one.
        plan.on(cluster.hosts(seat -> seat.hasMoved() || seat.host().state() == Host.State.NONE), StepKind.LISTEN);
        // The ports of a node that starts were tested before; they need not be open yet.
        plan.on(
                cluster.hosts(seat -> seat.hasMoved() || seat.host().state() != Host.State.STARTING),
                StepKind.TEST_PORTS,
                Integer.toString(cluster.port()));
        if (security == Security.TLS && !cluster.survey().fresh().isEmpty()) {
            certificates.issue();
            plan.on(cluster.survey().fresh(), StepKind.INSTALL_CERTIFICATES);
        }
    }

    private void installRelease() {
        plan.on(
                cluster.hosts(),
                StepKind.INSTALL_RELEASE,
                cluster.hosts().stream()
                        .filter(host -> !host.hasPackage() && !host.facts().has("build"))
                        .map(Host::destination)
                        .toArray(String[]::new));
    }

    /** Names the hosts that use another release. Only "restart" changes that of a node, and nothing replaces a package. */
    private void reportReleases() {
        String release = request.release();
        String restart = "hosts.sh restart " + String.join(" ", request.hosts());
        for (Host host : cluster.hosts()) {
            String used = host.facts().find("uses").orElse(release);
            if (used.equals(release)) {
                continue;
            }
            if (host.hasPackage()) {
                plan.say(host + " has the package of " + used + "; to change to " + release
                        + ", install that package, and then run: " + restart);
            } else if (request.command() == Command.UP && host.hasNode()) {
                plan.say(host + " has " + used + "; to change to " + release + ", run: " + restart);
            }
        }
    }
}
