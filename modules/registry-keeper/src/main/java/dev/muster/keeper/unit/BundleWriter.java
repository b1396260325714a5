// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.MemoryErrorBundle;
import java.nio.file.Path;
import java.util.Optional;

/** Stores the diagnostics of a JVM before the keeper kills it. Confined to the keeper's event loop. */
final class BundleWriter {
    private final Manifest manifest;
    private final KeeperContext context;

    BundleWriter(Manifest manifest, KeeperContext context) {
        this.manifest = manifest;
        this.context = context;
    }

    /**
     * Writes the diagnostics bundle of a memory error on a worker thread.
     *
     * @param newLog the log file of the second process, if there is one
     * @param then runs on the event loop afterwards, even if writing fails
     */
    void write(MemoryIncident incident, Path newLog, Runnable then) {
        MemoryErrorBundle bundle = new MemoryErrorBundle(
                manifest.unit(),
                incident.bundle(),
                incident.serial() ? Optional.empty() : Optional.of(newLog),
                manifest.toString(),
                incident.facts());
        context.workers().execute(() -> {
            try {
                incident.detected().watch().storeBundle(bundle, context.archive());
            } finally {
                context.loop().execute(then);
            }
        });
    }
}
