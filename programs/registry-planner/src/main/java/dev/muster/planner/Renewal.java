// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.CertificateStep;
import dev.muster.planner.step.NodeStep;
import java.util.List;
import java.util.stream.Stream;

/**
 * The three forms of the command renew. For one plan.
 *
 * <p>The old CA does not cross-sign the new one: the old CA's path length constraint is 0, so clients in Go would
 * refuse the chain. Dropping the old CA restarts the nodes, because TLS checks a certificate only in the handshake, and
 * a restart ends connections without failed calls.
 */
final class Renewal {
    private final Command command;
    private final TlsDirectorySnapshot folder;
    private final Cluster cluster;
    private final CertificatePlanner certificates;
    private final UserLayout layout;
    private final RestartPlanner restarts;
    private final ServiceRenewal deployed;
    private final PlanBuilder plan;

    Renewal(
            PlannerInput input,
            Cluster cluster,
            CertificatePlanner certificates,
            UserLayout layout,
            RestartPlanner restarts,
            PlanBuilder plan) {
        this.layout = layout;
        this.command = input.request().command();
        this.folder = input.folder();
        this.cluster = cluster;
        this.certificates = certificates;
        this.restarts = restarts;
        this.deployed = new ServiceRenewal(
                folder,
                Stream.concat(cluster.hosts().stream(), layout.services().hosts().stream())
                        .toList());
        this.plan = plan;
    }

    void validate(TlsSetup security) {
        boolean hasReplaced = !folder.replaced().isEmpty();
        if (command.renews() && security != TlsSetup.TLS) {
            plan.problem("the cluster does not use TLS (expected: certificates to renew)");
        } else if (command == Command.RENEW && folder.isReplacing()) {
            plan.problem("the authority is being replaced (expected: first the end of that); run: "
                    + certificates.renew("--drop-old "));
        } else if (command == Command.AUTHORITY && hasReplaced && folder.canIssue() && !folder.isReplacing()) {
            plan.problem(
                    "the last replacement of the authority has not ended on all hosts (expected: first the end of that, which"
                            + " also gives the new authority to hosts that missed it); run: "
                            + certificates.renew("--drop-old "));
        } else if (command == Command.AUTHORITY
                && folder.trusted().isEmpty()
                && commonAuthorities().isEmpty()) {
            plan.problem("the hosts have no authority in common (expected: one in /etc/muster/tls/ca.pem of all);"
                    + " copy that file from a host that you trust to the others");
        } else if (command == Command.DROP_OLD && folder.isReplacing()) {
            // Refuses if a deployed service would get no new certificate, because it would lose its access.
            deployed.omissions().ifPresent(plan::problem);
        } else if (command == Command.DROP_OLD && !hasReplaced) {
            plan.problem(folder.path() + " has no authority that was replaced (expected: one, after "
                    + certificates.renew("--authority ") + ")");
        }
    }

    /**
     * Returns the CAs that the hosts of all nodes trust. Only this intersection is used, so that a single host cannot
     * make all others trust a CA of its own.
     */
    private List<String> commonAuthorities() {
        List<List<String>> lists = cluster.survey().installed().stream()
                .map(Host::authorities)
                .filter(authorities -> !authorities.isEmpty())
                .toList();
        return lists.stream()
                .flatMap(List::stream)
                .distinct()
                .filter(authority -> lists.stream().allMatch(list -> list.contains(authority)))
                .toList();
    }

    void renewCertificates() {
        certificates.issue(layout.announceCertificates());
        plan.add(new CertificateStep.Renew());
        install();
        plan.done("the certificates of "
                + (cluster.hosts().size() + layout.services().hosts().size()) + " hosts are renewed");
        deployed.omissions().ifPresent(text -> {
            throw plan.fail(PlanBuilder.INCOMPLETE, text);
        });
    }

    /**
     * Adds a new CA. The nodes keep their certificates until the old CA is dropped, because clients need the new ca.pem to trust new ones.
     */
    void addAuthority() {
        List<String> clients = layout.announceCertificates();
        if (folder.trusted().isEmpty()) {
            String nodes = String.join(",", CertificatePlanner.owners(cluster.seats()));
            plan.add(new CertificateStep.ReplaceFolder(nodes, commonAuthorities()));
            plan.done(folder.path()
                    + " has the certificate authority and the certificate of the operator: keep it in a safe place");
            plan.done(folder.path()
                    + " is new. Certificates of clients are lost with the old folder; to issue others, run: muster tls"
                    + " add NAME");
        } else {
            plan.add(new CertificateStep.AddAuthority());
            certificates.issue(clients);
        }
        trust();
        deployed.omissions().ifPresent(plan::say);
        plan.done("the nodes trust a new authority besides the old one. Copy ca.pem and the new certificates from "
                + folder.path() + " to all clients. Then run: " + certificates.renew("--drop-old "));
    }

    /** Gives the nodes certificates of the new authority, makes them trust only that one, and ends all older connections. */
    void dropAuthority() {
        certificates.issue(layout.announceCertificates());
        install();
        plan.add(new CertificateStep.AwaitCertificates());
        plan.on(cluster.hosts(), new NodeStep.Await());
        if (folder.isReplacing()) {
            plan.add(new CertificateStep.DropAuthority());
            trust();
        }
        restarts.restartNodes();
        // Keeps the record of the old CA while hosts are missing: the script recognizes them by their old certificates.
        if (cluster.isComplete() && layout.services().leftOut().isEmpty()) {
            plan.add(new CertificateStep.ForgetAuthority());
        }
        plan.done("the nodes trust only the new authority. Copy " + folder.path() + "/ca.pem to all clients");
    }

    /** Installs the certificates, on the nodes first, so that a failing host for services cannot block their renewal. */
    private void install() {
        plan.on(cluster.hosts(), new CertificateStep.InstallCertificates());
        plan.on(layout.services().hosts(), new CertificateStep.InstallClientCertificates());
        deployed.install(plan);
    }

    private void trust() {
        plan.on(cluster.hosts(), new CertificateStep.InstallAuthorities());
        plan.on(layout.services().hosts(), new CertificateStep.InstallAuthorities());
        plan.add(new CertificateStep.AwaitCertificates());
    }
}
