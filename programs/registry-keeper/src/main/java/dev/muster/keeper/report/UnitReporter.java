// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.report;

import dev.muster.config.system.UnitReport;
import dev.muster.config.system.UnitReport.Drift;
import dev.muster.config.system.UnitReport.Fault;
import dev.muster.host.control.UnitPhase;
import dev.muster.host.control.UnitStatus;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.NameRules;
import dev.muster.keeper.rollout.HostUnits;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Describes all units of a keeper for the registry. Confined to the keeper's event loop. */
public final class UnitReporter {
    private static final Duration DRIFT_INTERVAL = Duration.ofSeconds(10);
    private static final int MAX_FILE_NAME_CHARS = 100;

    private final HostUnits units;
    private final Path manifests;
    private final Executor workers;
    private final UnaryOperator<String> deployers;

    private final Map<String, Observed> observed = new HashMap<>();

    /** When each invalid unit was first seen. */
    private final Map<String, Instant> invalidSince = new HashMap<>();

    /**
     * Creates a reporter.
     *
     * @param manifests the directory of the manifests
     * @param workers reads files
     * @param deployers returns who has deployed the manifest with a name; it must not block
     */
    public UnitReporter(HostUnits units, Path manifests, Executor workers, UnaryOperator<String> deployers) {
        this.units = units;
        this.manifests = manifests;
        this.workers = workers;
        this.deployers = deployers;
    }

    /** Returns the report of each unit, by its name. Has to be called at least once a second. */
    public Map<String, UnitReport> report(Instant now) {
        Map<String, UnitReport> reports = new TreeMap<>();
        for (Unit unit : units.all()) {
            reports.put(
                    unit.unit(),
                    observed.computeIfAbsent(unit.unit(), name -> new Observed())
                            .report(unit, now));
        }
        observed.keySet().retainAll(reports.keySet());
        invalidSince.keySet().retainAll(units.invalid().keySet());
        for (String name : units.invalid().keySet()) {
            String id = NameRules.isName(name) ? name : substitute(name);
            reports.putIfAbsent(id, invalid(id, invalidSince.computeIfAbsent(name, first -> now)));
        }
        return reports;
    }

    /** Derives a valid unit name from the name of a file that is not a valid unit name. */
    private static String substitute(String name) {
        String letters = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
        return "file-" + letters.substring(0, Math.min(letters.length(), MAX_FILE_NAME_CHARS)) + ".yaml";
    }

    private static UnitReport invalid(String name, Instant since) {
        return new UnitReport(
                name, true, UnitPhase.INVALID, Fault.INVALID, since.toEpochMilli(), "", "", "", false, Drift.NONE, 0);
    }

    /** What earlier observations of one unit have shown. */
    private final class Observed {
        private final FaultDetector faults = new FaultDetector();

        private Drift files = Drift.NONE;
        private long driftSinceMillis;
        private Instant nextCheck = Instant.MIN;
        private @Nullable DriftCheck check;
        private @Nullable CompletableFuture<Drift> checking;

        UnitReport report(Unit unit, Instant now) {
            UnitStatus status = unit.status();
            faults.observe(
                    status, unit.deployer().map(UnitDeployer::restarts).orElse(List.of()), unit.maxRestartTime(), now);
            boolean isDeploying =
                    unit.deployer().filter(UnitDeployer::isDeploying).isPresent();
            Drift drift = isDeploying || !unit.isWanted() ? Drift.NONE : drift(unit, status, now);
            if (drift == Drift.NONE) {
                driftSinceMillis = 0;
            } else if (driftSinceMillis == 0) {
                driftSinceMillis = now.toEpochMilli();
            }
            Manifest running = unit.deployer().map(UnitDeployer::deployed).orElse(unit.manifest());
            Fault fault = faults.fault();
            return new UnitReport(
                    running.name(),
                    unit.isWanted(),
                    // Report GAVE_UP also while the unit is being retried, so that the retries cause no writes to the
                    // registry.
                    fault == Fault.GAVE_UP ? UnitPhase.GAVE_UP : status.phase(),
                    fault,
                    fault == Fault.NONE
                            ? status.sinceMillis().orElse(0L)
                            : faults.since().toEpochMilli(),
                    running.release()
                            .or(() -> running.listing().map(Manifest.Listing::version))
                            .orElse(""),
                    deployers.apply(running.name()),
                    status.instance()
                            .map(key -> key.namespace() + "/" + key.service() + "/" + key.id())
                            .orElse(""),
                    isDeploying,
                    drift,
                    driftSinceMillis);
        }

        /** Returns the newest known drift, and starts the next check if it is due or the unit has changed. */
        private Drift drift(Unit unit, UnitStatus status, Instant now) {
            DriftCheck current = DriftCheck.of(unit);
            if (!current.equals(check)) {
                check = current;
                checking = null;
                files = Drift.NONE;
                nextCheck = now;
            }
            if (checking == null && !now.isBefore(nextCheck)) {
                checking = CompletableFuture.supplyAsync(() -> current.run(manifests), workers);
            } else if (checking != null && checking.isDone()) {
                CompletableFuture<Drift> result = checking;
                checking = null;
                nextCheck = now.plus(DRIFT_INTERVAL);
                files = result.join();
            }
            return status.changed().orElse(false) ? Drift.MANIFEST : files;
        }
    }
}
