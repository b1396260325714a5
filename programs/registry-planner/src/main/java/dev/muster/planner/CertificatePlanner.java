// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.config.system.SystemNames;
import dev.muster.planner.step.CertificateStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that the operator's TLS directory belongs to this cluster, and decides which certificates to issue. For one
 * plan.
 */
final class CertificatePlanner {
    private static final String EXPECTED = "(expected: the folder that hosts.sh created for this cluster)";

    private final Request request;
    private final TlsDirectorySnapshot folder;
    private final Cluster cluster;
    private final UserLayout layout;
    private final PlanBuilder plan;

    CertificatePlanner(PlannerInput input, Cluster cluster, UserLayout layout, PlanBuilder plan) {
        this.layout = layout;
        this.request = input.request();
        this.folder = input.folder();
        this.cluster = cluster;
        this.plan = plan;
    }

    void validate() {
        if (cluster.isNew()) {
            requireUnusedFolder();
        } else if (folder.trusted().isEmpty()) {
            requireLostFolder();
        } else {
            requireFolderOfCluster();
        }
        for (Cluster.Seat seat : cluster.seats()) {
            // Rejects a node named like a client, because its host would receive that client's key.
            if (isNameOfAClient(seat.member().node())) {
                plan.problem(seat.host() + " has the node " + seat.member().node()
                        + " (expected: another name than that of a key in " + folder.path()
                        + " that no host may have)");
            } else if (seat.host().hasNode() && !request.adds(seat.host().destination())) {
                requireOwnNode(seat);
            }
        }
    }

    /**
     * Refuses the command if the other hosts and the TLS directory assign another node to a host than the host does
     * itself. A compromised host would otherwise get the key of that node from a renewal, or prepare that by having
     * its {@code peers} written to the other hosts. For the same reason, a renewal is refused if only absent hosts could tell.
     */
    private void requireOwnNode(Cluster.Seat seat) {
        Host host = seat.host();
        String claimed = seat.member().node();
        List<Peers> others = cluster.survey().installed().stream()
                .filter(other -> !other.equals(host))
                .map(Host::peers)
                .toList();
        List<String> byHosts = others.stream()
                .flatMap(peers -> peers.on(host.destination()).stream())
                .map(PeerEntry::node)
                .toList();
        // A certificate overrules the other hosts only if they have missed the addition of its node.
        Stream<String> byFolder = folder.nodes().keySet().stream()
                .filter(node -> folder.certifies(node, host.name()))
                .filter(node -> byHosts.isEmpty()
                        || others.stream()
                                .allMatch(peers -> peers.withNode(node).isEmpty()));
        List<String> assigned =
                Stream.concat(byHosts.stream(), byFolder).distinct().toList();
        if (!assigned.isEmpty() && !assigned.contains(claimed)) {
            plan.problem(host + " has the node " + claimed + " (expected: " + String.join(" or ", assigned)
                    + ", which the other hosts or " + folder.path() + " assign to it); check \"node\" and \"peers\" in"
                    + " /etc/muster/muster.yaml on each host");
        } else if (assigned.isEmpty()
                && others.isEmpty()
                && !cluster.isComplete()
                && request.command().renews()) {
            plan.problem("nothing confirms that " + host + " has the node " + claimed
                    + " (expected: an answer from the host of another node, or the name " + host.name()
                    + " in a certificate in " + folder.path()
                    + "); repeat the command when one more host answers");
        }
    }

    private boolean isNameOfAClient(String name) {
        return Set.of("ca", TlsDirectorySnapshot.OPERATOR).contains(name)
                || name.matches("(keeper|backup|" + SystemNames.NOTIFIER_ROLE + ")(\\..*)?")
                || (folder.hasCertificate(name) && !folder.nodes().containsKey(name) && !name.matches("n\\d+"));
    }

    /** Returns the name of the certificate with which the script uses the cluster. */
    String credential() {
        return issues() ? TlsDirectorySnapshot.OPERATOR : folder.credential().orElseThrow();
    }

    /**
     * Creates the authority if there is none, and the certificates that are missing.
     *
     * @param clients those of keepers and backups
     */
    void issue(List<String> clients) {
        if (folder.trusted().isEmpty()) {
            plan.add(new CertificateStep.CreateAuthority(owners(cluster.seats())));
            plan.done(folder.path()
                    + " has the certificate authority and the certificate of the operator: keep it in a safe place");
            return;
        }
        List<Cluster.Seat> outdated = cluster.seats().stream()
                .filter(this::hasCertificateOfAnotherHost)
                .toList();
        outdated.forEach(seat ->
                plan.add(new CertificateStep.DiscardCertificate(seat.member().node())));
        List<String> missing = new ArrayList<>(owners(cluster.seats().stream()
                .filter(seat -> outdated.contains(seat)
                        || !folder.hasCertificate(seat.member().node()))
                .toList()));
        Stream.concat(Stream.of(TlsDirectorySnapshot.OPERATOR), clients.stream())
                .filter(name -> !folder.hasCertificate(name))
                .forEach(missing::add);
        if (!missing.isEmpty()) {
            plan.add(new CertificateStep.Issue(missing));
        }
    }

