// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.config.system.UnitReport;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.keeper.disk.LogGuard;
import dev.muster.keeper.incident.ArchiveBounds;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.incident.IncidentJournal;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.process.Signals;
import dev.muster.keeper.registration.Confirmation;
import dev.muster.keeper.registration.UnitRegistrations;
import dev.muster.keeper.report.UnitReporter;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.context.KnownSecrets;
import dev.muster.keeper.unit.context.PortAllocator;
import dev.muster.keeper.unit.store.UnfinishedIncidents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A keeper in virtual time, with real files and processes. All its tasks run on the thread of the test. Its probes pass, and its
 * registry is a map that is lost with the keeper, like an expired lease.
 */
final class VirtualKeeper implements KeeperContext.RegistryAccess, AutoCloseable {
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    final Map<String, ServiceInstance> listed = new TreeMap<>();
    final IncidentJournal journal;
    final HostUnits units;
    final RolloutCoordinator operations;
    volatile Instant now;

    /** What the keeper would publish after its last tick. */
    Map<String, UnitReport> reports = Map.of();

    private final UnitReporter reporter;

    /** The keeper reads its clock between nearly all of its effects, and is killed after this number of readings. */
    long readingsUntilKill = Long.MAX_VALUE;

    private final Thread thread = Thread.currentThread();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    VirtualKeeper(Path manifests, Path data, String host, String boot, Instant start) throws IOException {
        now = start;
        for (String name : List.of("units", "logs", "log-links", "dumps")) {
            Files.createDirectories(data.resolve(name));
        }
        journal = IncidentJournal.open(data);
        UnfinishedIncidents.settle(journal, data.resolve("units"));
        Processes processes = new Processes(boot);
        IncidentArchive archive = IncidentArchive.open(data.resolve("bundles"), ArchiveBounds.DEFAULT, () -> now);
        KeeperContext context = new KeeperContext(
                data,
                this::readClock,
                new Random(start.toEpochMilli()),
                tasks::add,
                tasks::add,
                processes,
                new Signals(processes),
                new Launcher(),
                (target, ports, timeout, setup) -> CompletableFuture.completedFuture(ProbeOutcome.PASSED),
                new PortAllocator(22_000, 22_999),
                journal,
                archive,
                (bundle, user) -> CompletableFuture.completedFuture(Optional.empty()),
                incident -> {},
                new LogGuard(data.resolve("log-links"), 1 << 20),
                new KnownSecrets(),
                new TreeMap<>(),
                Map::of,
                "default",
                true,
                Optional.empty());
        units = new HostUnits(context, this, host);
        StartupManifestLoader startup = new StartupManifestLoader(manifests, host, units, context);
        operations = new RolloutCoordinator(units, startup, () -> CompletableFuture.completedFuture(null));
        reporter = new UnitReporter(units, manifests, tasks::add, name -> "");
        startup.resume();
    }

    /** Lets a second pass. */
    void tick() {
        now = now.plusSeconds(1);
        try {
            units.tick();
            operations.tick(now);
            while (!isKilled() && !tasks.isEmpty()) {
                tasks.remove().run();
            }
            report();
        } catch (Killed killed) {
            tasks.clear();
        }
    }

    /** Reporting has no effect that a kill could interrupt, so its readings of the clock do not count. */
    private void report() {
        long readings = readingsUntilKill;
        readingsUntilKill = Long.MAX_VALUE;
        reports = reporter.report(now);
        readingsUntilKill = readings;
    }

    boolean isKilled() {
        return readingsUntilKill < 0;
    }

    private Instant readClock() {
        if (thread.equals(Thread.currentThread()) && --readingsUntilKill < 0) {
            throw new Killed();
        }
        return now;
    }

    @Override
    public void setDesired(String name, Optional<UnitRegistrations.DesiredRegistration> desired) {
        desired.ifPresentOrElse(present -> listed.put(name, present.instance()), () -> listed.remove(name));
    }

    @Override
    public Optional<Confirmation> confirmation(String name) {
        return Optional.of(new Confirmation(0, false));
    }

    @Override
    public Optional<ServiceView> view(String namespace, String service) {
        return Optional.empty();
    }

    @Override
    public boolean isAway() {
        return false;
    }

    @Override
    public boolean lacksOwnInstance(ServiceSnapshot list) {
        return false;
    }

    @Override
    public Optional<String> problem(String name) {
        return Optional.empty();
    }

    @Override
    public void close() throws IOException {
        units.close();
        journal.close();
    }
}
