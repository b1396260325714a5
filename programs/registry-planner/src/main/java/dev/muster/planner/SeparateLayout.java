// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.CertificateStep;
import dev.muster.planner.step.InstallationStep;
import dev.muster.planner.step.KeeperStep;
import dev.muster.planner.step.NodeStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The layout of {@code setup}: keeper, node, backups and services have a user each, each host has its own certificates,
 * and the hosts of nodes store an inventory of all hosts. Until a conversion has ended, some hosts still have the
 * shared layout.
 *
 * <p>The keeper runs as root, because only root can start programs as other users; with a keeper for each user, units could not
 * depend on each other. The list of hosts is in files and not in the registry, because {@code renew} needs it when expired
 * certificates have stopped the cluster. Backups go to the hosts of nodes by default, because a host for services is trusted
 * less, and could forge what a restore brings back.
 */
final class SeparateLayout implements UserLayout {
    private final Request request;
    private final Cluster cluster;
    private final ServiceHosts services;
    private final boolean hasTls;
    private final boolean canIssue;
    private final PlanBuilder plan;
    private final UserSeparationPlanner conversion;
    private final HostIdentityPlanner identities;
    private final BackupPlanner backups;
    private final NotifierPlanner notifiers;

    SeparateLayout(
            PlannerInput input,
            Cluster cluster,
            Inventory inventory,
            ServiceHosts services,
            TlsSetup security,
            PlanBuilder plan) {
        this.request = input.request();
        this.cluster = cluster;
        this.services = services;
        this.hasTls = security == TlsSetup.TLS;
        this.canIssue = !hasTls || cluster.isNew() || input.folder().canIssue();
        this.plan = plan;
        this.conversion = new UserSeparationPlanner(input, cluster, services, security, plan);
        this.identities = new HostIdentityPlanner(input, cluster, inventory, services, security, plan);
        // After a restore on other machines, the inventory lacks the backups, and only the hosts report them. The
        // reports from hosts of nodes are trusted.
        cluster.hosts(seat -> seat.host().isSeparate() && seat.host().facts().has("backups"))
                .forEach(identities::allowBackups);
        services.hosts().stream()
                .filter(host -> isAdded(host) && host.facts().has("backups") && identities.hadBackups(host))
                .forEach(identities::allowBackups);
        List<Host> separate = all().stream().filter(conversion::separates).toList();
        this.backups = new BackupPlanner(request, separate, identities, plan);
        this.notifiers = new NotifierPlanner(input, separate, identities, plan);
    }

    /** Whether the cluster has this layout, or is on its way there. */
    static boolean isUsed(Request request, Survey survey) {
        List<Host> members = survey.members(request);
        return request.command() == Command.SETUP
                || (members.isEmpty() ? survey.hosts() : members).stream().anyMatch(Host::hasOwnUsers);
    }

    private boolean isAdded(Host host) {
        return request.adds(host.destination()) || request.services().contains(host.destination());
    }

    private List<Host> all() {
        return Stream.concat(cluster.hosts().stream(), services.hosts().stream())
                .toList();
    }

    @Override
    public void validate() {
        conversion.validate();
        backups.validate();
        notifiers.validate();
        validateKeeperNames();
        if (!hasTls && !request.insecure()) {
            services.hosts().stream()
                    .filter(conversion::includes)
                    .forEach(host -> plan.problem(
                            host + ": the cluster does not use TLS (expected: --insecure, which says that you"
                                    + " trust the network)"));
        }
    }

    /** Two keepers with one name replace each other's instances. A cluster that already has such keepers only gets a warning. */
    private void validateKeeperNames() {
        Map<String, List<Host>> byName = new TreeMap<>();
        all().forEach(host -> host.facts()
                .find("keeper-name")
                .ifPresent(name ->
                        byName.computeIfAbsent(name, first -> new ArrayList<>()).add(host)));
        byName.forEach((name, hosts) -> {
            String text = PlanBuilder.names(hosts) + " have the same host name " + name
                    + " (expected: different names, under which the"
                    + " registry lists their keepers); run \"hostnamectl set-hostname NAME\" on all but one";
            if (hosts.size() > 1
                    && hosts.stream().anyMatch(host -> !host.hasKeeper() && !host.hasNode() && !host.hasOwnUsers())) {
                plan.problem(text);
            } else if (hosts.size() > 1) {
                plan.say("warning: " + text);
            }
        });
    }

    @Override
    public boolean restartsNodes() {
        return conversion.restartsNodes();
    }

    @Override
    public boolean issuesCertificates() {
        return request.command() == Command.SETUP || !request.services().isEmpty();
    }

    @Override
    public ServiceHosts services() {
        return services;
    }

