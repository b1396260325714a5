// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.sites;

import dev.muster.config.site.FailoverReport;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.ReservedNameRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings of a mirror. Immutable.
 *
 * @param all the other sites, the nearest one first
 * @param stale how long copies stay listed after the mirror has stopped. For a site that is a Muster cluster, also how long they stay
 *     while the mirror cannot reach that site
 * @param returnAfter how long a service must have enough local instances again before its failover ends
 * @param failover the failover rules; the first one that matches a service applies
 */
public record MirrorSettings(List<Site> all, Duration stale, Duration returnAfter, List<FailoverRule> failover) {

    /** Copies the lists. */
    public MirrorSettings {
        all = List.copyOf(all);
        failover = List.copyOf(failover);
    }

    /** Returns how long the copies of a site stay listed while the mirror cannot reach that site. */
    public Duration staleOf(Site site) {
        return site.kubernetes().map(KubernetesSettings::stale).orElse(stale);
    }

    /** Whether a local service is in a namespace for copies. */
    public boolean isForCopies(ServiceName local) {
        return all.stream().anyMatch(site -> site.originalOf(local).isPresent());
    }

    /** Returns the failover rule that applies to a local service. */
    public Optional<FailoverRule> ruleOf(ServiceName local) {
        return failover.stream()
                .filter(rule -> rule.services().matches(local.namespace(), local.service()))
                .findFirst()
                .filter(rule -> !ReservedNameRules.isNamespace(local.namespace()) && !isForCopies(local));
    }

    /** Returns a warning if these settings lack a site or a failover rule that the active mirror has reported. */
    public Optional<String> lackOf(List<String> reportedSites, List<FailoverReport> failovers) {
        return Stream.concat(
                        reportedSites.stream().map(this::lackOfSite),
                        failovers.stream().map(this::lackOf))
                .flatMap(Optional::stream)
                .findFirst()
                .map(lack -> "it lacks " + lack
                        + ", unlike that of the last active mirror, so a takeover removes those instances"
                        + " from the local services at once; give all mirrors of this cluster the same file");
    }

    /**
     * Returns what these settings lack to continue the reported failover: the first missing site, or else the missing failover rule.
     * Empty if they lack nothing.
     */
    public Optional<String> lackOf(FailoverReport report) {
        String[] name = report.service().split("/", -1);
        if (name.length != 2) {
            return Optional.empty();
        }
        return report.sites().stream()
                .flatMap(site -> lackOfSite(site).stream())
                .findFirst()
                .or(() -> ruleOf(ServiceName.of(name[0], name[1])).isPresent()
                        ? Optional.empty()
                        : Optional.of("a rule for " + report.service()));
    }

    private Optional<String> lackOfSite(String name) {
        return all.stream().anyMatch(site -> site.name().equals(name))
                ? Optional.empty()
                : Optional.of("the site " + name);
    }
}
