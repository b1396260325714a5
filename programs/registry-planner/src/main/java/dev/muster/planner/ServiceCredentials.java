// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.Admission;
import dev.muster.planner.step.CertificateStep;
import dev.muster.planner.step.Declaration;
import dev.muster.planner.step.ReleaseStep;
import java.util.List;

/**
 * Gives a service its principal, and its hosts its certificate. Once they have both, a deployment needs no directory of
 * certificates. For one plan.
 */
final class ServiceCredentials {
    private final Service service;
    private final TlsDirectorySnapshot folder;
    private final List<ServiceState> hosts;
    private final List<Host> needy;
    private final boolean admits;

    ServiceCredentials(Service service, TlsDirectorySnapshot folder, List<ServiceState> hosts) {
        this.service = service;
        this.folder = folder;
        this.hosts = hosts.stream()
                .filter(host -> !host.host().authorities().isEmpty())
                .toList();
        this.needy = this.hosts.stream()
                .filter(host -> !host.facts().has("certificate") || wouldMissRenewals(host.host()))
                .map(ServiceState::host)
                .toList();
        this.admits = !needy.isEmpty()
                || this.hosts.stream()
                        .anyMatch(host -> !host.facts().words("keyspaces").containsAll(service.keyspaces()));
    }

    /**
     * Whether the TLS directory lacks the record of this deployment, so that renewals would skip the host. That happens after the directory
     * was lost and recreated.
     */
    private boolean wouldMissRenewals(Host host) {
        return folder.canIssue() && folder.isKnownTo(host) && !folder.hasDeployed(service.name(), host);
    }

    void validate(PlanBuilder plan) {
        if (!admits) {
            return;
        }
        String name = service.name();
        String expected = " (expected: the directory that hosts.sh has created for this cluster, because " + name
                + (needy.isEmpty()
                        ? " needs the right to a keyspace"
                        : " needs a certificate on " + PlanBuilder.names(needy))
                + "); name it with --tls";
        if (!hosts.stream().allMatch(host -> folder.isKnownTo(host.host()))) {
            plan.problem(folder.path() + " does not have the CA of these hosts" + expected);
        } else if (!needy.isEmpty() && !folder.canIssue()) {
            plan.problem(folder.path() + " has no ca-key.pem" + expected);
        } else if (folder.credential().isEmpty()) {
            plan.problem(folder.path() + " has no certificate of an operator" + expected);
        }
        if (folder.nodes().containsKey(name)) {
            plan.problem(name + " is the name of a node in " + folder.path()
                    + " (expected: another name for the service); rename its manifest");
        } else if (!needy.isEmpty() && folder.hasCertificate(name) && !folder.isOfService(name)) {
            plan.problem(
                    folder.path() + "/" + name + ".pem was not issued by \"muster deploy\", and its key may be that"
                            + " of a person (expected: no such file); rename the manifest, or move that certificate and its key aside");
        }
    }

    /**
     * Admits the service and issues its certificate. Call this before any host is changed, because the registry refuses a foreign
     * principal. Readmits the service whenever the directory allows it, because restoring an older backup removes a principal without the
     * hosts knowing.
     */
    void admit(PlanBuilder plan) {
        boolean canAdmit = !hosts.isEmpty()
                && folder.credential().isPresent()
                && folder.isOfService(service.name())
                && folder.isKnownTo(hosts.get(0).host());
        if (admits || canAdmit) {
            plan.add(new Declaration.Credential(folder.credential().orElseThrow()));
            Admission admission = new Admission(
                    service.name(),
                    service.keyspaces(),
                    service.namespace(),
                    hosts.get(0).host().facts().text("endpoints"));
            plan.add(admits ? new ReleaseStep.AdmitService(admission) : new ReleaseStep.ReadmitService(admission));
        }
        if (!needy.isEmpty() && !folder.hasCertificate(service.name())) {
            plan.add(new ReleaseStep.CreateNote(service.name() + ".service"));
            plan.add(new CertificateStep.Issue(List.of(service.name())));
        }
    }

    /** Installs the certificate and records the deployment. Call this after the service's user has been created on the hosts. */
    void install(PlanBuilder plan) {
        plan.on(needy, new ReleaseStep.InstallServiceCertificate(service.name()));
        plan.on(needy, new ReleaseStep.NoteServiceHosts());
        if (admits && !service.keyspaces().isEmpty()) {
            plan.on(
                    hosts.stream().map(ServiceState::host).toList(),
                    new ReleaseStep.NoteKeyspaces(service.keyspaces()));
        }
    }
}
