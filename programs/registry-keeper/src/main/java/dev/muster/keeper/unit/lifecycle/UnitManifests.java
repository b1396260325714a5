// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.RunningManifest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the manifest from which the next process of a unit starts. A file that an operator has tried to deploy takes
 * effect only when the deployment has succeeded, even across a restart of the keeper. No I/O; not thread-safe.
 */
public final class UnitManifests {
    /**
     * The persistent form, stored in the unit's file.
     *
     * @param loaded the manifest that supplies the policies
     * @param process the manifest that defines the next process
     * @param withheld the file that waits for a successful deployment
     * @param prepared identifies the program whose command {@code before} has succeeded
     */
    public record Stored(
            Manifest.Source loaded, Manifest.Source process, Manifest.@Nullable Source withheld, String prepared) {
        /** Returns a copy for this host name, because the host may have been renamed since the record was stored. */
        public Stored on(String host) {
            return new Stored(loaded.on(host), process.on(host), withheld == null ? null : withheld.on(host), prepared);
        }

        public Optional<Manifest> parse(String unit, Optional<String> defaultUser) {
            return RunningManifest.stored(unit, loaded, defaultUser)
                    .map(policies -> RunningManifest.of(process, policies));
        }
    }

    private Manifest inForce;
    private Manifest.Source loaded;
    private Manifest.@Nullable Source withheld;
    private String prepared = "";

    /**
     * {@code file} is the manifest that the keeper read at startup. The stored manifest takes precedence, provided that
     * it parses, if {@code keepsStored} is set or {@code file} is withheld.
     */
    public UnitManifests(Manifest file, @Nullable Stored record, boolean keepsStored) {
        inForce = file;
        loaded = file.source();
        if (record != null) {
            Stored stored = record.on(file.source().host());
            prepared = stored.prepared();
            Optional<Manifest> former = keepsStored || file.source().equals(stored.withheld())
                    ? stored.parse(file.unit(), file.defaultUser())
                    : Optional.empty();
            if (former.isPresent()) {
                inForce = former.get();
                loaded = stored.loaded();
                withheld = stored.withheld();
            }
        }
    }

    public Stored toRecord() {
        return new Stored(loaded, inForce.source(), withheld, prepared);
    }

    public Manifest inForce() {
        return inForce;
    }

    /**
     * The contents of the manifest file that a restarted keeper would not treat as a change: the loaded text, and the
     * text whose deployment has not succeeded, if there is one.
     */
    public Set<String> knownTexts() {
        return withheld == null || withheld.text().equals(loaded.text())
                ? Set.of(loaded.text())
                : Set.of(loaded.text(), withheld.text());
    }

    public boolean isWithholding() {
        return withheld != null && !withheld.equals(inForce.source());
    }

    public void load(Manifest manifest) {
        inForce = manifest;
        loaded = manifest.source();
        withheld = null;
    }

    /** Keeps the {@code working} manifest in force until {@code file} is loaded. */
    public void withhold(Manifest file, Manifest working) {
        withheld = file.source();
        inForce = working;
    }

    /** Whether the command {@code before} of the manifest in force has succeeded, or the manifest has none. */
    public boolean isPrepared() {
        return inForce.launch().before().isEmpty() || prepared.equals(program(inForce));
    }

    public void prepared(Manifest manifest) {
        prepared = manifest.launch().before().isEmpty() ? "" : program(manifest);
    }

    private static String program(Manifest manifest) {
        return List.of(
                        manifest.launch().before(),
                        manifest.argv(),
                        manifest.folder(),
                        manifest.listing().map(Manifest.Listing::version).orElse(""))
                .toString();
    }
}
