// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.keeper.manifest.Manifest.Listing;
import dev.muster.keeper.manifest.Manifest.Probe;
import java.util.List;
import java.util.Optional;

/**
 * Combines the manifest that started a process with the one that the keeper has loaded since. Keys that describe the
 * process stay as they were. Keys that describe the host or a policy apply at once. Stateless.
 */
public final class RunningManifest {
    /**
     * A placeholder manifest, sufficient to stop a process whose manifest is gone, and was not stored or is not
     * trusted.
     */
    public static final Manifest.Source UNKNOWN_PROGRAM = new Manifest.Source("", "argv: [/bin/false]", 0);

    private RunningManifest() {}

    /**
     * Returns the effective manifest of a process that was started from {@code started}, now that the keeper has loaded
     * {@code loaded}.
     */
    public static Manifest of(Manifest.Source started, Manifest loaded) {
        if (started.equals(loaded.source())) {
            return loaded;
        }
        return stored(loaded.unit(), started, loaded.defaultUser())
                .map(manifest -> combine(manifest, loaded, started))
                .filter(running -> isOutdated(running, loaded))
                .orElse(loaded);
    }

    /**
     * Parses a manifest that is stored in a unit's state file; empty if it has keys that only a later Muster release
     * knows.
     */
    public static Optional<Manifest> stored(String unit, Manifest.Source source, Optional<String> defaultUser) {
        return ManifestReader.readStored(unit, source, defaultUser);
    }

    /** Whether {@code loaded} has changes that wait for the next start. */
    public static boolean isOutdated(Manifest running, Manifest loaded) {
        return !combine(running, loaded, loaded.source()).equals(loaded);
    }

    private static Manifest combine(Manifest started, Manifest loaded, Manifest.Source source) {
        Manifest commands = program(started).equals(program(loaded)) ? loaded : started;
        return new Manifest(
                loaded.unit(),
                loaded.kind(),
                started.argv(),
                started.environment(),
                started.folder(),
                started.release(),
                started.launch(),
                loaded.after(),
                started.listing()
                        .map(listing -> combine(listing, loaded.listing().orElse(listing))),
                started.pidFile(),
                commands.stop(),
                commands.reload(),
                commands.signals(),
                commands.check(),
                combine(started.ready(), loaded.ready()),
                combine(started.alive(), loaded.alive()),
                loaded.start(),
                loaded.trial(),
                loaded.drain(),
                loaded.grace(),
                loaded.overlap(),
                loaded.keepsDetached(),
                loaded.restart(),
                loaded.memory(),
                loaded.routes(),
                source,
                loaded.defaultUser());
    }

    private static Listing combine(Listing started, Listing loaded) {
        return new Listing(
                started.namespace(),
                started.service(),
                loaded.id(),
                loaded.zone(),
                started.version(),
                loaded.weight(),
                started.metadata(),
                started.endpoints());
    }

    /**
     * Keeps the probe's old target, because the running process may not serve a new one. New timing, and the removal of
     * the probe, apply at once.
     */
    private static Optional<Probe> combine(Optional<Probe> started, Optional<Probe> loaded) {
        return started.flatMap(old -> loaded.map(
                times -> new Probe(old.target(), times.every(), times.timeout(), times.failures(), times.of())));
    }

    /** The keys that identify the program on which the stop, reload and check commands act. */
    private static List<Object> program(Manifest manifest) {
        return List.of(
                manifest.argv(),
                manifest.environment(),
                manifest.folder(),
                manifest.pidFile(),
                manifest.listing().map(Listing::endpoints));
    }
}
