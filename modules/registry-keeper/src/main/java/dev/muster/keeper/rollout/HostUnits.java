// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.manifest.RunningManifest;
import dev.muster.keeper.unit.KeeperContext;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitFile;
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

    /** Suffices to stop a process whose manifest is gone, and which a keeper up to release 0.5.0 has started. */
    private static final Manifest.Source UNKNOWN_PROGRAM = new Manifest.Source("", "argv: [/bin/false]", 0);

    private final KeeperContext context;
    private final KeeperContext.RegistryAccess registry;
    private final Path folder;
    private final Map<String, Unit> units = new LinkedHashMap<>();
    private final Map<String, String> invalid = new TreeMap<>();

    /** The units that have a state file and no supervision. */
    private final Set<String> leftovers = new TreeSet<>();

    /** The supervised units that no manifest defines any more. */
    private final Set<String> undefined = new HashSet<>();

    public HostUnits(KeeperContext context, KeeperContext.RegistryAccess registry) throws IOException {
        this.context = context;
        this.registry = registry;
        this.folder = context.data().resolve("units");
        leftovers.addAll(UnitFile.unitsIn(folder));
        leftovers.forEach(unit -> UnitFile.portsOf(folder, unit).forEach(context.ports()::reserve));
    }

    /** Continues with the units of the previous keeper. A surplus copy runs until a rollout removes it, because it may be the one that works. */
    public void resume(Manifests manifests) {
        invalid.putAll(manifests.problems());
        invalid.putAll(manifests.misnamed());
        manifests.units().stream()
                .filter(manifest -> !isWithheldCopy(manifest))
                .toList()
                .forEach(this::tryToAdd);
        for (String name : leftovers()) {
            Manifest last = lastManifest(name);
            if (invalid.containsKey(name)) {
                continue;
            }
            if (UnitFile.isRemoved(folder, name)) {
                tryToAdd(last).ifPresent(Unit::remove);
            } else if (!last.source().equals(UNKNOWN_PROGRAM)
                    && manifests.units().stream().anyMatch(file -> file.name().equals(last.name()))) {
                tryToAdd(last).ifPresent(surplus -> undefined.add(name));
            } else if (!invalid.containsKey(last.name())) {
                invalid.put(
                        name,
                        "its manifest is missing, so its running process is not supervised "
                                + "(restore the manifest and run 'muster keeper apply', or remove the unit "
                                + "with --prune)");
            }
        }
        invalid.forEach((unit, problems) -> LOG.error("the keeper does not supervise {}:\n{}", unit, problems));
    }

    /** Whether only an unfinished rollout would have added this copy. */
    private boolean isWithheldCopy(Manifest manifest) {
        return !leftovers.contains(manifest.unit())
                && leftovers.stream()
                        .anyMatch(other ->
                                other.startsWith(manifest.name()) && UnitFile.withholds(folder, other, manifest));
    }

    public List<Unit> all() {
        return List.copyOf(units.values());
    }

    public Optional<Unit> find(String name) {
        return Optional.ofNullable(units.get(name));
    }

    /** The copies of a manifest, or its only unit. */
    public List<Unit> named(String manifest) {
        return units.values().stream()
                .filter(unit -> unit.manifest().name().equals(manifest))
                .toList();
    }

    /** Why the keeper does not supervise something, by its name. */
    public Map<String, String> invalid() {
        return Collections.unmodifiableMap(invalid);
    }

    /** The units that have a state file, and that the keeper does not supervise. */
    public List<String> leftovers() {
        return List.copyOf(leftovers);
    }

    public boolean isUndefined(Unit unit) {
        return undefined.contains(unit.unit());
    }

    /** The log of a unit that is not supervised; empty if there is none. */
    public Optional<Path> lastLog(String name) {
        return Optional.of(name)
                .filter(leftovers::contains)
                .map(context::lastLog)
                .filter(Files::exists);
    }

    /** The manifest that a leftover had last. */
    public Manifest lastManifest(String name) {
        return UnitFile.manifestOf(folder, name)
                .or(() -> RunningManifest.stored(name, UNKNOWN_PROGRAM))
                .orElseThrow();
    }

    /** Returns a unit, or supervises a leftover so that it can be stopped. Empty if the name is unknown, or the state file is damaged. */
    public Optional<Unit> recover(String name) {
        if (leftovers.contains(name)) {
            tryToAdd(lastManifest(name)).ifPresent(recovered -> undefined.add(name));
        }
        return find(name);
    }

    /** Supervises a leftover with its last manifest, or else with this one. */
    void adopt(Manifest manifest) throws IOException {
        var unused = add(UnitFile.manifestOf(folder, manifest.unit()).orElse(manifest));
    }

    /** Supervises a unit from its state file on. It replaces a unit with the same name. */
    Unit add(Manifest manifest) throws IOException {
        String name = manifest.unit();
        Unit unit = Unit.resume(manifest, context, registry);
        Optional.ofNullable(units.put(name, unit)).ifPresent(Unit::close);
        leftovers.remove(name);
        invalid.remove(name);
        return unit;
    }

    /** The folder was read again. */
    void define(Manifests manifests) {
        invalid.keySet()
                .removeIf(name -> !leftovers.contains(name)
                        && !manifests.problems().containsKey(name)
                        && !manifests.misnamed().containsKey(name));
        undefined.clear();
        undefined.addAll(units.keySet());
        manifests.units().forEach(manifest -> undefined.remove(manifest.unit()));
    }

    private Optional<Unit> tryToAdd(Manifest manifest) {
        try {
            return Optional.of(add(manifest));
        } catch (IOException e) {
            invalid.put(manifest.unit(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** The units for which a start of this manifest has to wait. */
    Stream<Unit> awaitedBy(Manifest manifest) {
        return manifest.after().isEmpty() && manifest.launch().before().isEmpty()
                ? Stream.empty()
                : units.values().stream().filter(unit -> unit.manifest().precedes(manifest) && !unit.isReadyOrEnded());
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

    /** Logs, incidents and bundles stay. */
    private void forget(Unit unit) throws IOException {
        String name = unit.unit();
        unit.close();
        units.remove(name);
        undefined.remove(name);
        UnitFile.portsOf(folder, name).forEach(context.ports()::release);
        Files.deleteIfExists(folder.resolve(name + UnitFile.ENDING));
        LOG.info("{} is removed", name);
    }

    @Override
    public void close() {
        all().forEach(Unit::close);
    }
}
