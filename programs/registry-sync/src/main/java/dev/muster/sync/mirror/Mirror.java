// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSummary;
import dev.muster.config.ValueParsers;
import dev.muster.config.site.MirrorNames;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.kubernetes.SitePodFollower;
import dev.muster.sync.reconcile.ReservedNameRules;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.Site;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * One process of a mirror. It follows all sites, and writes while it holds the lock. It stores nothing: the copies and reports in the
 * local registry are all that a successor needs. Confined to the thread that calls {@link #tick}, which never blocks.
 *
 * <p>The lock is {@code muster.mirror}, and the reports are the services {@code muster/mirror} and
 * {@code muster/mirror.failover}. The commands, the console and the metrics read these three. The report of an
 * unreachable site is down, which the top line of the console does not count as a service in trouble. An idle mirror
 * creates no revisions.
 *
 * <p>Only the configuration file of the active mirror applies. That file also determines which site is nearest: the
 * mirror measures no latency. A mirror that stands by warns if its file lacks a site or a rule, and logs each affected
 * service when it takes over. The copies in the namespaces of a deleted site expire within {@code stale} plus 65 s. The
 * dry run and the mirror warn if a namespace for copies has local instances, or a failover rule, which would never
 * apply. The dry run also warns of endpoints that do not answer and of patterns that match nothing, and refuses a file
 * in which two site names lead to the same cluster.
 */
public final class Mirror {
    public static final long TICK_MILLIS = 50;

    private static final long SWEEP_MILLIS = 500;
    private static final long GRACE_MILLIS = 5_000;

    /**
     * The connection to one cluster.
     *
     * @param client for the local cluster, its session has {@link MirrorSettings#stale} as its ttl
     * @param lister starts a linearizable listing of all services
     */
    public record Connection(MusterClient client, Supplier<CompletableFuture<List<ServiceSummary>>> lister) {}

    /**
     * What a mirror needs of its process.
     *
     * @param id a unique id of this process
     * @param nanoTime the clock of all decisions
     * @param wallClock for reports
     * @param releaser closes a lock that is lost, without blocking
     * @param log takes lines for the operator, without blocking
     */
    public record Platform(
            String id,
            LongSupplier nanoTime,
            Supplier<Instant> wallClock,
            Consumer<MusterLock> releaser,
            Consumer<String> log) {}

    private final MirrorSettings sites;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private final MirrorLog log;
    private final FollowedCluster local;
    private final MirrorLeadership tenure;
    private final List<SiteCopyPolicy> sources = new ArrayList<>();
    private final List<SiteReporter> reporters = new ArrayList<>();
    private final Failovers failovers;
    private final ServiceWriter writer;

    private boolean isInformed;
    private boolean isActive;
    private long nextSweep;

    /** Begins to follow the clusters. Waits for none of them. {@code pods} is called for Kubernetes sites, {@code others} for the rest. */
    public Mirror(
            MirrorSettings sites,
            Connection home,
            Function<Site, Connection> others,
            Function<Site, SitePodFollower> pods,
            Platform platform) {
        this.sites = sites;
        this.nanoTime = platform.nanoTime();
        this.startNanos = nanoTime.getAsLong();
        this.log = new MirrorLog(platform.log());
        this.local = new FollowedCluster(
                home, name -> sites.isForCopies(name) || sites.ruleOf(name).isPresent(), sites);
        this.tenure = new MirrorLeadership(home.client(), local, platform.id(), platform.releaser());
        for (Site site : sites.all()) {
            RemoteSite origin = site.kubernetes().isPresent()
                    ? new RemoteKubernetesSite(site, sites, pods.apply(site), local, log)
                    : new RemoteMusterSite(new FollowedCluster(others.apply(site), site::selects, sites), local);
            SiteCopyPolicy source = new SiteCopyPolicy(site, sites, origin, local);
            sources.add(source);
            reporters.add(new SiteReporter(source, sites, local, platform.wallClock(), log));
        }
        this.failovers = new Failovers(sites, sources, local, log);
        this.writer = new ServiceWriter(home.client(), local, tenure, this::wanted, sites::isForCopies);
        log.tell("this mirror stands by until it has the lock " + MirrorNames.LOCK);
    }

    /**
     * Runs the work that is due. Call it every {@link #TICK_MILLIS} ms.
     *
     * @throws MusterException if the local registry refuses this mirror permanently
     */
    public void tick() {
        long now = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos);
        local.poll(now, service -> changedHere(service, now));
        sources.forEach(source -> source.poll(now, service -> changedAt(source, service)));
        pollTenure(now);
        if (now >= nextSweep) {
            nextSweep = now + SWEEP_MILLIS;
            sweep(now);
        }
        if (isActive) {
            tenure.recordLease(now);
            writer.poll(now);
        }
    }

    private void pollTenure(long now) {
        isInformed = isInformed
                || local.follower()
                        .hasReportedAll(view ->
                                view.problem().filter(CallFailures::isRefusal).isPresent());
        boolean isNew = tenure.poll(now, isInformed);
        if (isActive != tenure.term().getAsBoolean()) {
            isActive = !isActive;
            log.tell(isActive ? "this mirror is active" : "this mirror has lost its lock, and stands by");
        }
        if (!isActive) {
            reporters.forEach(reporter -> reporter.standBy(now));
            failovers.standBy();
        } else if (isNew) {
            failovers.takeOver();
            failovers.followReported();
            local.follower().services().forEach(this::compareSoon);
            nextSweep = now;
        }
    }

    private void changedHere(ServiceName service, long now) {
        for (SiteCopyPolicy source : sources) {
            source.site().originalOf(service).ifPresent(original -> {
                source.track(original, now);
                changedAt(source, original);
                warnOfOwnInstances(source.site(), service, now);
            });
        }
        if (failovers.observe(service, now)) {
            compareSoon(Failovers.REPORTS);
        }
        compareSoon(service);
    }

    private void warnOfOwnInstances(Site site, ServiceName forCopies, long now) {
        local.known(forCopies).stream()
                .filter(instance -> !InstanceCopier.isCopy(instance))
                .findFirst()
                .ifPresent(
                        own -> log.warn("the name of the site " + site.name(), site.sharedNamespace(own.key()), now));
    }

    private void changedAt(SiteCopyPolicy source, ServiceName service) {
        compareSoon(source.site().copyOf(service));
        if (failovers.follow(service)) {
            compareSoon(service);
        }
    }

    private void compareSoon(ServiceName service) {
        boolean isReport = service.equals(SiteReporter.REPORTS) || service.equals(Failovers.REPORTS);
        if (isActive && (isReport || !ReservedNameRules.isNamespace(service.namespace()))) {
            writer.compareSoon(service);
        }
    }

    private void sweep(long now) {
        sources.forEach(source -> source.sweep(now, service -> changedAt(source, service)));
        failovers.sweep(now, this::compareSoon);
        reporters.forEach(reporter -> reporter.update(now, writer));
        compareSoon(SiteReporter.REPORTS);
        if (!isActive) {
            warnOfAnotherFile(now);
        }
        if (now >= GRACE_MILLIS) {
            warn(now);
        }
    }

    private void warn(long now) {
        for (SiteCopyPolicy source : sources) {
            if (isActive && source.hasStaleCopies()) {
                log.warn(
                        "removing stale copies of the site " + source.site().name(),
                        "it has not confirmed them for " + ValueParsers.text(sites.staleOf(source.site())),
                        now);
            }
        }
        tenure.problem().ifPresent(problem -> log.warn("waiting for the local registry", problem.detail(), now));
        writer.problem(service -> ReservedNameRules.isNamespace(service.namespace()))
                .ifPresent(problem -> log.warn("reports are missing", problem, now));
    }

    private void warnOfAnotherFile(long now) {
        List<String> reported = local.known(SiteReporter.REPORTS).stream()
                .map(ServiceInstance::id)
                .sorted()
                .toList();
        List<String> named = sites.all().stream().map(Site::name).sorted().toList();
        sites.lackOf(reported, failovers.reported()).ifPresent(lack -> log.warn("the file", lack, now));
        if (now > 2 * SiteCopyPolicy.CONTACT_MILLIS && !reported.isEmpty() && !reported.equals(named)) {
            log.warn(
                    "the active mirror has other sites",
                    reported + " (expected: " + named + "); give all mirrors of this cluster the same file",
                    now);
        }
    }

    private List<ServiceInstance> wanted(ServiceName service, List<ServiceInstance> listed, long now) {
        if (service.equals(SiteReporter.REPORTS)) {
            return reporters.stream()
                    .flatMap(reporter -> reporter.wanted().stream())
                    .toList();
        }
        if (service.equals(Failovers.REPORTS)) {
            return failovers.reports();
        }
        for (SiteCopyPolicy source : sources) {
            Optional<ServiceName> original = source.site().originalOf(service);
            if (original.isPresent()) {
                // Track the service now, because the view may have a list that has not been passed on yet.
                source.track(original.get(), now);
                return source.wanted(original.get(), now);
            }
        }
        return failovers.wanted(service, listed, now);
    }

    /** Hands over to another mirror, after the last tick. Blocks. */
    void resign() {
        log.tell(
                isActive
                        ? "this mirror stops; its copies stay for the next mirror, and expire without one"
                        : "this mirror stops; it was standing by");
        tenure.resign();
    }
}
