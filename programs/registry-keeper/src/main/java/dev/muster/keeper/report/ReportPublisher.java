// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.report;

import dev.muster.client.Change;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.Position;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.config.system.SystemNames;
import dev.muster.config.system.UnitNames;
import dev.muster.config.system.UnitReport;
import dev.muster.host.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the reports of this host's units in the registry. Each report is an instance of a system service for this host.
 * The publisher watches that service and writes only the differences, so the same code repairs the reports after an
 * outage, a restore or an acknowledged loss. Thread-safe.
 *
 * <p>It writes only while the keeper is registered. Otherwise two keepers with one host name would overwrite each other forever.
 */
public final class ReportPublisher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReportPublisher.class);

    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration REFUSED_RETRY = Duration.ofSeconds(30);
    private static final int BATCH = 64;

    /** How often the same changes may be written without a lasting effect, before the publisher slows down. */
    private static final int MAX_REPETITIONS = 3;

    private static final Set<Reason> OF_AN_OUTAGE = EnumSet.of(
            Reason.UNAVAILABLE, Reason.NOT_LEADER, Reason.UNKNOWN_OUTCOME, Reason.STALE_TERM, Reason.TOO_OLD);

    private static final Endpoint PLACEHOLDER = new Endpoint("none", "none", UnitNames.PLACEHOLDER_HOST, 1);

    private final MusterClient client;
    private final String service;
    private final BooleanSupplier isRegistered;
    private final Supplier<List<String>> aliases;
    private final InstantSource clock;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("muster-reports"));

    private volatile @Nullable Map<String, UnitReport> desired;
    private volatile boolean isRefused;

    // The following fields are confined to the thread.
    private @Nullable ServiceView view;
    private @Nullable String knownAliases;
    private @Nullable Position written;
    private List<Change> lastChanges = List.of();
    private int repetitions;
    private Instant nextAttempt = Instant.MIN;

    /** The inputs of the last comparison that found no difference. */
    private List<Object> compared = List.of();

    /**
     * Starts the publisher. The caller owns the client.
     *
     * @param isRegistered whether the registry lists this keeper
     * @param aliases returns the names and addresses of this host; it may block
     */
    public ReportPublisher(
            MusterClient client,
            String host,
            BooleanSupplier isRegistered,
            Supplier<List<String>> aliases,
            InstantSource clock) {
        this.client = client;
        this.service = UnitNames.service(host);
        this.isRegistered = isRegistered;
        this.aliases = aliases;
        this.clock = clock;
        var _ = thread.scheduleWithFixedDelay(this::tick, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Sets the reports of all units, by name. Returns at once. */
    public void publish(Map<String, UnitReport> reports) {
        if (!reports.equals(desired)) {
            desired = reports;
        }
    }

    /** Whether the last attempt has failed for another reason than an outage, so that the registry may have outdated reports. */
    public boolean isRefused() {
        return isRefused;
    }

    private void tick() {
        Map<String, UnitReport> reports = desired;
        if (!isRegistered.getAsBoolean()) {
            // Look up the aliases again later, because the host may have another address when it is registered again.
            knownAliases = null;
        } else if (reports != null && !clock.instant().isBefore(nextAttempt)) {
            try {
                reconcile(reports);
            } catch (MusterException e) {
                if (OF_AN_OUTAGE.contains(e.reason())) {
                    LOG.debug("cannot publish the state of the units yet", e);
                } else {
                    refused(e.detail());
                }
            } catch (RuntimeException e) {
                refused(e.toString());
            }
        }
    }

    private void refused(String reason) {
        if (!isRefused && !thread.isShutdown()) {
            LOG.warn(
                    "cannot publish the state of the units, so 'muster ps' shows them as unknown (expected: a keeper that may"
                            + " read and register {}/{}): {}",
                    SystemNames.NAMESPACE,
                    service,
                    reason);
        }
        isRefused = true;
        nextAttempt = clock.instant().plus(REFUSED_RETRY);
    }

    private void reconcile(Map<String, UnitReport> reports) {
        view = view == null ? client.view(SystemNames.NAMESPACE, service) : view;
        Optional<MusterException> problem = view.problem();
        if (problem.isPresent()) {
            throw problem.get();
        }
        ServiceSnapshot listed = view.current().orElse(null);
        if (listed == null || lacksLastWrite(listed.position())) {
            return;
        }
        knownAliases = knownAliases == null ? String.join(",", aliases.get()) : knownAliases;
        List<Object> inputs = List.of(reports, listed.position(), knownAliases);
        if (!inputs.equals(compared)) {
            List<Change> changes = changes(listed, reports, knownAliases);
            write(changes);
            compared = changes.isEmpty() ? inputs : List.of();
            repetitions = !changes.isEmpty() && changes.equals(lastChanges) ? repetitions + 1 : 0;
            lastChanges = changes;
        }
        if (repetitions >= MAX_REPETITIONS) {
            refused("somebody overwrites the reports, or has overridden their metadata");
            return;
        }
        isRefused = false;
    }

    private void write(List<Change> changes) {
        for (int first = 0; first < changes.size(); first += BATCH) {
            written = client.writeAllDirect(changes.subList(first, Math.min(changes.size(), first + BATCH)))
                    .position();
        }
    }

    /** Whether the view has not seen the last write yet, so that a comparison would repeat it. */
    private boolean lacksLastWrite(Position listed) {
        return written != null
                && view != null
                && written.epochId() == listed.epochId()
                && view.revision() < written.revision();
    }

    private List<Change> changes(ServiceSnapshot listed, Map<String, UnitReport> reports, String hostAliases) {
        Map<String, Map<String, String>> missing = new TreeMap<>();
        reports.forEach((unit, report) -> {
            Map<String, String> metadata = new TreeMap<>(report.toMetadata());
            metadata.put(UnitNames.ALIASES, hostAliases);
            missing.put(unit, metadata);
        });
        List<Change> changes = new ArrayList<>();
        for (ServiceInstance instance : listed.all()) {
            if (!missing.containsKey(instance.id())) {
                changes.add(Change.deregister(instance.key()));
            } else if (instance.metadata().equals(missing.get(instance.id()))) {
                missing.remove(instance.id());
            }
        }
        missing.forEach((id, metadata) ->
                changes.add(Change.register(ServiceInstance.of(InstanceKey.of(SystemNames.NAMESPACE, service, id))
                        .endpoint(PLACEHOLDER)
                        .metadata(metadata))));
        return changes;
    }

    /** Stops publishing. The reports stay in the registry. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
