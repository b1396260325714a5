// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;

/** How the nodes protect their connections. No command changes this for an existing cluster. */
enum TlsSetup {
    PLAINTEXT,
    /** With certificates that the script installs. */
    TLS,
    /** Somebody has set up TLS with other files. The script can neither install certificates nor act as the operator. */
    BY_HAND;

    static TlsSetup decide(Request request, Cluster cluster, PlanBuilder plan) {
        Survey survey = cluster.survey();
        List<String> modes = survey.hosts().stream()
                .flatMap(host -> host.facts().find("manual-tls").stream())
                .toList();
        if (!modes.isEmpty()) {
            refuseCertificates(request, survey, modes.stream().allMatch("allow"::equals), plan);
            requirePlaintext(request, cluster, plan);
            return BY_HAND;
        }
        if (cluster.isNew()
                ? request.insecure()
                : survey.hosts().stream().noneMatch(host -> host.facts().has("tls"))) {
            requirePlaintext(request, cluster, plan);
            return PLAINTEXT;
        }
        if (request.insecure()) {
            plan.problem("the cluster uses TLS (expected: no --insecure)");
        }
        return TLS;
    }

    /**
     * Refuses commands that need certificates if TLS was set up by hand. In the mode "allow", nodes without certificates can still join.
     */
    private static void refuseCertificates(Request request, Survey survey, boolean allowsPlaintext, PlanBuilder plan) {
        String reason =
                "TLS was set up by hand, so this script has no certificates for this cluster (expected: \"tls.ca\" is"
                        + " /etc/muster/tls/ca.pem on all hosts)";
        if (request.command().renews()) {
            throw plan.refuse(reason + "; run \"muster tls renew\", and copy the files to the hosts");
        }
        if (!allowsPlaintext
                && (request.command().changesMembers() || !survey.fresh().isEmpty())) {
            throw plan.refuse(reason + "; install new nodes by hand, and change the members with \"muster members\"");
        }
    }

    private static void requirePlaintext(Request request, Cluster cluster, PlanBuilder plan) {
        for (Host host : cluster.survey().fresh()) {
            if (!request.insecure()) {
                plan.problem(host + ": the cluster does not use TLS: whoever reaches port " + cluster.port() + " or "
                        + (cluster.port() + 1)
                        + " can read and change the registry (expected: --insecure, which says that you trust"
                        + " the network)");
            } else if (!host.authorities().isEmpty()) {
                plan.problem(host
                        + ": /etc/muster/tls has certificates (expected: none with --insecure); remove that folder");
            }
        }
    }
}