    @Override
    public void installRelease() {
        List<Host> hosts = all().stream()
                .filter(host -> cluster.hosts().contains(host)
                        || conversion.includes(host)
                        || request.command().installs()
                        || request.command() == Command.RESTART)
                .toList();
        plan.on(hosts, new InstallationStep.InstallPrograms(UserLayout.needy(hosts)));
        // Allows backups only on hosts of nodes and on new hosts. A known host for services could pretend to need a
        // conversion in order to get a certificate for backups.
        conversion.checkUnits().stream()
                .filter(host -> cluster.hosts().contains(host) || identities.isNew(host))
                .forEach(identities::allowBackups);
    }

    @Override
    public List<String> announceCertificates() {
        if (request.command().installs() && canIssue) {
            backups.choose(this::isAway);
            notifiers.choose();
        }
        return identities.announce(conversion::separates);
    }

    private boolean isAway(Inventory.Entry entry) {
        return Stream.of(cluster.survey().absent(), services.leftOut())
                .flatMap(hosts -> hosts.keySet().stream())
                .anyMatch(entry::isOn);
    }

    @Override
    public List<Host> prepareHosts() {
        if (request.command().installs()) {
            identities.record();
        }
        long serving = cluster.hosts().stream()
                .filter(host -> host.hasData() && host.state() == Host.State.LISTENING)
                .count();
        if (conversion.changesRunningKeeper() && serving > cluster.size() / 2) {
            identities.admit();
        }
        conversion.convertIdleHosts();
        return cluster.hosts(seat -> !conversion.interrupted().contains(seat.host()));
    }

    @Override
    public void finishInstallation(RestartPlanner restarts) {
        identities.admit();
        identities.dismissRemoved();
        conversion.convertNodes(restarts);
        installHosts();
        if (request.command() == Command.SETUP) {
            conversion.revokeExposedCredentials();
            notifiers.install();
            backups.report();
            notifiers.report(true);
        }
    }

    @Override
    public void recordRemoval() {
        request.lost()
                .ifPresent(lost -> identities.remove(entry -> entry.isOn(lost)
                        || cluster.leaving().filter(entry::hasNode).isPresent()));
    }

    @Override
    public void finishChange(Optional<Host> left) {
        identities.admit();
        plan.on(left.filter(Host::hasOwnUsers).stream().toList(), new KeeperStep.ShutDown());
        identities.dismissRemoved();
        if (hasTls) {
            request.lost()
                    .ifPresent(lost ->
                            plan.done("the certificates of the keeper and the backups on " + lost + " are revoked"));
        }
        installHosts();
        // Restarts the notifiers after a change of the nodes, so that they get the new endpoints: a notifier tells each
        // node what it has sent.
        if (request.command() != Command.SERVICES) {
            notifiers.restart();
        }
        notifiers.report(false);
        if (!backups.chosen().isEmpty()) {
            backups.report();
        } else if (!canIssue && backups.areTooFew()) {
            plan.done("too few hosts save backups; with the whole folder of certificates, run: " + request.setup());
        }
    }

    /** Installs everything that requires a serving cluster. */
    private void installHosts() {
        List<Host> separate = cluster.hosts(seat -> conversion.separates(seat.host()));
        plan.on(
                separate.stream()
                        .filter(host -> request.startEmpty() || !host.isGuarded())
                        .toList(),
                new NodeStep.Guard());
        conversion.convertServiceHosts();
        if (hasTls) {
            // Also installs on added hosts, because one that rejoins the cluster still has its former certificates.
            plan.on(
                    all().stream()
                            .filter(host -> !conversion.includes(host))
                            .filter(host -> backups.chosen().contains(host)
                                    || notifiers.isInstalledOn(host)
                                    || request.adds(host.destination())
                                    || (issuesCertificates() && services.hosts().contains(host)))
                            .toList(),
                    new CertificateStep.InstallClientCertificates());
        }
        plan.on(services.hosts(), new KeeperStep.StartKeeper(endpoints()));
        plan.on(
                services.hosts().stream()
                        .filter(host ->
                                conversion.includes(host) || request.services().contains(host.destination()))
                        .toList(),
                new KeeperStep.AwaitKeepers());
        // Restarts backups that may have failed without a cluster or without access, and would wait up to ten minutes
        // to retry.
        boolean isNewCluster = request.backup().isPresent() || request.startEmpty();
        backups.restart(host ->
                host.facts().has("backups") && (isNewCluster || (isAdded(host) && identities.hadBackups(host))));
        backups.schedule();
        identities.forgetRemoved();
    }

    @Override
    public void finishRestart() {
        // Restarts the keepers one at a time, so that a release that fails to start unlists the services of only one
        // host.
        for (Host host : services.hosts()) {
            plan.on(List.of(host), new KeeperStep.RestartKeeper(endpoints()));
        }
        backups.restart(host -> true);
        notifiers.restart();
    }

    /** Returns the endpoints for keepers. Includes the standby site, so that they follow a takeover. */
    private String endpoints() {
        return Stream.concat(
                        cluster.peers().members().stream().map(PeerEntry::endpoint),
                        cluster.hosts().stream().flatMap(host -> host.facts().words("standby").stream()))
                .distinct()
                .collect(Collectors.joining(","));
    }
}
