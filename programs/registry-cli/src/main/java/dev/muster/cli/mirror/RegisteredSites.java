// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.mirror;

import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.output.SitesView;
import dev.muster.client.Consistency;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.site.FailoverReport;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.site.SiteReport;
import dev.muster.config.system.SystemNames;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Reads what the mirror has reported. Works without a majority. Stateless. */
public final class RegisteredSites {
    private RegisteredSites() {}

    /**
     * Returns the mirror's reports about other sites, or the reason why they cannot be read. Returns an empty view without an error if
     * the caller lacks the permission to list the sites.
     */
    public static SitesView read(MusterClient client, List<NodeAnswer<NodeStatus>> nodes, Instant now) {
        List<SiteReport> sites = List.of();
        try {
            sites = ClusterAvailability.isUnreachable(nodes) ? List.of() : sites(client);
            if (sites.isEmpty()) {
                return SitesView.NONE;
            }
            boolean isAttended = !instances(client, "locks", MirrorNames.LOCK).isEmpty();
            List<FailoverReport> failovers = instances(client, SystemNames.NAMESPACE, MirrorNames.FAILOVERS).stream()
                    .map(instance -> FailoverReport.of(instance.metadata()))
                    .toList();
            return new SitesView(sites, isAttended, failovers, now, "");
        } catch (MusterException e) {
            boolean isDenied = e.reason() == MusterException.Reason.PERMISSION_DENIED
                    || e.reason() == MusterException.Reason.UNAUTHENTICATED;
            return sites.isEmpty() && isDenied
                    ? SitesView.NONE
                    : new SitesView(List.of(), false, List.of(), now, e.detail());
        }
    }

    private static List<SiteReport> sites(MusterClient client) {
        return instances(client, SystemNames.NAMESPACE, MirrorNames.SITES).stream()
                .map(each -> SiteReport.of(each.id(), each.status() == InstanceStatus.UP, each.metadata()))
                .filter(report -> report.order() > 0)
                .sorted(Comparator.comparingInt(SiteReport::order))
                .toList();
    }

    private static List<ServiceInstance> instances(MusterClient client, String namespace, String service) {
        return client.lookup(LookupQuery.of(service)
                        .namespace(namespace)
                        .withNotServing()
                        .consistency(Consistency.LOCAL))
                .instances();
    }
}
