// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.AccessStep;
import dev.muster.planner.step.InstallationStep;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The layout of {@code up}: keeper, node and services run as one user, and all keepers have one certificate. */
final class SharedLayout implements UserLayout {
    private final Request request;
    private final Cluster cluster;
    private final TlsSetup security;
    private final PlanBuilder plan;

    SharedLayout(Request request, Cluster cluster, TlsSetup security, PlanBuilder plan) {
        this.request = request;
        this.cluster = cluster;
        this.security = security;
        this.plan = plan;
    }

    @Override
    public void validate() {
        String remedy = " (expected: a cluster with separate users); first run: " + request.setup();
        if (!request.services().isEmpty()) {
            plan.problem("this cluster knows no hosts for services" + remedy);
        }
        for (Host host : cluster.hosts(seat -> seat.host().hasOwnUsers())) {
            plan.problem(host + " has separate users, and this cluster has not" + remedy);
        }
    }

    @Override
    public boolean restartsNodes() {
        return false;
    }

    @Override
    public boolean issuesCertificates() {
        return false;
    }

    @Override
    public ServiceHosts services() {
        return ServiceHosts.NONE;
    }

    @Override
    public void installRelease() {
        if (cluster.isNew()) {
            plan.say(
                    "warning: this creates a cluster with one user, in which each service can read the keys and the data of the node;"
                            + " for production, use \"hosts.sh setup\"");
        }
        plan.on(cluster.hosts(), new InstallationStep.InstallRelease(UserLayout.needy(cluster.hosts())));
    }

    @Override
    public List<String> announceCertificates() {
        return List.of(TlsDirectorySnapshot.KEEPER);
    }

    @Override
    public List<Host> prepareHosts() {
        return cluster.hosts();
    }

    @Override
    public void finishInstallation(RestartPlanner restarts) {
        if (security == TlsSetup.TLS) {
            plan.on(cluster.hosts().subList(0, 1), new AccessStep.AdmitKeepers());
        }
        if (security != TlsSetup.BY_HAND) {
            plan.done(
                    "services on these hosts run as the user of node and keeper, and can use their keys and data. For production,"
                            + " with separate users and daily backups, run: " + request.setup());
        }
    }

    @Override
    public void recordRemoval() {
        // Nothing to do: this layout has no inventory, and only "peers" names the hosts.
    }

    @Override
    public void finishChange(Optional<Host> left) {
        // The keeper of a removed host keeps the shared certificate, so one that has other units still belongs to the
        // cluster.
        List<String> names = request
                .lost()
                .filter(lost -> left.filter(Host::hasOtherUnits).isEmpty())
                .stream()
                .flatMap(this::namesOf)
                .distinct()
                .filter(name ->
                        cluster.hosts().stream().noneMatch(host -> host.name().equals(name) || host.hasAddress(name)))
                .toList();
        if (!names.isEmpty()) {
            plan.on(cluster.hosts().subList(0, 1), new AccessStep.ForgetHostAt(names));
        }
    }

    /**
     * Returns the name of a host for ssh, and its name or address in {@code peers}. Without an inventory the name of its keeper is
     * unknown, but the registry also finds a keeper by the addresses of its host.
     */
    private Stream<String> namesOf(String destination) {
        return Stream.concat(
                Stream.of(Host.nameOf(destination)),
                cluster.hosts().stream()
                        .flatMap(host -> Stream.of(host.peers(), host.formerPeers()))
                        .flatMap(peers -> peers.on(destination).stream())
                        .map(PeerEntry::place));
    }

    @Override
    public void finishRestart() {
        // Nothing to do: the keepers have restarted with their nodes.
    }
}
