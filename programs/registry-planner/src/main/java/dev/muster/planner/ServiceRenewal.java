// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.ReleaseStep;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Renews the certificates of the services that {@code deploy} has installed. A host gets a key only if the directory of certificates
 * has a note of that deployment, because a compromised host could name any service. Immutable.
 */
record ServiceRenewal(TlsDirectorySnapshot folder, List<Host> hosts) {
    void install(PlanBuilder plan) {
        for (String service : services()) {
            plan.on(hostsOf(service, true), new ReleaseStep.InstallServiceCertificate(service));
        }
    }

    /**
     * Returns a message that names the service certificates which cannot be renewed, and the remedy; empty if there are
     * none.
     */
    Optional<String> omissions() {
        String omitted = services().stream()
                .filter(service -> !hostsOf(service, false).isEmpty())
                .map(service -> service + " on " + PlanBuilder.names(hostsOf(service, false)))
                .collect(Collectors.joining(", "));
        return Optional.of(omitted)
                .filter(text -> !text.isEmpty())
                .map(text -> "no new certificate for " + text + ", because " + folder.path()
                        + " has no note of such a deployment; repeat the last \"muster deploy\" with this directory and"
                        + " these names of hosts");
    }

    private List<String> services() {
        return hosts.stream()
                .flatMap(host -> host.facts().all("service").stream())
                .filter(Service.NAME.asMatchPredicate())
                .distinct()
                .sorted()
                .toList();
    }

    private List<Host> hostsOf(String service, boolean isNoted) {
        return hosts.stream()
                .filter(host -> host.facts().all("service").contains(service))
                .filter(host -> folder.hasDeployed(service, host) == isNoted)
                .toList();
    }
}
