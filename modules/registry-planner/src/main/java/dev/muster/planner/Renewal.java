// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.stream.Stream;

/**
 * The three forms of the command renew. For one plan.
 *
 * <p>The old authority does not sign the new one: its path length is 0, so clients in Go would refuse the chain.
 * Dropping it restarts the nodes, because TLS checks a certificate only in the handshake, and a restart ends
 * connections without failed calls.
 */
final class Renewal {
    private final Command command;
    private final Folder folder;
    private final Cluster cluster;
    private final Certificates certificates;
    private final Layout layout;
    private final Restarts restarts;
    private final ServiceRenewal deployed;
    private final PlanBuilder plan;

    Renewal(
            Input input,
            Cluster cluster,
            Certificates certificates,
            Layout layout,
            Restarts restarts,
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

    void validate(Security security) {
        boolean hasReplaced = !folder.replaced().isEmpty();
        if (command.renews() && security != Security.TLS) {
            plan.problem("the cluster does not use TLS (expected: certificates to renew)");
        } else if (command == Command.RENEW && folder.isReplacing()) {
            plan.problem("the authority is being replaced (expected: first the end of that); run: "
                    + certificates.renew("--drop-old "));
        } else if (command == Command.AUTHORITY && hasReplaced && folder.canIssue() && !folder.isReplacing()) {
            plan.problem(
                    "the last replacement of the authority has not ended on all hosts (expected: first the end of that, which"
                            + " also gives the new authority to hosts that missed it); run: "
                            + certificates.renew("--drop-old "));
        } else if (command == Command.DROP_OLD && folder.isReplacing()) {
            // Such a service would lose its access.
            deployed.omissions().ifPresent(plan::problem);
        } else if (command == Command.DROP_OLD && !hasReplaced) {
            plan.problem(folder.path() + " has no authority that was replaced (expected: one, after "
                    + certificates.renew("--authority ") + ")");
        }
    }

    void renewCertificates() {
        certificates.issue(layout.announceCertificates());
        plan.add(StepKind.RENEW, List.of());
        install();
        plan.done("the certificates of "
                + (cluster.hosts().size() + layout.services().hosts().size()) + " hosts are renewed");
        deployed.omissions().ifPresent(text -> {
            throw plan.fail(PlanBuilder.INCOMPLETE, text);
        });
    }

    /** The nodes keep their certificates until the old authority is dropped, because clients need the new ca.pem for new ones. */
    void addAuthority() {
        List<String> clients = layout.announceCertificates();
        if (folder.trusted().isEmpty()) {
            Stream<String> authorities = cluster.survey().installed().stream()
                    .flatMap(host -> host.authorities().stream())
                    .distinct();
            String nodes = String.join(",", Certificates.owners(cluster.seats()));
            plan.add(
                    StepKind.REPLACE_FOLDER,
                    Stream.concat(Stream.of(nodes), authorities).toList());
            plan.done(folder.path()
                    + " has the certificate authority and the certificate of the operator: keep it in a safe place");
            plan.done(folder.path()
                    + " is new. Certificates of clients are lost with the old folder; to issue others, run: muster tls"
                    + " add NAME");
        } else {
            plan.add(StepKind.ADD_AUTHORITY, List.of());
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
        plan.add(StepKind.AWAIT_CERTIFICATES, List.of());
        plan.on(cluster.hosts(), StepKind.AWAIT);
        if (folder.isReplacing()) {
            plan.add(StepKind.DROP_AUTHORITY, List.of());
            trust();
        }
        restarts.restartNodes();
        // Hosts that did not answer still have certificates of the old authority, by which the script recognizes them.
        if (cluster.isComplete() && layout.services().leftOut().isEmpty()) {
            plan.add(StepKind.FORGET_AUTHORITY, List.of());
        }
        plan.done("the nodes trust only the new authority. Copy " + folder.path() + "/ca.pem to all clients");
    }

    /** The nodes come first, so that a host for services that fails cannot keep their certificates old. */
    private void install() {
        plan.on(cluster.hosts(), StepKind.INSTALL_CERTIFICATES);
        plan.on(layout.services().hosts(), StepKind.INSTALL_CLIENT_CERTIFICATES);
        deployed.install(plan);
    }

    private void trust() {
        plan.on(cluster.hosts(), StepKind.INSTALL_AUTHORITIES);
        plan.on(layout.services().hosts(), StepKind.INSTALL_AUTHORITIES);
        plan.add(StepKind.AWAIT_CERTIFICATES, List.of());
    }
}
