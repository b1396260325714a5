// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.CertificateStep;
import dev.muster.planner.step.Declaration;
import dev.muster.planner.step.HostStep;
import dev.muster.planner.step.InstallationStep;
import dev.muster.planner.step.NodeStep;
import dev.muster.planner.step.ReleaseStep;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns a command of hosts.sh and the facts of its hosts into steps. Nothing is changed before all hosts are validated.
 *
 * <p>The setting {@code peers} lists a host
 * by name if all hosts resolve that name to the same address, and otherwise by address. When a host for services gets a
 * node, {@code MUSTER_ENDPOINTS} in its {@code /etc/muster/environment} is commented out, unless the variable names all
 * members.
 */
final class Planner {
    private static final String DEFAULT_NAME = "muster";

    private final PlannerInput input;
    private final Request request;
    private final PlanBuilder plan;
    private final Cluster cluster;
    private final TlsSetup security;
    private final UserLayout layout;
    private final CertificatePlanner certificates;

    private Planner(PlannerInput input, PlanBuilder plan) {
        this.input = input;
        this.request = input.request();
        this.plan = plan;
        Survey survey = Survey.of(input);
        Inventory inventory = new InventoryCopies(input, survey).confirmed();
        boolean isSeparate = SeparateLayout.isUsed(request, survey);
        Map<String, Facts> answers = isSeparate ? ServiceHosts.ask(input, survey, plan) : Map.of();
        survey.validate(request, plan);
        ServiceHosts services = ServiceHosts.of(input, answers, inventory, survey, plan);
        if (!request.command().renews()) {
            Survey.refuseUnfitHosts(input, plan);
        }
        this.cluster = new MembershipPlanner(input, survey, plan).decide();
        this.security = TlsSetup.decide(request, cluster, plan);
        this.layout = isSeparate
                ? new SeparateLayout(input, cluster, inventory, services, security, plan)
                : new SharedLayout(request, cluster, security, plan);
        this.certificates = new CertificatePlanner(input, cluster, layout, plan);
    }

    /** Returns the steps up to the end of the command, or up to the next question for the hosts. */
    static List<HostStep> plan(PlannerInput input) {
        PlanBuilder plan = new PlanBuilder(input);
        try {
            if (input.request().command() == Command.STATUS) {
                StatusPlanner.report(input, plan);
            } else if (input.request().command().concernsService()) {
                List<ServiceState> hosts = new ServiceSurvey(input, plan).lockAndAsk();
                switch (input.request().command()) {
                    case RESTART_SERVICE -> new ServiceRestart(input.request(), plan).run(hosts);
                    case UNDEPLOY -> new Undeployment(input, plan).run(hosts);
                    default -> new ReleasePlanner(input, plan).run(hosts);
                }
            } else {
                new Planner(withRoleOfLostHost(input), plan).run();
            }
            return plan.steps();
        } catch (PlanBuilder.End early) {
            return plan.steps();
        }
    }

    /**
     * Converts the request to one about a host for services if the leaving host is one. Only the cluster knows whether that host has a
     * node.
     */
    private static PlannerInput withRoleOfLostHost(PlannerInput input) {
        Request request = input.request();
        Survey survey = Survey.of(input);
        if (request.lost()
                .filter(lost -> ServiceHosts.includes(lost, new InventoryCopies(input, survey).confirmed(), survey))
                .isEmpty()) {
            return input;
        }
        return input.with(request.ofServiceHost());
    }

    private void run() {
        RestartPlanner restarts = new RestartPlanner(input, cluster, plan);
        Renewal renewal = new Renewal(input, cluster, certificates, layout, restarts, plan);
        MemberChange change = new MemberChange(input, cluster, security, layout, plan);
        RestoreRules.validate(request, cluster, plan);
        if (security == TlsSetup.TLS) {
            certificates.validate();
        }
        validateName();
        renewal.validate(security);
        change.validate();
        layout.validate();
        restarts.validate(layout.restartsNodes());
        plan.stopAtProblems();
        restarts.requireCompatibleNodes(layout.restartsNodes());

        describeCluster();
        switch (request.command()) {
            case SETUP, UP -> up(restarts);
            case RESTART -> {
                prepare();
                restarts.restartAll();
                layout.finishRestart();
                reportReleases();
                plan.done(cluster.hosts().size() + " nodes serve");
            }
            case ADD, REMOVE, REPLACE -> {
                prepare();
                change.change();
                plan.done(cluster.hosts().size() + " nodes serve");
            }
            case SERVICES -> {
                prepare();
                change.changeServiceHosts();
                plan.done("hosts for services: " + layout.services().hosts().size());
            }
            case RENEW -> renewal.renewCertificates();
            case AUTHORITY -> renewal.addAuthority();
            case DROP_OLD -> {
                layout.installRelease();
                renewal.dropAuthority();
            }
            case STATUS, DEPLOY, ROLLBACK, RESTART_SERVICE, UNDEPLOY ->
                throw new IllegalStateException(request.command() + " needs no validation of the cluster");
        }
        request.lost()
                .map(lost -> input.folder().notesAbout(Host.nameOf(lost)))
                .filter(notes -> !notes.isEmpty())
                .ifPresent(notes -> plan.add(new ReleaseStep.DeleteLocalFiles(notes)));
        List<String> leftOut = Stream.of(
                        cluster.survey().absent(), layout.services().leftOut())
                .flatMap(hosts -> hosts.keySet().stream())
                .toList();
        if (!leftOut.isEmpty()) {
            throw plan.fail(
                    PlanBuilder.INCOMPLETE,
                    "left out: " + String.join(" ", leftOut)
                            + ". Run this command again when they answer, or take them out with \"hosts.sh replace\" or \"hosts.sh remove\"");
        }
    }

