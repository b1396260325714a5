// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import java.util.HashSet;
import java.util.Set;

/**
 * Replaces the connections that began with an earlier certificate of the client. Each stays in use until a probe on the replacement
 * connection has succeeded, because a node may not trust the new certificate yet. For the same reason, a failed probe does not count as
 * a failure of the node.
 */
final class CertificateRollover {
    private final NodeAddressTable nodes;
    private final RouterEffects actions;
    /** The replacement routes that are being probed. */
    private final Set<Route> successors = new HashSet<>();

    CertificateRollover(NodeAddressTable nodes, RouterEffects actions) {
        this.nodes = nodes;
        this.actions = actions;
    }

    /** Marks all routes as using the old certificate. That includes the spare routes, because new calls may use them later. */
    void begin() {
        nodes.currentRoutes().forEach(route -> route.hasOldCertificate = true);
        nodes.spareRoutes.forEach(route -> route.hasOldCertificate = true);
    }

    /** Opens and probes a replacement for each outdated route that has none yet. */
    void probeSuccessors(Runnable afterProbe) {
        for (Route old : nodes.currentRoutes()) {
            if (old.hasOldCertificate
                    && successors.stream().noneMatch(route -> route.address().equals(old.address()))) {
                Route successor = nodes.spareRoute(old.address());
                successors.add(successor);
                actions.probe(successor, report -> {
                    successors.remove(successor);
                    if (report.serves() && nodes.isCurrent(old)) {
                        nodes.makeCurrent(successor);
                    }
                    afterProbe.run();
                });
            }
        }
    }

    boolean uses(Route route) {
        return successors.contains(route);
    }
}
