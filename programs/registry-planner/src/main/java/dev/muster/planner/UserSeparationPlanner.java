// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.AccessStep;
import dev.muster.planner.step.KeeperStep;
import dev.muster.planner.step.Question;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Plans the conversion of hosts from one shared user to separate users for keeper, node, backups and services. The
 * services of a host keep running. Its node restarts, so the hosts of nodes are converted one at a time. For one plan.
 *
 * <p>Before the conversion, services could read or write everything in this list. The conversion treats it as follows:
 *
 * <ul>
 *   <li>The state of the keeper is taken over.
 *   <li>The node's data and the backups get their own users as owners, without following symbolic links. The node's
 *       files are replaced by copies, so that a file descriptor that a service still holds does not reach them.
 *   <li>The manifests of node and backups name their users and certificates; a {@code --then} program now runs as
 *       {@code muster-backup}. The former text is in {@code FILE.old}.
 *   <li>{@code operator-token} is replaced by the restart of each node.
 *   <li>The tokens of keeper and backups are revoked; each host has certificates of its own.
 *   <li>The shared certificate {@code keeper} is revoked, unless a keeper or another client with a lease still uses it:
 *       {@code setup} names that host, and you repeat it with {@code --services}.
 *   <li>Hidden files in the former home are in {@code /var/lib/muster-services}.
 * </ul>
 */
final class UserSeparationPlanner {
    private final Request request;
    private final TlsDirectorySnapshot folder;
    private final Cluster cluster;
    private final ServiceHosts services;
    private final TlsSetup security;
    private final PlanBuilder plan;
    /** The hosts that this command converts. */
    private final List<Host> hosts;

    UserSeparationPlanner(
            PlannerInput input, Cluster cluster, ServiceHosts services, TlsSetup security, PlanBuilder plan) {
        this.request = input.request();
        this.folder = input.folder();
        this.cluster = cluster;
        this.services = services;
        this.security = security;
        this.plan = plan;
        this.hosts = all().filter(host -> !host.isSeparate() && isDue(host)).toList();
    }

    private Stream<Host> all() {
        return Stream.concat(cluster.hosts().stream(), services.hosts().stream());
    }

    /**
     * Returns whether this command should convert the host. While a host is missing, setup only finishes conversions that it has begun,
     * which lets the operator replace the missing host.
     */
    private boolean isDue(Host host) {
        if (!host.hasNode()) {
            return request.command().installs();
        }
        return request.command() == Command.SETUP && (cluster.isComplete() || host.isConverting());
    }

    boolean includes(Host host) {
        return hosts.contains(host);
    }

    /** Whether the host has separate users after this command. */
    boolean separates(Host host) {
        return host.isSeparate() || includes(host);
    }

    /** Whether a node that may serve has to restart. */
    boolean restartsNodes() {
        return hosts.stream().anyMatch(UserSeparationPlanner::needsTurn);
    }

    private static boolean needsTurn(Host host) {
        return host.hasNode() && !(host.isConverting() && host.state() == Host.State.NONE);
    }

    void validate() {
        if (security == TlsSetup.BY_HAND) {
            plan.problem(
                    "TLS was set up by hand, so this script cannot give each host its own certificate (expected: \"tls.ca\" is"
                            + " /etc/muster/tls/ca.pem on all hosts)");
        }
        for (Host host : cluster.hosts()) {
            if (host.isConverting() && !includes(host)) {
                plan.problem(
                        host + ": its change to separate users was interrupted (expected: first the end of that); run: "
                                + request.setup());
            }
        }
        for (Host host : hosts) {
            if (host.hasPackage() && !host.facts().text("uses").equals(request.release())) {
                plan.problem(host + " has the package of " + host.facts().text("uses") + " (expected: "
                        + request.release() + "); install that package first");
            }
        }
        boolean isBlocked = request.command() == Command.SETUP
                && cluster.hosts().stream().anyMatch(host -> !separates(host))
                && cluster.hosts().stream().noneMatch(Host::isConverting);
        if (isBlocked) {
            plan.problem(String.join(" ", cluster.survey().absent().keySet())
                    + ": its units cannot be checked (expected: all hosts answer before the first one is converted); wait for"
                    + " it, or take it out with \"hosts.sh replace\" or \"hosts.sh remove\"");
        }
    }

