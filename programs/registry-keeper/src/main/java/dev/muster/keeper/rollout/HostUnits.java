// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.client.InstanceKey;
import dev.muster.keeper.edge.Readiness;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.manifest.RunningManifest;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitInstanceRegistrar;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.lifecycle.ManifestOrigin;
import dev.muster.keeper.unit.probing.ProbeReport;
import dev.muster.keeper.unit.store.UnitFile;
import dev.muster.reserved.IncidentType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The units of a keeper, and the names that it knows but does not supervise. Confined to the keeper's event loop. */
public final class HostUnits implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostUnits.class);

    private final KeeperContext context;
    private final KeeperContext.RegistryAccess registry;
    private final Path folder;
    private final String host;
    private final Map<String, Unit> units = new LinkedHashMap<>();
    private final Map<String, String> invalid = new TreeMap<>();

    /** What is wrong with each file whose units keep their last good manifest, by the name of the manifest. */
    private final Map<String, String> fileProblems = new TreeMap<>();

    /** The leftovers: units that have a state file but are not supervised. */
    private final Set<String> leftovers = new TreeSet<>();

    /** The supervised units that no manifest defines any more. */
    private final Set<String> undefined = new HashSet<>();

    public HostUnits(KeeperContext context, KeeperContext.RegistryAccess registry, String host) throws IOException {
        this.host = host;
        this.context = context;
        this.registry = registry;
        this.folder = context.data().resolve("units");
        leftovers.addAll(UnitFile.unitsIn(folder));
        leftovers.forEach(unit -> UnitFile.portsOf(folder, unit).forEach(context.ports()::reserve));
    }

    public List<Unit> all() {
        return List.copyOf(units.values());
    }

    public Optional<Unit> find(String name) {
        return Optional.ofNullable(units.get(name));
    }

    /** The instances that the units register. */
    public Map<InstanceKey, Readiness> instances() {
        Map<InstanceKey, Readiness> instances = new LinkedHashMap<>();
        for (Unit unit : units.values()) {
            ProbeReport report = unit.probes();
            report.instance().ifPresent(key -> instances.put(key, report.readiness()));
        }
        return instances;
    }

    /** The copies of a manifest, or its only unit. */
    public List<Unit> named(String manifest) {
        return units.values().stream()
                .filter(unit -> unit.manifest().name().equals(manifest))
                .toList();
    }

    /** The reason why each invalid unit or file is not supervised, by name. */
    public Map<String, String> invalid() {
        return Collections.unmodifiableMap(invalid);
    }

    /** The units that have a state file, and that the keeper does not supervise. */
    public List<String> leftovers() {
        return List.copyOf(leftovers);
    }

    /** What is wrong with the file of a manifest, if its units keep their last good manifest for that reason. */
    public Optional<String> fileProblem(String manifest) {
        return Optional.ofNullable(fileProblems.get(manifest));
    }

    public boolean isUndefined(Unit unit) {
        return undefined.contains(unit.unit());
    }

    /** The log of a unit that is not supervised; empty if there is none. */
    public Optional<Path> lastLog(String name) {
        return Optional.of(name)
                .filter(leftovers::contains)
                .map(unit -> context.log(unit, UnitFile.logSlotOf(folder, unit)))
                .filter(Files::exists);
    }

    /** The last stored manifest of an unsupervised unit, or a placeholder that suffices to stop its process. */
    public Manifest lastManifest(String name) {
        return storedManifest(name)
                .or(() -> RunningManifest.stored(name, RunningManifest.UNKNOWN_PROGRAM, context.defaultUser()))
                .orElseThrow();
    }

    /** The manifest in the unit's state file; empty if that file is damaged, or from a release up to 0.5.0. */
    Optional<Manifest> storedManifest(String name) {
        return UnitFile.manifestOf(folder, name, host, context.defaultUser());
    }

    void markInvalid(String name, String problem) {
        invalid.put(name, problem);
    }

    /**
     * Starts supervising a unit that so far has only a state file, with the last good manifest from that file. Used
     * when its manifest file is invalid, for the reason {@code problem}.
     */
    void fallBack(String name, String problem) {
        Manifest last = lastManifest(name);
        Optional<Unit> unit = storedManifest(name).flatMap(stored -> tryToAdd(stored, ManifestOrigin.STORED));
        if (unit.isPresent()) {
            invalid.remove(last.name());
            fileProblems.put(last.name(), problem);
            LOG.warn("{} keeps its last good manifest, because its file is invalid:\n{}", name, problem);
        }
        // Keep the problem out of the incident: it may quote the file, and incidents leave the host.
        String text = last.name() + ".yaml is invalid, so the unit "
                + (unit.isPresent() ? "keeps its last good manifest" : "is not supervised")
                + "; see 'muster keeper ps', correct the file, and run 'muster keeper apply'";
        context.recordIncident(new UnitInstanceRegistrar(last, registry, context, false)
                .incident(IncidentType.MANIFEST_INVALID, name + ".manifest", text));
    }

    /**
     * Returns the unit with this name. If it has a state file but is not supervised, supervises it first, so that it
     * can be stopped. Empty if the name is unknown, or the state file is damaged.
     */
    public Optional<Unit> recover(String name) {
        if (leftovers.contains(name)) {
            tryToAdd(lastManifest(name), ManifestOrigin.STORED).ifPresent(recovered -> undefined.add(name));
        }
        return find(name);
    }

    /**
     * Starts supervising a unit that so far has only a state file. Uses the manifest that is stored there, or the given
     * one if none is stored.
     */
    void adopt(Manifest manifest) throws IOException {
        var _ = add(storedManifest(manifest.unit()).orElse(manifest), ManifestOrigin.STORED);
    }

    /** Supervises a unit, resuming from its state file. It replaces a unit with the same name. */
    Unit add(Manifest manifest) throws IOException {
        return add(manifest, ManifestOrigin.FILE);
    }

    private Unit add(Manifest manifest, ManifestOrigin origin) throws IOException {
        String name = manifest.unit();
        Unit unit = Unit.resume(manifest, origin, context, registry);
        Optional.ofNullable(units.put(name, unit)).ifPresent(Unit::close);
        leftovers.remove(name);
        invalid.remove(name);
        return unit;
    }

    /** Applies the policies of a manifest at once, and its other keys at the next start. */
    void load(Unit unit, Manifest manifest) throws IOException {
        if (manifest.hasProcess()) {
            unit.deployer().orElseThrow().load(manifest);
        } else if (!manifest.equals(unit.manifest())) {
            var _ = add(manifest);
        }
    }

    /** Updates the sets of invalid and undefined units after the manifest directory was read again. */
    void define(Manifests manifests) {
        invalid.keySet()
                .removeIf(name -> !leftovers.contains(name)
                        && !manifests.problems().containsKey(name)
                        && !manifests.misnamed().containsKey(name));
        fileProblems.keySet().retainAll(manifests.problems().keySet());
        undefined.clear();
        undefined.addAll(units.keySet());
        fileProblems.keySet().forEach(name -> named(name).forEach(unit -> undefined.remove(unit.unit())));
        manifests.units().forEach(manifest -> undefined.remove(manifest.unit()));
    }

    /** Adds a unit, or marks it as invalid if it cannot be supervised. */
    Optional<Unit> tryToAdd(Manifest manifest, ManifestOrigin origin) {
        try {
            return Optional.of(add(manifest, origin));
        } catch (IOException e) {
            invalid.put(manifest.unit(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** The units for which a start of this manifest has to wait. */
    Stream<Unit> awaitedBy(Manifest manifest) {
        return manifest.after().isEmpty() && manifest.launch().before().isEmpty()
                ? Stream.empty()
                : units.values().stream()
                        .filter(unit -> unit.manifest().precedes(manifest)
                                && !unit.isReadyOrEnded()
                                && !awaits(unit.manifest(), manifest));
    }

    /**
     * Whether {@code waiting} depends on {@code awaited}, directly or transitively. Used to break dependency cycles,
     * which stored manifests and files can form together, and whose units would wait for each other forever.
     */
    private boolean awaits(Manifest waiting, Manifest awaited) {
        Set<String> reached = new HashSet<>(waiting.after());
        for (int known = 0; known < reached.size(); ) {
            known = reached.size();
            List.copyOf(reached)
                    .forEach(name -> named(name)
                            .forEach(unit -> reached.addAll(unit.manifest().after())));
        }
        return !waiting.name().equals(awaited.name()) && reached.contains(awaited.name());
    }

    public void tick() {
        for (Unit unit : all()) {
            try {
                unit.tick(awaitedBy(unit.manifest()).findAny().isEmpty());
                if (unit.isRemoved() && unit.isDown()) {
                    forget(unit);
                }
            } catch (IOException | RuntimeException e) {
                LOG.error("cannot process unit {}; please report this", unit.unit(), e);
            }
        }
    }

    /** Drops a removed unit with its state file, caches and ports. Its logs, incidents and bundles are kept. */
    private void forget(Unit unit) throws IOException {
        String name = unit.unit();
        unit.close();
        units.remove(name);
        undefined.remove(name);
        UnitFile.portsOf(folder, name).forEach(context.ports()::release);
        // Delete the state file last: while it exists, the next keeper repeats the removal.
        context.caches().remove(name);
        Files.deleteIfExists(folder.resolve(name + UnitFile.ENDING));
        LOG.info("{} is removed", name);
    }

    @Override
    public void close() {
        all().forEach(Unit::close);
    }
}