    private void up(RestartPlanner restarts) {
        List<Host> hosts = cluster.hosts();
        List<Host> startable = prepare();
        request.backup().ifPresent(backup -> plan.on(hosts, new NodeStep.Restore(RestoreRules.mark(backup))));
        plan.on(startable, new NodeStep.Configure());
        if (request.startEmpty() && RestoreRules.hasLostAllData(cluster)) {
            plan.on(hosts, new NodeStep.AllowBootstrap());
        }
        plan.on(startable, new NodeStep.Start());
        // With TLS that was set up by hand, the script may have no permission to register an instance.
        plan.on(hosts, security == TlsSetup.BY_HAND ? new NodeStep.Await() : new NodeStep.Check());
        layout.finishInstallation(restarts);
        plan.on(cluster.hosts(seat -> !seat.host().facts().has("http")), new InstallationStep.TestHttpPorts());
        // Checks access before the markers are removed, because an interrupted restore can be repeated only until then.
        if (request.backup().isPresent() && security == TlsSetup.TLS) {
            RestoredAccess.check(input, allHosts(), plan).forEach(plan::say);
        }
        if (cluster.isComplete()) {
            plan.on(
                    cluster.hosts(seat ->
                            request.backup().isPresent() || !seat.host().mark().isEmpty()),
                    new NodeStep.Unmark());
        }
        reportReleases();
        plan.on(
                hosts,
                new InstallationStep.ShowVariables(cluster.peers().members().stream()
                        .map(PeerEntry::endpoint)
                        .collect(Collectors.joining(","))));
    }

    /**
     * Adds the declarations that later steps refer to: the node of each host, the members, the credential and the
     * inherited settings.
     */
    private void describeCluster() {
        for (Cluster.Seat seat : cluster.seats()) {
            plan.on(
                    List.of(seat.host()),
                    new Declaration.Seat(seat.member().node(), seat.member().endpoint()));
        }
        plan.add(new Declaration.Peers(
                cluster.peers().members().stream().map(PeerEntry::toString).toList()));
        if (security == TlsSetup.TLS) {
            plan.add(new Declaration.Credential(certificates.credential()));
        }
        InheritedSettings.announce(request, cluster, plan);
        if (request.dryRun()) {
            cluster.peers()
                    .members()
                    .forEach(member -> plan.print(
                            "member " + member.node() + " on " + member.name() + " at " + member.endpoint()));
        }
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

    /** Installs files and tests the network. Starts no node, and returns the hosts on which nodes may be started. */
    private List<Host> prepare() {
        layout.installRelease();
        List<String> clients = layout.announceCertificates();
        // Opens test listeners where no node runs, and where the address has changed: a running node still listens at
        // the old one.
        plan.on(
                cluster.hosts(seat -> seat.hasMoved() || seat.host().state() == Host.State.NONE),
                new InstallationStep.Listen());
        // Skips nodes that are starting: their ports were tested earlier, and may not be open yet.
        List<Host> open = cluster.hosts(seat -> seat.hasMoved() || seat.host().state() != Host.State.STARTING);
        plan.on(
                layout.services().hosts().stream()
                        .filter(host -> request.services().contains(host.destination()))
                        .toList(),
                new InstallationStep.TestClientPorts(open.stream()
                        .map(host -> cluster.memberOn(host).endpoint())
                        .toList()));
        plan.on(open, new InstallationStep.TestPorts(cluster.port()));
        boolean hasTls = security == TlsSetup.TLS;
        if (hasTls
                && (certificates.issues()
                        || (layout instanceof SeparateLayout && input.folder().canIssue()))) {
            certificates.issue(clients);
        }
        List<Host> startable = layout.prepareHosts();
        if (hasTls) {
            plan.on(cluster.survey().fresh(), new CertificateStep.InstallCertificates());
        }
        return startable;
    }

    /**
     * Tells the operator which hosts use another release, and how to change that. Only "restart" changes the release of
     * an existing node, and no command replaces a system package.
     */
    private void reportReleases() {
        String release = request.release();
        String restart = "hosts.sh restart " + String.join(" ", request.hosts());
        for (Host host : allHosts()) {
            String used = host.facts().find("uses").orElse(release);
            if (used.equals(release)) {
                continue;
            }
            if (host.hasPackage()) {
                plan.say(host + " has the package of " + used + "; to change to " + release
                        + ", install that package, and then run: " + restart);
            } else if (request.command().bringsUp() && keepsRelease(host)) {
                plan.say(host + " has " + used + "; to change to " + release + ", run: " + restart);
            }
        }
    }

    /** Returns the hosts of the nodes, and then those for services. */
    private List<Host> allHosts() {
        return Stream.concat(cluster.hosts().stream(), layout.services().hosts().stream())
                .toList();
    }

    /** Returns whether the host keeps its installed release. A new node or a conversion installs the release of the script. */
    private boolean keepsRelease(Host host) {
        return (host.hasNode() || !cluster.hosts().contains(host))
                && (host.isSeparate() || request.command() == Command.UP);
    }
}