    /** Refuses the command unless all units can start afterwards. Returns the hosts with units that save backups. */
    List<Host> checkUnits() {
        if (hosts.isEmpty()) {
            return List.of();
        }
        if (request.dryRun()) {
            plan.print("go on only if all units can start with separate users on " + PlanBuilder.names(hosts));
            return hosts.stream().filter(host -> host.facts().has("backups")).toList();
        }
        Map<String, Facts> answers = plan.ask(
                AnswerTopic.UNITS, hosts.stream().map(Host::destination).toList(), new Question.AskUnits());
        Function<Host, Facts> findings = host -> answers.getOrDefault(host.destination(), Facts.NONE);
        hosts.forEach(host -> judge(host, findings.apply(host)));
        plan.stopAtProblems();
        hosts.forEach(host -> findings.apply(host).all("note").forEach(note -> plan.say(host + ": " + note)));
        return hosts.stream().filter(host -> findings.apply(host).has("backup")).toList();
    }

    private void judge(Host host, Facts findings) {
        findings.all("problem").forEach(problem -> plan.problem(host + ": " + problem));
        if (findings.has("error") || !findings.has("checked")) {
            plan.problem(host + ": its units cannot be checked: "
                    + String.join("\n", findings.all("error")).strip());
        }
        if (security != TlsSetup.TLS && (findings.has("token") || findings.has("keeper-token"))) {
            plan.problem(host
                    + ": services can read a token of the keeper or the backups, and without TLS no certificate can take"
                    + " its place (expected: a cluster with TLS)");
        }
    }

    /**
     * Whether a host that is converted without a node restart has a running keeper. That keeper would lose its
     * registrations unless its new certificate is admitted first.
     */
    boolean changesRunningKeeper() {
        return cluster.hosts().stream().anyMatch(host -> includes(host) && !needsTurn(host) && host.hasKeeper());
    }

    /**
     * Converts the cluster's hosts that need no rolling restart: those without a node, and those whose node an
     * interrupted conversion has left stopped.
     */
    void convertIdleHosts() {
        plan.on(cluster.hosts(seat -> includes(seat.host()) && !needsTurn(seat.host())), new KeeperStep.Separate());
    }

    /** Returns the hosts whose node runs in the middle of a conversion. Nothing else may be started there. */
    List<Host> interrupted() {
        return hosts.stream()
                .filter(host -> host.isConverting() && needsTurn(host))
                .toList();
    }

    /** Converts the hosts whose nodes have to restart for it. The cluster has to be serving. */
    void convertNodes(RestartPlanner restarts) {
        restarts.convert(hosts.stream().filter(UserSeparationPlanner::needsTurn).toList());
    }

    void convertServiceHosts() {
        plan.on(services.hosts().stream().filter(this::includes).toList(), new KeeperStep.Separate());
    }

    /** Revokes the credentials that services could read, once no host that the cluster knows still needs them. */
    void revokeExposedCredentials() {
        if (!cluster.isComplete() || !services.leftOut().isEmpty() || !all().allMatch(this::separates)) {
            return;
        }
        List<Host> exposed = all().filter(
                        host -> host.facts().has("exposed") || (includes(host) && (host.hasNode() || host.hasKeeper())))
                .toList();
        if (security == TlsSetup.TLS && folder.hasCertificate(TlsDirectorySnapshot.KEEPER)) {
            plan.on(cluster.hosts().subList(0, 1), new AccessStep.RetireKeeper());
        }
        if (security == TlsSetup.TLS && !exposed.isEmpty()) {
            plan.done("services on " + PlanBuilder.names(exposed)
                    + " could read the keys of Muster until now, and the key of a node"
                    + " cannot be revoked. Restart the services with \"muster keeper replace\", so that they get their new home and close"
                    + " old files. Then replace the CA: hosts.sh renew --authority "
                    + String.join(" ", request.hosts()));
        }
        // The operator's key stays away from hosts for services, which are trusted less than those of nodes.
        plan.on(exposed, new AccessStep.RevokeTokens(cluster.hosts().get(0).destination()));
    }
}
