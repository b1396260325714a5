// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.ServiceInstance;
import dev.muster.config.site.FailoverReport;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.system.SystemNames;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.sites.FailoverRule;
import dev.muster.sync.sites.MirrorSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which instances of other sites the local services should have. Not thread-safe.
 *
 * <p>An id that would be too long is shortened, and ends with a hash. The mirror logs why a failover ends, and warns if
 * the service is left without a serving instance.
 *
 * <p>A rule adds no pod whose address and port an own instance of the service has, even a draining one. The dry run and
 * the log warn if the pods and the own instances of a service share no endpoint name.
 */
final class Failovers {
    static final ServiceName REPORTS = new ServiceName(SystemNames.NAMESPACE, MirrorNames.FAILOVERS);

    private final MirrorSettings sites;
    private final List<SiteCopyPolicy> sources;
    private final FollowedCluster local;
    private final MirrorLog log;

    /** The running failovers: the local services that currently list copies from other sites. */
    private final Map<ServiceName, FailoverReport> running = new TreeMap<>();

    /** The end time of the failover for each service whose own instances suffice again. */
    private final Map<ServiceName, Long> returns = new LinkedHashMap<>();

    private boolean isActive;

    Failovers(MirrorSettings sites, List<SiteCopyPolicy> sources, FollowedCluster local, MirrorLog log) {
        this.sites = sites;
        this.sources = sources;
        this.local = local;
        this.log = log;
        local.follower().pin(REPORTS);
    }

    /** Keeps a view of a local service, also of an empty one, while another site could serve it. Returns whether it has a rule. */
    boolean follow(ServiceName service) {
        if (sites.ruleOf(service).isEmpty()) {
            return false;
        }
        if (sources.stream().anyMatch(source -> source.services().contains(service))) {
            local.follower().pin(service);
        } else {
            local.follower().unpin(service);
        }
        return true;
    }

    /**
     * Follows the services for which a previous mirror has reported a failover, but for which this mirror's
     * configuration file has no rule, so that their copies are removed.
     */
    void followReported() {
        for (FailoverReport report : reported()) {
            String[] name = report.service().split("/", -1);
            if (name.length == 2
                    && sites.ruleOf(ServiceName.of(name[0], name[1])).isEmpty()) {
                local.follower().pin(ServiceName.of(name[0], name[1]));
            }
        }
    }

    /** Returns the failovers that the last active mirror has listed. */
    List<FailoverReport> reported() {
        return local.known(REPORTS).stream()
                .map(report -> FailoverReport.of(report.metadata()))
                .toList();
    }

    /** Processes a new list of a local service. Returns whether the {@link #reports} have changed. */
    boolean observe(ServiceName service, long now) {
        List<String> used = sitesIn(local.known(service));
        Optional<FailoverRule> rule = sites.ruleOf(service);
        if (used.isEmpty() || rule.isEmpty()) {
            FailoverReport ended = running.remove(service);
            if (ended != null && isActive) {
                log.tell(describeEnd(service, ended.sites(), now));
            }
            return ended != null;
        }
        FailoverReport report =
                new FailoverReport(service.toString(), used, rule.get().belowText());
        boolean isNew = !report.equals(running.put(service, report));
        if (isNew && isActive) {
            log.tell(report.sentence());
        }
        return isNew;
    }

    private String describeEnd(ServiceName service, List<String> used, long now) {
        String end = service + " has no instances of other sites any more: ";
        int own = countOwn(service, local.known(service));
        if (own >= sites.ruleOf(service).orElseThrow().below()) {
            return end + "its own instances suffice";
        }
        String causes = used.stream()
                .map(site -> sources.stream()
                        .filter(source -> source.site().name().equals(site))
                        .map(source -> source.whyWithdrawn(service, now))
                        .findFirst()
                        .orElse(site + " is not in the file"))
                .collect(Collectors.joining(", "));
        return own == 0 ? "warning: " + end + causes + "; nothing serves it now" : end + causes;
    }

    private int countOwn(ServiceName service, List<ServiceInstance> listed) {
        return (int) local.takingRequests(service, listed).stream()
                .filter(instance -> !InstanceCopier.isCopy(instance))
                .count();
    }

    List<ServiceInstance> reports() {
        return running.values().stream()
                .map(report -> InstanceCopier.report(REPORTS, report.service().replace('/', ':'), report.metadata()))
                .toList();
    }

    /** Returns the copies that a local service with this list should have. */
    List<ServiceInstance> wanted(ServiceName service, List<ServiceInstance> listed, long now) {
        Optional<FailoverRule> rule = sites.ruleOf(service);
        if (rule.isEmpty()) {
            return List.of();
        }
        int own = countOwn(service, listed);
        if (own < rule.get().below()) {
            returns.remove(service);
            return SiteContribution.choose(
                    offers(service, listed, now).toList(), own, rule.get().below());
        }
        List<String> used = sitesIn(listed);
        if (used.isEmpty()) {
            returns.remove(service);
            return List.of();
        }
        if (now
                >= returns.computeIfAbsent(
                        service, any -> now + sites.returnAfter().toMillis())) {
            return List.of();
        }
        return offers(service, listed, now)
                .filter(offer -> offer.hasContact() && used.contains(offer.site()))
                .flatMap(offer -> offer.instances().stream())
                .toList();
    }

    /** Reports each service whose failover is due to end. */
    void sweep(long now, Consumer<ServiceName> due) {
        returns.keySet().retainAll(running.keySet());
        returns.forEach((service, time) -> {
            if (now >= time) {
                due.accept(service);
            }
        });
    }

    /** Becomes the active mirror, and logs the failovers that it takes over. Only the active mirror logs failovers. */
    void takeOver() {
        if (!isActive) {
            isActive = true;
            running.values().forEach(report -> log.tell(report.sentence()));
            for (FailoverReport report : reported()) {
                sites.lackOf(report)
                        .ifPresent(lack -> log.tell(
                                "warning: removing copies from " + report.service() + ": the file lacks " + lack));
            }
        }
    }

    /**
     * Enters standby, and resets the timers that end failovers: a standby mirror does not see whether the own instances
     * suffice all the time.
     */
    void standBy() {
        isActive = false;
        returns.clear();
    }

    private Stream<SiteContribution> offers(ServiceName service, List<ServiceInstance> listed, long now) {
        List<ServiceInstance> own = listed.stream()
                .filter(instance -> !InstanceCopier.isCopy(instance))
                .toList();
        return sources.stream().map(source -> source.offer(service, own, now));
    }

    private static List<String> sitesIn(List<ServiceInstance> listed) {
        return listed.stream()
                .flatMap(instance -> InstanceCopier.siteInService(instance).stream())
                .distinct()
                .toList();
    }
}
