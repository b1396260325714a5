// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.config.FileProblem;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.lifecycle.ManifestOrigin;
import dev.muster.keeper.unit.store.UnitFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the manifest of each unit when a keeper starts. No operator is present at that time, so a unit that has run
 * before must run again.
 *
 * <pre>
 * the file                                 a new unit       a known unit
 * is valid                                 gets the file    gets the file
 * is unchanged; the host lacks something   -                gets the file, and retries its start
 * is changed; the host lacks something     gets the file    keeps its last good manifest until the host has everything
 * is invalid or not trusted                is invalid       keeps its last good manifest
 * is missing                               -                is left alone until the same file appears
 * </pre>
 *
 * <p>A changed file that names a missing program may be a typing error that {@code apply} has refused, or a release on a disk that is
 * mounted later. Confined to the keeper's event loop.
 *
 * <p>A known unit whose file is invalid or not trusted gets the incident {@code manifest_invalid}. If the whole
 * directory is missing, all units keep their last good manifest. A unit runs although the template or the directory of
 * a route is missing; {@code ps} names the file, and the keeper tries it every 5 s.
 */
public final class StartupManifestLoader {
    private static final Logger LOG = LoggerFactory.getLogger(StartupManifestLoader.class);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final Path directory;
    private final String host;
    private final KeeperContext context;
    private final Path states;
    private final HostUnits units;
    private final boolean hasDirectory;
    private final Manifests parsed;
    private final Manifests checked;

    /**
     * The manifests that could not be loaded at the keeper's start, for example because a program was missing. Each is
     * loaded as soon as that is possible, unless its file is changed or deployed first.
     */
    private final List<Manifest> deferred = new ArrayList<>();

    private @Nullable CompletableFuture<Optional<Manifests>> reading;
    private Instant nextReading = Instant.MIN;

    /** Reads the manifests in a directory, on any thread. */
    public StartupManifestLoader(Path directory, String host, HostUnits units, KeeperContext context)
            throws IOException {
        this.directory = directory;
        this.host = host;
        this.units = units;
        this.context = context;
        this.states = context.data().resolve("units");
        this.hasDirectory = Files.exists(directory);
        this.parsed = Manifests.parse(directory, host, context.defaultUser());
        this.checked = Manifests.read(directory, host, context.defaultUser());
    }

    /** The manifests that the directory had at the start. */
    public List<Manifest> files() {
        return parsed.units();
    }

    /** Continues with the units of the previous keeper, and adds the new ones. */
    public void resume() {
        parsed.warnings().forEach(warning -> LOG.warn("{}", warning));
        Map<String, String> problems = new TreeMap<>(parsed.problems());
        List<Manifest> accepted = new ArrayList<>();
        for (Manifest file : parsed.units()) {
            String lack = checked.problems().get(file.name());
            if (lack != null && isChanged(file)) {
                problems.put(file.name(), lack);
                deferred.add(file);
            } else if (!isWithheldCopy(file)) {
                accepted.add(file);
            }
        }
        problems.forEach(units::markInvalid);
        parsed.misnamed().forEach(units::markInvalid);
        accepted.forEach(this::add);
        for (String name : units.leftovers()) {
            if (accepted.stream().noneMatch(file -> file.unit().equals(name))) {
                resumeLeftover(name, problems);
            }
        }
        units.invalid().forEach((unit, text) -> LOG.error("the keeper does not supervise {}:\n{}", unit, text));
    }

    private void add(Manifest file) {
        Optional<Unit> added = units.tryToAdd(file, ManifestOrigin.FILE);
        if (added.isEmpty()) {
            deferred.add(file);
        }
    }

