// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.host.DaemonThreads;
import dev.muster.host.SteadyClock;
import dev.muster.keeper.analysis.DumpAnalyzer;
import dev.muster.keeper.control.ControlSocket;
import dev.muster.keeper.disk.LogGuard;
import dev.muster.keeper.history.ReleaseHistoryStore;
import dev.muster.keeper.incident.ArchiveBounds;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.incident.IncidentJournal;
import dev.muster.keeper.incident.IncidentUploader;
import dev.muster.keeper.probe.Prober;
import dev.muster.keeper.process.Account;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.process.Signals;
import dev.muster.keeper.registration.Confirmation;
import dev.muster.keeper.registration.HostAddress;
import dev.muster.keeper.registration.MaintenanceLookup;
import dev.muster.keeper.registration.UnitRegistrations;
import dev.muster.keeper.report.ReportPublisher;
import dev.muster.keeper.report.UnitReporter;
import dev.muster.keeper.rollout.HostUnits;
import dev.muster.keeper.rollout.RolloutCoordinator;
import dev.muster.keeper.rollout.Shutdown;
import dev.muster.keeper.rollout.StartupManifestLoader;
import dev.muster.keeper.takeover.Takeover;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.context.KnownSecrets;
import dev.muster.keeper.unit.context.PortAllocator;
import dev.muster.keeper.unit.store.UnfinishedIncidents;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keeper of a host. Creates all components and periodically processes all units on one event loop. It starts the
 * units that the manifests define, adopts running processes of a previous keeper, and restarts units that end, with or
 * without a registry.
 *
 * <p>Units continue to run when the keeper ends. They stay registered until the lease of the keeper's session expires.
 */
