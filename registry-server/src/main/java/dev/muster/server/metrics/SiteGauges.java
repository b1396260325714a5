// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import dev.muster.config.site.FailoverReport;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.site.SiteReport;
import dev.muster.config.site.SiteState;
import dev.muster.config.system.SystemNames;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The metrics of other sites. They are computed for each page. Stateless. */
final class SiteGauges {
    private SiteGauges() {}

    static void add(MetricFactory factory, Supplier<RegistryState> current) {
        factory.gauge(
                "muster_site_state",
                "1 for the state of each site that a mirror copies, 0 for the other states.",
                series -> {
                    RegistryState registry = current.get();
                    for (SiteReport site : sites(registry)) {
                        for (SiteState state : SiteState.values()) {
                            series.call(site.state(isAttended(registry)) == state ? 1 : 0, site.name(), state.text());
                        }
                    }
                },
                "site",
                "state");
        factory.gauge(
                "muster_site_copies_age_seconds",
                "Time since the last contact of the mirror with a site. 0 with contact, NaN if unknown.",
                series -> {
                    RegistryState registry = current.get();
                    for (SiteReport site : sites(registry)) {
                        Optional<Duration> age = site.age(isAttended(registry), Instant.now());
                        series.call(age.map(time -> (double) time.toSeconds()).orElse(Double.NaN), site.name());
                    }
                },
                "site");
        factory.gauge(
                "muster_site_failovers",
                "Local services that have instances of other sites, by their rule: below or always.",
                series -> {
                    List<FailoverReport> all = reports(current.get(), MirrorNames.FAILOVERS)
                            .map(each -> FailoverReport.of(each.toInstance().getMetadataMap()))
                            .toList();
                    int always =
                            (int) all.stream().filter(FailoverReport::isAlways).count();
                    series.call(always, "always");
                    series.call(all.size() - always, "below");
                },
                "rule");
    }

    /** Returns the reports of the sites. Their number is capped, to bound the series if another program registers such instances. */
    private static List<SiteReport> sites(RegistryState registry) {
        return reports(registry, MirrorNames.SITES)
                .limit(MirrorNames.MAX_SITES)
                .map(each -> SiteReport.of(
                        each.id(), each.serving(), each.toInstance().getMetadataMap()))
                .toList();
    }

    private static boolean isAttended(RegistryState registry) {
        return registry.catalog().instance(LockInstanceNames.key(MirrorNames.LOCK)) != null;
    }

    private static Stream<InstanceRecord> reports(RegistryState registry, String name) {
        ServiceEntry service = registry.catalog().service(new ServiceName(SystemNames.NAMESPACE, name));
        return service == null ? Stream.of() : service.instances().stream();
    }
}
