// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.config.FileProblem;
import dev.muster.config.YamlDocument;
import dev.muster.planner.step.ReleaseStep;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides whether the hosts of a service have its current secrets. Secrets come only from the operator, never from another host. Immutable. */
record ServiceSecrets(Request request, TlsDirectorySnapshot folder) {
    /** Whether the host has the secrets that the command brings. True if it brings none. */
    boolean areOn(ServiceState host) {
        return given().orElse(host.secrets()).equals(host.secrets());
    }

    /** Refuses a deployment without secrets if a host lacks those of the others. */
    void validate(List<ServiceState> hosts, PlanBuilder plan) {
        String name = request.service().name();
        String remedy = " (expected: the current secrets on each host); add --secrets FILE to \"muster deploy\"";
        if (given().isPresent()) {
            if (FileProblem.unchecked(() -> YamlDocument.parse(request.service().manifest()))
                    .has("environment-file")) {
                plan.say("warning: a variable in the environment-file of " + name
                        + ".yaml overrides a secret with the same name");
            }
        } else if (differ(hosts)) {
            plan.problem(difference(hosts) + remedy);
        } else if (folder.hasNotedSecrets(name)) {
            hosts.stream()
                    .filter(host -> host.secrets().isEmpty() && host.has(ServiceState.NONE))
                    .forEach(host -> plan.problem(host.host() + " lacks the secrets of " + name + remedy));
        }
    }

    /**
     * Records in the TLS directory whether the service has secrets, so that a later deployment that names only new
     * hosts can detect that they lack them. Warns if the hosts have different secrets.
     */
    void finish(List<ServiceState> hosts, PlanBuilder plan) {
        String name = request.service().name();
        if (differ(hosts)) {
            plan.say("warning: " + difference(hosts) + "; \"muster deploy\" with --secrets gives them the same");
        }
        given().filter(digest -> digest.isEmpty() == folder.hasNotedSecrets(name)
                        && folder.isKnownTo(hosts.get(0).host()))
                .ifPresent(digest -> plan.add(
                        digest.isEmpty()
                                ? new ReleaseStep.DeleteLocalFiles(List.of(TlsDirectorySnapshot.secretsNote(name)))
                                : new ReleaseStep.CreateNote(TlsDirectorySnapshot.secretsNote(name))));
    }

    private Optional<String> given() {
        return request.serviceOptions().secrets();
    }

    private static boolean differ(List<ServiceState> hosts) {
        return hosts.stream().map(ServiceState::secrets).distinct().count() > 1;
    }

    private String difference(List<ServiceState> hosts) {
        Map<String, List<Host>> groups = hosts.stream()
                .collect(Collectors.groupingBy(
                        ServiceState::secrets,
                        LinkedHashMap::new,
                        Collectors.mapping(ServiceState::host, Collectors.toList())));
        return "the hosts have different secrets for " + request.service().name() + ": "
                + groups.entrySet().stream()
                        .map(group -> (group.getKey().isEmpty() ? "none on " : "one set on ")
                                + PlanBuilder.names(group.getValue()))
                        .collect(Collectors.joining(", "));
    }
}