final class Keeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Keeper.class);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(400);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final ScheduledExecutorService loop =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("muster-keeper"));
    private final ExecutorService workers = Executors.newCachedThreadPool(DaemonThreads.named("muster-keeper-work"));
    private final Prober prober = new Prober();
    private final InstantSource clock = new SteadyClock();
    private final HostUnits units;
    private final KeeperRegistration ownRegistration;
    private final RolloutCoordinator operations;
    private final DumpAnalyzer analyzer;
    private final ReleaseHistoryStore histories;
    private final HistoryRecorder recorder;
    private final FileChannel lock;
    private final LogRotation logs;
    private final IncidentJournal journal;
    private final @Nullable UnitRegistrations registrations;
    private final @Nullable IncidentUploader uploader;
    private final @Nullable RegistryWatch registry;
    private final UnitReporter reporter;
    private final @Nullable ReportPublisher publisher;
    private final ControlSocket control;

    private Instant nextReport = Instant.MIN;

    private Keeper(KeeperConfig config) throws IOException, KeeperException {
        lock = lock(config.data());
        for (String name : List.of("units", "logs", "log-links", "dumps", "routes")) {
            createPrivateFolder(config.data().resolve(name));
        }
        DefaultUser.announce(config.data(), config.defaultUser());
        LogGuard guard = new LogGuard(config.data().resolve("log-links"), LogRotation.MAX_BYTES);
        logs = new LogRotation(config.data(), guard);
        journal = IncidentJournal.open(config.data());

        UnfinishedIncidents.settle(journal, config.data().resolve("units"));
        MusterClient client = config.endpoints().isEmpty() ? null : connect(config);
        uploader = client == null ? null : new IncidentUploader(journal, client);
        registry = client == null ? null : new RegistryWatch(client.cluster());
        registrations = client == null
                ? null
                : new UnitRegistrations(
                        client,
                        KeeperRegistration.key(config.host()),
                        new HostAddress(config.endpoints()),
                        new RegistrationListener());
        Processes processes = new Processes();
        IncidentArchive archive = IncidentArchive.open(config.archive(), ArchiveBounds.DEFAULT, new SteadyClock());
        analyzer = new DumpAnalyzer(archive, processes::availableMemory);
        KeeperContext context = context(config, guard, processes, archive);

        KeeperContext.RegistryAccess access = registryAccess(registrations, client, registry);
        ownRegistration =
                new KeeperRegistration(config, desired -> access.setDesired(KeeperRegistration.NAME, desired));
        units = new HostUnits(context, access, config.host());
        StartupManifestLoader startup = new StartupManifestLoader(config.manifests(), config.host(), units, context);
        operations = new RolloutCoordinator(units, startup, this::leaveRegistry);
        histories = new ReleaseHistoryStore(config.data().resolve("history"));
        recorder = new HistoryRecorder(units, operations, histories);
        reporter = new UnitReporter(units, config.manifests(), workers, histories::lastDeployer);
        publisher = client == null || registrations == null ? null : publisher(config, client, registrations);
        CompletableFuture.runAsync(
                        () -> {
                            ownRegistration.update(startup.files(), false);
                            startup.resume();
                        },
                        loop)
                .join();
        ControlCommands commands = new ControlCommands(
                config,
                units,
                operations,
                histories,
                recorder,
                context,
                registry == null ? () -> "" : registry::problem,
                new MaintenanceLookup(Optional.ofNullable(client)));
        control = new ControlSocket(config.data().resolve("control"), commands);
        var _ = loop.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Starts a keeper.
     *
     * @throws KeeperException if another keeper uses the data folder
     * @throws IOException if a folder cannot be read or written
     */
    static Keeper start(KeeperConfig config) throws IOException, KeeperException {
        secureData(config);
        return new Keeper(config);
    }

    /**
     * Takes the data directory over if it belongs to the default user. Must be called before any use of that directory.
     *
     * @throws KeeperException if another keeper prevents that
     */
    static void secureData(KeeperConfig config) throws IOException, KeeperException {
        Optional<String> user = config.defaultUser();
        if (user.isEmpty()) {
            Takeover.requireNoneUnfinished(config.data());
        } else if (!new Takeover(
                        config.data(),
                        config.archive(),
                        config.manifests(),
                        config.host(),
                        Account.named(user.get()),
                        () -> {})
                .run()) {
            throw inUse(config.data());
        }
    }

    /** Drains and stops all units, and returns when they are down. */
    void shutDownUnits() {
        CompletableFuture.supplyAsync(operations::shutDown, loop)
                .thenCompose(Shutdown::done)
                .join();
    }

    /** Deregisters the keeper's own instance, so that it is not reported as lost. */
    private CompletableFuture<?> leaveRegistry() {
        if (registrations == null) {
            return CompletableFuture.completedFuture(null);
        }
        ownRegistration.leave();
        return registrations.flush().orTimeout(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() throws IOException {
        control.close();
        endLoop();
        units.close();
        histories.close();
        analyzer.close();
        workers.shutdown();
        prober.close();
        logs.close();
        if (registrations != null) {
            registrations.close();
        }
        if (publisher != null) {
            publisher.close();
        }
        if (uploader != null) {
            uploader.close();
        }
        if (registry != null) {
            registry.close();
        }
        // The client stays open. Closing it would end its session and deregister all units.
        journal.close();
        lock.close();
    }

    /**
     * Stops the event loop. Interrupts it only after a timeout, because an interrupt would close the file that it is
     * writing.
     */
    private void endLoop() {
        loop.shutdown();
        try {
            if (!loop.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                loop.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void tick() {
        try {
            units.tick();
            operations.tick(clock.instant());
            recorder.tick(clock.instant());
            ownRegistration.update(
                    units.all().stream().map(Unit::manifest).toList(), publisher != null && publisher.isRefused());
            publishReports();
        } catch (RuntimeException e) {
            LOG.error("cannot process the units; please report this", e);
        } catch (Error e) {
            LOG.error("the keeper ends after a fatal error; the next keeper process adopts the running units", e);
            Runtime.getRuntime().halt(ExitCode.ERROR.number());
        }
    }

    /**
     * Publishes the state of the units to the registry at intervals. Publishes nothing after a shutdown, which is not a state of the
     * units: the registry notices by itself that the keeper has left.
     */
    private void publishReports() {
        Instant now = clock.instant();
        if (publisher != null && !operations.isShutDown() && !now.isBefore(nextReport)) {
            nextReport = now.plus(REPORT_INTERVAL);
            publisher.publish(reporter.report(now));
        }
    }

    /** Passes the results of registrations to the units. */
    private final class RegistrationListener implements UnitRegistrations.Listener {
        @Override
        public void registered(String name, long start, String claim) {
            if (name.endsWith(Unit.SECOND_INSTANCE)) {
                loop.execute(() -> Objects.requireNonNull(registrations).setDesired(name, Optional.empty()));
            }
            onUnit(name, unit -> unit.registered(start, claim));
        }

        @Override
        public void notRegistered(String name, long start, String reason) {
            if (name.equals(KeeperRegistration.NAME)) {
                LOG.error("this keeper is {}", reason);
            }
            onUnit(name, unit -> unit.notRegistered(start, reason));
        }

        private void onUnit(String name, Consumer<Unit> task) {
            loop.execute(() -> units.find(name).ifPresent(task));
        }
    }

    private ReportPublisher publisher(KeeperConfig config, MusterClient client, UnitRegistrations listed) {
        return new ReportPublisher(
                client,
                config.host(),
                () -> listed.isRegistered(KeeperRegistration.NAME),
                new HostAddress(config.endpoints())::aliases,
                clock);
    }

    private KeeperContext context(KeeperConfig config, LogGuard guard, Processes processes, IncidentArchive archive)
            throws IOException {
        IncidentUploader upload = uploader;
        return new KeeperContext(
                config.data(),
                clock,
                new SplittableRandom(),
                loop,
                workers,
                processes,
                new Signals(processes),
                new Launcher(),
                prober::probe,
                new PortAllocator(config.firstPort(), config.lastPort()),
                journal,
                archive,
                analyzer,
                incident -> Optional.ofNullable(upload).ifPresent(IncidentUploader::wake),
                guard,
                new KnownSecrets(),
                new TreeMap<>(),
                () -> units.instances(),
                config.namespace(),
                !config.endpoints().isEmpty(),
                config.defaultUser());
    }

    private static KeeperContext.RegistryAccess registryAccess(
            @Nullable UnitRegistrations registrations, @Nullable MusterClient client, @Nullable RegistryWatch watch) {
        return new KeeperContext.RegistryAccess() {
            @Override
            public boolean isAway() {
                return watch != null && !watch.problem().isEmpty();
            }

            @Override
            public Optional<ServiceView> view(String namespace, String service) {
                return Optional.ofNullable(client).map(present -> present.view(namespace, service));
            }

            @Override
            public void setDesired(String name, Optional<UnitRegistrations.DesiredRegistration> desired) {
                Optional.ofNullable(registrations).ifPresent(present -> present.setDesired(name, desired));
            }

            @Override
            public Optional<String> problem(String name) {
                return Optional.ofNullable(registrations).flatMap(present -> present.problem(name));
            }

            @Override
            public boolean lacksOwnInstance(ServiceSnapshot list) {
                return registrations != null && registrations.isMissingFrom(list);
            }

            @Override
            public Optional<Confirmation> confirmation(String name) {
                return registrations == null
                        ? Optional.of(new Confirmation(0, false))
                        : registrations.confirmation(name);
            }
        };
    }

    private static MusterClient connect(KeeperConfig config) {
        MusterClient.Builder client = MusterClient.builder()
                .endpoints(config.endpoints().toArray(String[]::new))
                .clientName("muster-keeper")
                .namespace(config.namespace())
                .sessionTtl(config.lease())
                .requestTimeout(REQUEST_TIMEOUT);
        config.token().ifPresent(client::token);
        config.tls().ifPresent(client::tls);
        return client.connect();
    }

    private static FileChannel lock(Path data) throws IOException, KeeperException {
        createPrivateFolder(data);
        FileChannel channel =
                FileChannel.open(data.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            LOG.debug("another keeper in this process has locked the folder", e);
        }
        channel.close();
        throw inUse(data);
    }

    private static KeeperException inUse(Path data) {
        return new KeeperException(data + ": another keeper uses it (expected: one keeper for each folder)");
    }

    private static void createPrivateFolder(Path folder) throws IOException {
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }
}