    /** Returns the nodes as {@code muster tls} expects them. */
    static List<String> owners(List<Cluster.Seat> seats) {
        return seats.stream()
                .map(seat -> seat.member().node() + "=" + seat.member().place() + "+"
                        + seat.host().address())
                .toList();
    }

    /** Returns whether the command may issue certificates, and so needs the complete TLS directory. */
    boolean issues() {
        return request.command().renews()
                || layout.issuesCertificates()
                || !cluster.survey().fresh().isEmpty();
    }

    /**
     * Returns whether the existing certificate of a new node was issued for another host. A restore may use new machines, and a repeated
     * "up" may list the hosts in another order.
     */
    private boolean hasCertificateOfAnotherHost(Cluster.Seat seat) {
        String node = seat.member().node();
        if (seat.host().hasNode() || !folder.hasCertificate(node)) {
            return false;
        }
        return RestoreRules.isWanted(request, cluster)
                ? !folder.certifies(node, seat.host().address())
                : cluster.isNew() && !folder.certifies(node, seat.host());
    }

    /**
     * Checks that a new cluster may use the TLS directory. It may if an interrupted run has created the directory, or
     * if the directory belonged to the cluster whose backup is restored. Otherwise, a certificate for a host outside
     * this command means that another cluster may still run there.
     */
    private void requireUnusedFolder() {
        if (folder.trusted().isEmpty()) {
            return;
        }
        List<String> others = folder.nodes().entrySet().stream()
                .filter(node -> cluster.hosts().stream().noneMatch(host -> folder.certifies(node.getKey(), host)))
                .flatMap(node -> node.getValue().stream())
                .distinct()
                .toList();
        if (!others.isEmpty() && !RestoreRules.isWanted(request, cluster)) {
            plan.problem(
                    folder.path() + " has the certificates of another cluster, with the hosts "
                            + String.join(" ", others)
                            + " (expected: a folder for each cluster); name another one with --tls, or name all hosts of that cluster");
        } else if (!folder.canIssue() && !isPrepared()) {
            plan.problem(folder.path()
                    + " has no ca-key.pem, which issues certificates (expected: the whole folder, or none)");
        }
    }

    /** Whether the folder has all certificates that a new cluster needs. */
    private boolean isPrepared() {
        return layout instanceof SharedLayout
                && folder.hasCertificate(TlsDirectorySnapshot.OPERATOR)
                && folder.hasCertificate(TlsDirectorySnapshot.KEEPER)
                && cluster.seats().stream()
                        .allMatch(seat ->
                                folder.hasCertificate(seat.member().node()) && !hasCertificateOfAnotherHost(seat));
    }

    private void requireLostFolder() {
        String problem = folder.path() + " has no ca.pem " + EXPECTED;
        if (request.command() != Command.AUTHORITY) {
            plan.problem(problem + "; name it with --tls. If it is lost, run: " + renew("--authority "));
        } else if (!folder.files().isEmpty()) {
            plan.problem(problem + "; if that folder is lost, name an empty one");
        }
    }

    private void requireFolderOfCluster() {
        for (Host host : cluster.survey().installed()) {
            if (!folder.isKnownTo(host)) {
                plan.problem(host + ": /etc/muster/tls has no certificates of the authority in " + folder.path() + " "
                        + EXPECTED + "; name it with --tls");
            } else if (!request.command().renews()
                    && folder.canIssue()
                    && !host.authorities().equals(folder.trusted())) {
                String option = folder.isReplacing()
                        ? "--authority "
                        : folder.replaced().isEmpty() ? "" : "--drop-old ";
                plan.problem(host + " trusts other authorities than those in " + folder.path()
                        + " (expected: the same); run: " + renew(option));
            }
        }
        if (issues() && !folder.canIssue() && request.command() != Command.AUTHORITY) {
            plan.problem(folder.path() + " has no ca-key.pem, which issues certificates " + EXPECTED
                    + "; if it is lost, run: " + renew("--authority "));
        } else if (folder.credential().isEmpty()) {
            plan.problem(folder.path()
                    + " has no certificate with which this script can use the cluster (expected: operator.pem and"
                    + " operator-key.pem, or those of a person)");
        }
    }

    /**
     * Returns the command line of {@code hosts.sh renew} with this option and the cluster's present hosts, for advice
     * in messages.
     */
    String renew(String option) {
        return "hosts.sh renew " + option + request.presentHosts();
    }
}
