// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import com.google.common.collect.Streams;
import dev.muster.bridge.RunningCheckers;
import dev.muster.core.RegistryState;
import dev.muster.server.backup.BackupFolderCounter;
import dev.muster.server.check.CheckCensus;
import dev.muster.server.fleet.Fleet;
import dev.muster.server.fleet.FleetCountsSnapshot;
import dev.muster.server.fleet.VisibleFleet;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.ExpiringCredential;
import dev.muster.v1.Problem;
import dev.muster.v1.Reason;
import dev.muster.v1.StatusResponse;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All metrics of a node. Components record their measurements here; the {@link #page} shows them. Every series exists from
 * the beginning, so that rules and dashboards find it before the first event. Thread-safe.
 *
 * <p>What {@code muster status} shows has no metrics of its own: the page reads the same status, see {@link #followStatus}.
 */
public final class NodeMetrics {
    private static final double MILLIS_PER_SECOND = 1_000;
    private static final List<String> CERTIFICATE_USES = List.of("node", "authority");

    private final StatusGauges status = new StatusGauges();
    private final RaftMetrics raft;
    private final CallMetrics calls;
    private final ServiceMetrics services;
    private final MemoryMetrics memory;
    private final Gauge diskFree;
    private final Gauge diskReserve;
    private final Gauge differingMembers;
    private final Gauge backup;
    private final MetricsPage page;
    private volatile Supplier<Map<String, Instant>> certificates = Map::of;
    private volatile Supplier<List<ExpiringCredential>> credentials = List::of;
    private volatile Predicate<String> maySeeClients = identity -> false;
    private volatile IntSupplier keepers = () -> 0;
    private volatile Supplier<RegistryState> state = RegistryState::empty;
    private volatile LongSupplier clock = () -> 0;
    private volatile @Nullable Fleet fleet;
    private volatile Supplier<CompletableFuture<List<Problem>>> problems = NodeMetrics::starting;

    /** {@code version} is the release of this node. */
    public NodeMetrics(String version) {
        PrometheusRegistry registry = new PrometheusRegistry();
        MetricFactory factory = new MetricFactory(registry);
        this.page = new PrometheusPage(registry);
        this.raft = new RaftMetrics(factory);
        this.calls = new CallMetrics(factory);
        this.services = new ServiceMetrics(factory);
        this.memory = new MemoryMetrics(factory);
        this.diskFree = factory.gauge("muster_disk_free_bytes", "Free space on the disk of the data directory.");
        this.diskReserve = factory.gauge("muster_disk_reserve_bytes", "Space to keep free there: disk.reserve.");
        this.differingMembers = factory.gauge(
                "muster_state_differing_members",
                "Other members whose registry differed from that of this node in the last comparison.");
        this.backup = factory.gauge(
                "muster_backup_last_success_timestamp_seconds",
                "The newest backup that this node has sent contains all changes until this time. 0 after a start.");
        factory.gauge(
                "muster_tls_certificate_expiry_timestamp_seconds",
                "When the certificate of this node and the last trusted CA expire. 0 without TLS.",
                series -> {
                    Map<String, Instant> expiry = certificates.get();
                    CERTIFICATE_USES.forEach(use -> series.call(
                            (double) expiry.getOrDefault(use, Instant.EPOCH).getEpochSecond(), use));
                },
                "use");
        factory.gauge(
                "muster_keepers",
                "Keepers that are listed. Each one supervises the processes of its host.",
                series -> series.call(keepers.getAsInt()));
        factory.gauge(
                "muster_backups",
                "Directories with regular backups that are listed, by the result of the last attempt.",
                series -> {
                    BackupFolderCounter.Regular counts =
                            BackupFolderCounter.regular(state.get().catalog());
                    series.call(counts.good(), "good");
                    series.call(counts.failing(), "failing");
                },
                "state");
        factory.gauge(
                "muster_backup_due_timestamp_seconds",
                "When the next regular backup is or was due, in the directory where that is earliest. 0 without such backups.",
                series -> series.call((double)
                        BackupFolderCounter.regular(state.get().catalog()).due()));
        factory.gauge(
                "muster_followed_backups",
                "Directories of followed backups, by whether they keep up, are behind, or have lost their process.",
                series -> {
                    BackupFolderCounter.Followed counts =
                            BackupFolderCounter.followed(state.get().catalog());
                    series.call(counts.current(), "current");
                    series.call(counts.stale(), "stale");
                    series.call(counts.ended(), "ended");
                },
                "state");
        factory.gauge(
                "muster_namespace_quota_used_ratio",
                "The used part of its quota in the namespace where that is highest. 0 without such quotas.",
                series -> series.call(fullestNamespace(state.get())));
        addChecks(factory);
        addAbsences(factory);
        CredentialGauges.add(factory, () -> credentials.get());
        SiteGauges.add(factory, () -> state.get());
        new KeyspaceGauges(() -> state.get(), () -> clock.getAsLong()).addTo(factory);
        registry.register(status);
        registry.register(
                new SlowGauges<>(() -> census("", FleetCountsSnapshot::ofAll), FleetGauges::gauges, System::nanoTime));
        registry.register(new SlowGauges<>(this::openProblems, ProblemGauges::gauges, System::nanoTime));
        Info.builder()
                .name("muster_build_info")
                .help("The release of this node.")
                .labelNames("version")
                .register(registry)
                .setLabelValues(version);
    }

    private void addChecks(MetricFactory factory) {
        CheckCensus census = new CheckCensus(() -> state.get());
        factory.gauge(
                "muster_checks",
                "Health checks of instances, by their result or by why they do not run.",
                series -> census.counts()
                        .forEach((each, count) -> series.call(count, each.name().toLowerCase(Locale.ROOT))),
                "state");
        factory.gauge(
                "muster_checkers",
                "Checkers of all groups that run.",
                series -> series.call(new RunningCheckers(state.get()).count()));
    }

    private void addAbsences(MetricFactory factory) {
        MaintenanceAbsenceCounter absences = new MaintenanceAbsenceCounter(() -> state.get());
        factory.gauge(
                "muster_maintenance_absent_instances",
                "Instances that have left during maintenance that still lasts.",
                series -> series.call(absences.instances()));
        factory.gauge(
                "muster_maintenance_absent_keepers",
                "Keepers that have left a host that is in maintenance.",
                series -> series.call(absences.keepers()));
    }

    /** The metrics of the replicated log. */
    public RaftMetrics raft() {
        return raft;
    }

    /** The metrics of the client port. */
    public CallMetrics calls() {
        return calls;
    }

    /** The metrics of leases and watches. */
    public ServiceMetrics services() {
        return services;
    }

    /** The metrics of the memory budget and of the circuit breaker. */
    public MemoryMetrics memory() {
        return memory;
    }

    /** The page that Prometheus reads. */
    public MetricsPage page() {
        return page;
    }

    /** Collects what this principal may read, for the {@link ServicesPage}. */
    public CompletableFuture<ServicesPage.Content> census(String identity) {
        return census(
                identity,
                visible -> new ServicesPage.Content(
                        FleetCountsSnapshot.of(visible), maySeeClients.test(identity) ? credentials.get() : List.of()));
    }

    private <T> CompletableFuture<T> census(String identity, Function<VisibleFleet, T> count) {
        Fleet started = fleet;
        if (started == null) {
            return starting();
        }
        try {
            return started.read(identity, -1, count);
        } catch (ReplicaException busy) {
            return CompletableFuture.failedFuture(busy);
        }
    }

    private CompletableFuture<List<Problem>> openProblems() {
        try {
            return problems.get();
        } catch (ReplicaException busy) {
            return CompletableFuture.failedFuture(busy);
        }
    }

    private static <T> CompletableFuture<T> starting() {
        return CompletableFuture.failedFuture(
                ReplicaException.of(Reason.REASON_UNAVAILABLE, "this node is starting; ask another one"));
    }

    /** Sets the source of the open problems. */
    public void followProblems(Supplier<CompletableFuture<List<Problem>>> current) {
        problems = current;
    }

    /** Sets the source of the service and host metrics. */
    public void followFleet(Fleet current) {
        fleet = current;
    }

    /** Sets the source of the status metrics. It is called once per scrape. */
    public void followStatus(Supplier<StatusResponse> current) {
        status.follow(current);
    }

    /** Sets the source of the number of listed keepers. */
    public void followKeepers(IntSupplier current) {
        keepers = current;
    }

    /** Sets the state from which the metrics of backups, health checks, keyspaces and sites are computed. */
    public void followState(Supplier<RegistryState> current, LongSupplier epochMillis) {
        clock = epochMillis;
        state = current;
    }

    /** Sets the source of the certificate expiry times. The keys of its map are {@code node} and {@code authority}. */
    public void followCertificates(Supplier<Map<String, Instant>> expiry) {
        certificates = expiry;
    }

    /** Sets the source of the expiring client credentials. Only principals that match {@code maySeeNames} see their names. */
    public void followCredentials(Supplier<List<ExpiringCredential>> expiring, Predicate<String> maySeeNames) {
        maySeeClients = maySeeNames;
        credentials = expiring;
    }

    /** Records the free space and the reserve of the data disk. */
    public void onDiskMeasured(long freeBytes, long reserveBytes) {
        diskFree.set((double) freeBytes);
        diskReserve.set((double) reserveBytes);
    }

    /** Records how many other members had a different state in the last comparison. */
    public void onStatesCompared(int differing) {
        differingMembers.set(differing);
    }

    /** Records that a client has received a backup with all changes until this time, in epoch milliseconds. */
    public void onBackup(long untilMillis) {
        backup.set(untilMillis / MILLIS_PER_SECOND);
    }

    /** Returns the highest quota usage of any namespace, as a ratio. The page is public, so it names no namespace. */
    private static double fullestNamespace(RegistryState state) {
        return Streams.stream(state.shares().limited())
                .mapToDouble(name -> (double) state.catalog().namespaces().of(name)
                        / state.shares().quotaOf(name).bytes())
                .max()
                .orElse(0);
    }
}
