// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.host.DaemonThreads;
import dev.muster.keeper.control.ControlSocket;
import dev.muster.keeper.incident.ArchiveBounds;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.incident.IncidentJournal;
import dev.muster.keeper.incident.IncidentUploader;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.probe.Prober;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.process.Signals;
import dev.muster.keeper.registration.UnitRegistrations;
import dev.muster.keeper.unit.KeeperContext;
import dev.muster.keeper.unit.PortAllocator;
import dev.muster.keeper.unit.SteadyClock;
import dev.muster.keeper.unit.UnfinishedIncidents;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitFile;
import dev.muster.keeper.unit.UnitInstances;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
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
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final ScheduledExecutorService loop =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("muster-keeper"));
    private final ExecutorService workers = Executors.newCachedThreadPool(DaemonThreads.named("muster-keeper-work"));
    private final Prober prober = new Prober();
    private final Map<String, Unit> units = Collections.synchronizedMap(new LinkedHashMap<>());
    private final FileChannel lock;
    private final LogRotation logs;
    private final IncidentJournal journal;
    private final @Nullable UnitRegistrations registrations;
    private final @Nullable IncidentUploader uploader;
    private final @Nullable RegistryWatch registry;
    private final ControlSocket control;

    private Keeper(KeeperConfig config) throws IOException, KeeperException {
        lock = lock(config.data());
        for (String name : List.of("units", "logs", "dumps", "routes")) {
            createPrivateFolder(config.data().resolve(name));
        }
        logs = new LogRotation(config.data());
        journal = IncidentJournal.open(config.data());
        Manifests manifests = Manifests.read(config.manifests(), config.host());
        UnfinishedIncidents.settle(journal, config.data().resolve("units"));
        MusterClient client = config.endpoints().isEmpty() ? null : connect(config);
        uploader = client == null ? null : new IncidentUploader(journal, client);
        registry = client == null ? null : new RegistryWatch(client.cluster());
        registrations = client == null
                ? null
                : new UnitRegistrations(client, KeeperRegistration.key(config.host()), new RegistrationListener());
        if (registrations != null) {
            registrations.setDesired(
                    KeeperRegistration.NAME,
                    Optional.of(new UnitRegistrations.DesiredRegistration(
                            1, KeeperRegistration.of(config), "", KeeperRegistration.REMEDY)));
        }
        KeeperContext context = context(config);
        manifests.warnings().forEach(warning -> LOG.warn("{}", warning));
        Map<String, String> invalid = new TreeMap<>(manifests.problems());
        invalid.putAll(manifests.misnamed());
        addUnitsWithoutManifest(
                config.data().resolve("units"),
                manifests.units().stream().map(Manifest::unit).collect(Collectors.toSet()),
                invalid);
        invalid.forEach((unit, problems) -> LOG.error("the keeper does not supervise {}:\n{}", unit, problems));
        for (Manifest manifest : manifests.units()) {
            // Reserve these ports, so that no other unit gets them.
            UnitFile.portsOf(config.data().resolve("units"), manifest.unit()).forEach(context.ports()::reserve);
        }
        KeeperContext.RegistryAccess registryAccess = registryAccess(registrations, client);
        CompletableFuture.runAsync(() -> resumeUnits(manifests.units(), context, registryAccess, invalid), loop)
                .join();
        ControlCommands commands = new ControlCommands(
                units,
                invalid,
                journal,
                context.archive(),
                loop,
                context.clock()::instant,
                registry == null ? () -> "" : registry::problem);
        control = new ControlSocket(config.data().resolve("control"), commands::execute);
        var unused = loop.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Starts a keeper.
     *
     * @throws KeeperException if another keeper uses the data folder
     * @throws IOException if a folder cannot be read or written
     */
    static Keeper start(KeeperConfig config) throws IOException, KeeperException {
        return new Keeper(config);
    }

    @Override
    public void close() throws IOException {
        control.close();
        endLoop();
        units.values().forEach(Unit::close);
        workers.shutdown();
        prober.close();
        logs.close();
        if (registrations != null) {
            registrations.close();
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

    /** An interrupt would close the file that the loop writes. */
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
        for (Unit unit : List.copyOf(units.values())) {
            try {
                unit.tick(unit.manifest().after().stream().allMatch(this::isReadyOrEnded));
            } catch (RuntimeException e) {
                LOG.error("cannot process unit {}; please report this", unit.unit(), e);
            } catch (Error e) {
                LOG.error("the keeper ends after a fatal error; the next keeper process adopts the running units", e);
                Runtime.getRuntime().halt(ExitCode.ERROR.number());
            }
        }
    }

    private boolean isReadyOrEnded(String name) {
        Unit unit = units.get(name);
        return unit == null || unit.isReadyOrEnded();
    }

    /** Adds units that have a state file but no manifest, so that operators notice a deleted manifest. */
    private static void addUnitsWithoutManifest(Path folder, Set<String> defined, Map<String, String> invalid)
            throws IOException {
        UnitFile.unitsIn(folder).stream()
                .filter(name -> !defined.contains(name) && !invalid.containsKey(name))
                .forEach(name -> invalid.put(
                        name,
                        "its manifest is missing, so its running process is not supervised (see "
                                + folder.resolve(name) + UnitFile.ENDING
                                + ", stop the process, then delete that file)"));
    }

    /** Passes the results of registrations to the units. */
    private final class RegistrationListener implements UnitRegistrations.Listener {
        @Override
        public void registered(String name, long start, String claim) {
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
            loop.execute(() ->
                    Optional.ofNullable(units.get(UnitInstances.unitOf(name))).ifPresent(task));
        }
    }

    private void resumeUnits(
            List<Manifest> manifests,
            KeeperContext context,
            KeeperContext.RegistryAccess access,
            Map<String, String> invalid) {
        for (Manifest manifest : manifests) {
            try {
                units.put(manifest.unit(), Unit.resume(manifest, context, access));
            } catch (IOException e) {
                LOG.error("the keeper does not supervise {}: {}", manifest.unit(), e.getMessage());
                invalid.put(manifest.unit(), String.valueOf(e.getMessage()));
            }
        }
    }

    private KeeperContext context(KeeperConfig config) throws IOException {
        Processes processes = new Processes();
        IncidentUploader upload = uploader;
        return new KeeperContext(
                config.data(),
                new SteadyClock(),
                new SplittableRandom(),
                loop,
                workers,
                processes,
                new Signals(processes),
                new Launcher(),
                prober,
                new PortAllocator(config.firstPort(), config.lastPort()),
                journal,
                IncidentArchive.open(config.archive(), ArchiveBounds.DEFAULT, new SteadyClock()),
                incident -> Optional.ofNullable(upload).ifPresent(IncidentUploader::wake),
                config.namespace());
    }

    private static KeeperContext.RegistryAccess registryAccess(
            @Nullable UnitRegistrations registrations, @Nullable MusterClient client) {
        return new KeeperContext.RegistryAccess() {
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
            public CompletableFuture<Boolean> swap(String up, String draining) {
                return registrations == null
                        ? CompletableFuture.completedFuture(true)
                        : registrations.swap(up, draining);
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
        throw new KeeperException(data + ": another keeper uses it (expected: one keeper for each folder)");
    }

    private static void createPrivateFolder(Path folder) throws IOException {
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }
}
