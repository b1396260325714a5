// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.context;

import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.keeper.disk.LogGuard;
import dev.muster.keeper.edge.Readiness;
import dev.muster.keeper.edge.RouteFileUpdater;
import dev.muster.keeper.incident.DumpAnalysis;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.incident.IncidentJournal;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.probe.ProbeRunner;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.process.Signals;
import dev.muster.keeper.registration.Confirmation;
import dev.muster.keeper.registration.UnitRegistrations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components that all units of a keeper share.
 *
 * @param data the keeper's data folder
 * @param clock the clock for all decisions
 * @param random the source of jitter
 * @param loop the keeper's event loop
 * @param workers threads for blocking operations
 * @param processes finds processes of this host
 * @param signals sends signals to processes
 * @param launcher starts processes
 * @param prober runs health checks
 * @param ports allocates ports for units
 * @param journal the journal of incidents
 * @param archive the archive of diagnostics bundles
 * @param analyzer analyses the heap dumps in that archive
 * @param onIncident is called after each new incident in the journal
 * @param logs guards the logs of running processes
 * @param secrets the values that are hidden in the output of each unit
 * @param proxies the routes of each unit
 * @param ownInstances the instances of all units, for the routes
 * @param namespace the namespace of units whose manifest does not set one
 * @param hasRegistry whether the keeper has endpoints; without them it lists nothing
 * @param defaultUser the user of units whose manifest names none; empty for the user of the keeper
 */
public record KeeperContext(
        Path data,
        InstantSource clock,
        RandomGenerator random,
        Executor loop,
        Executor workers,
        Processes processes,
        Signals signals,
        Launcher launcher,
        ProbeRunner prober,
        PortAllocator ports,
        IncidentJournal journal,
        IncidentArchive archive,
        DumpAnalysis analyzer,
        Consumer<Incident> onIncident,
        LogGuard logs,
        KnownSecrets secrets,
        Map<String, RouteFileUpdater> proxies,
        Supplier<Map<InstanceKey, Readiness>> ownInstances,
        String namespace,
        boolean hasRegistry,
        Optional<String> defaultUser) {
    private static final Logger LOG = LoggerFactory.getLogger(KeeperContext.class);

    /** The log file of the process in this slot. */
    public Path log(String unit, int slot) {
        return data.resolve("logs").resolve(unit + (slot == 0 ? "" : "+2") + ".log");
    }

    /** The file for the output of the program that made the unit's last failed deployment fail. */
    public Path failedLog(String unit) {
        return data.resolve("logs").resolve(unit + "+failed.log");
    }

    /** The cache directories of the units. */
    public UnitCaches caches() {
        return new UnitCaches(data);
    }

    /** The namespace in which the keeper lists a unit. */
    public String namespaceOf(Manifest manifest) {
        return manifest.listing()
                .map(Manifest.Listing::namespace)
                .filter(named -> !named.isEmpty())
                .orElse(namespace);
    }

    /** The service in which the keeper lists a process, as {@code NAMESPACE/SERVICE}. */
    public Optional<String> listedAs(Manifest manifest) {
        return manifest.listing()
                .filter(listing -> hasRegistry)
                .map(listing -> namespaceOf(manifest) + "/" + listing.service());
    }

    /**
     * The value of the environment variable {@link Launcher#MARK_VARIABLE}, which identifies the processes of this
     * start of a unit.
     */
    public String marker(String unit, long start) {
        return markerPrefix(unit) + start;
    }

    /** The common prefix of all {@link #marker} values of a unit. */
    public String markerPrefix(String unit) {
        return journal.name() + "/" + unit + "/";
    }

    /** The processes that descend from a start, the oldest one first. */
    public List<ProcessId> findMarked(String unit, long start) {
        return processes.findMarked(Launcher.MARK_VARIABLE + "=" + marker(unit, start));
    }

    /** Appends an incident to the journal and notifies the uploader. */
    public void recordIncident(Incident incident) {
        try {
            onIncident.accept(journal.append(incident));
        } catch (IOException e) {
            LOG.error("cannot append the incident to the journal", e);
        }
    }

    /** The registry from the perspective of a unit. Without a registry, all operations succeed without an effect. */
    public interface RegistryAccess {
        /** A live view of a service; empty without a registry. */
        Optional<ServiceView> view(String namespace, String service);

        /** Whether a registry is configured but none of its nodes is currently serving. */
        boolean isAway();

        /** Sets the desired registration of a unit; empty means deregistered. Returns immediately. */
        void setDesired(String name, Optional<UnitRegistrations.DesiredRegistration> desired);

        /**
         * Whether this list lacks an instance of this keeper that should be UP, or shows it with other ports; see
         * {@link UnitRegistrations#isMissingFrom}.
         */
        boolean lacksOwnInstance(ServiceSnapshot list);

        /**
         * The reason why a unit is not registered as desired; empty if there is none, or the registry is merely
         * unreachable.
         */
        Optional<String> problem(String name);

        /** The confirmation that the registry lists a unit as desired; empty until it does. */
        Optional<Confirmation> confirmation(String name);
    }
}