    private void resumeLeftover(String name, Map<String, String> problems) {
        String manifest = units.lastManifest(name).name();
        String problem = hasDirectory ? problems.get(manifest) : directory + " does not exist";
        // Keep checking for the file, which may be on a disk that is mounted later.
        units.storedManifest(name).ifPresent(deferred::add);
        if (UnitFile.isRemoved(states, name)) {
            units.recover(name).ifPresent(Unit::remove);
        } else if (problem != null) {
            units.fallBack(name, problem);
        } else if (units.storedManifest(name).isPresent()
                && parsed.units().stream().anyMatch(file -> file.name().equals(manifest))) {
            // The manifest no longer defines this copy. Keep supervising it until a rollout removes it, because it may
            // be the only copy that works.
            var _ = units.recover(name);
        } else {
            units.markInvalid(
                    name,
                    "its manifest is missing, so "
                            + UnitFile.processOf(states, name)
                                    .filter(context.processes()::isAlive)
                                    .map(id -> "its running process, pid " + id.pid() + ", is not supervised ")
                                    .orElse("it is not started ")
                            + "(restore the manifest and run 'muster keeper apply', or remove the unit "
                            + "with --prune)");
        }
    }

    /**
     * Whether units of this manifest have state files, and none of these has the file's present text, either as its
     * manifest or as an attempted deployment.
     */
    private boolean isChanged(Manifest file) {
        List<Manifest> known = units.leftovers().stream()
                .filter(name -> name.startsWith(file.name()))
                .flatMap(name -> units.storedManifest(name).stream())
                .filter(last -> last.name().equals(file.name()))
                .toList();
        return !known.isEmpty()
                && known.stream()
                        .noneMatch(last ->
                                last.source().text().equals(file.source().text())
                                        || UnitFile.withholds(states, last.unit(), file));
    }

    /**
     * Whether this is a new copy whose rollout has not finished: it has no state file, and another copy has marked the
     * manifest as not yet deployed.
     */
    private boolean isWithheldCopy(Manifest file) {
        List<String> known = units.leftovers();
        return !known.contains(file.unit())
                && known.stream()
                        .anyMatch(other -> other.startsWith(file.name()) && UnitFile.withholds(states, other, file));
    }

    /** Retries the deferred files. No rollout may be running. */
    void tick(Instant now) {
        deferred.removeIf(file ->
                units.fileProblem(file.name()).isEmpty() && !units.invalid().containsKey(file.unit()));
        if (reading != null && reading.isDone()) {
            CompletableFuture<Optional<Manifests>> result = reading;
            reading = null;
            result.join().ifPresent(this::loadDeferred);
        } else if (reading == null && !deferred.isEmpty() && now.isAfter(nextReading)) {
            nextReading = now.plus(RETRY);
            reading = CompletableFuture.supplyAsync(this::read, context.workers());
        }
    }

    private Optional<Manifests> read() {
        try {
            return Optional.of(Manifests.read(directory, host, context.defaultUser()));
        } catch (IOException e) {
            LOG.debug("cannot read the manifests again", e);
            return Optional.empty();
        }
    }

    private void loadDeferred(Manifests current) {
        List<Manifest> due = current.units().stream()
                .filter(this::isAwaited)
                .filter(file -> units.named(file.name()).stream().allMatch(unit -> fits(file, unit)))
                .toList();
        deferred.removeIf(each -> due.stream().anyMatch(file -> file.unit().equals(each.unit())));
        for (Manifest file : due) {
            units.find(file.unit()).ifPresentOrElse(unit -> load(unit, file), () -> add(file));
        }
        if (!due.isEmpty()) {
            units.define(current);
        }
    }

    /**
     * Whether to load this manifest file now. That is so if its loading was deferred, or if the state file of an
     * unsupervised unit marks it as not successfully deployed. The second case is safe, because a unit that is added
     * with the file of its failed deployment keeps its former manifest.
     */
    private boolean isAwaited(Manifest file) {
        return deferred.contains(file)
                || (units.leftovers().contains(file.unit()) && UnitFile.withholds(states, file.unit(), file));
    }

    /**
     * Whether file and unit agree on having a process. Only a rollout can add or remove the process of a supervised
     * unit.
     */
    private static boolean fits(Manifest file, Unit unit) {
        return unit.manifest().hasProcess() == file.hasProcess();
    }

    private void load(Unit unit, Manifest file) {
        try {
            units.load(unit, file);
            LOG.info("{}: loaded its file, because the host now has everything that the file names", unit.unit());
        } catch (IOException e) {
            LOG.warn("{}: cannot load its file: {}", unit.unit(), FileProblem.text(e));
        }
    }
}
