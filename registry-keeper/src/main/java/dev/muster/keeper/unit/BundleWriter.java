// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.archive.ArchiveException;
import dev.muster.keeper.archive.IncidentArchive;
import dev.muster.keeper.diagnostics.DiagnosedProcess;
import dev.muster.keeper.diagnostics.Diagnostics;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.AttachedJvm;
import dev.muster.keeper.process.ProcessId;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects diagnostics of a JVM before the keeper kills it, and stores them in the archive. Confined to the keeper's
 * event loop.
 */
final class BundleWriter {
    private static final Logger LOG = LoggerFactory.getLogger(BundleWriter.class);

    private final Manifest manifest;
    private final KeeperContext context;

    BundleWriter(Manifest manifest, KeeperContext context) {
        this.manifest = manifest;
        this.context = context;
    }

    /**
     * Writes the diagnostics bundle of a memory error on a worker thread.
     *
     * @param log the log file of the process that had the error
     * @param newLog the log file of the second process, if there is one
     * @param then runs on the event loop afterwards, even if writing fails
     */
    void write(MemoryIncident incident, Path log, Path newLog, Runnable then) {
        ProcessId process = incident.process();
        AttachedJvm jvm = new AttachedJvm(context.processes(), process);
        DiagnosedProcess target = new DiagnosedProcess(
                process.pid(),
                jvm::run,
                true,
                Optional.of(log),
                incident.serial() ? Optional.empty() : Optional.of(newLog),
                Optional.of(manifest.toString()),
                incident.facts());
        context.workers().execute(() -> {
            try {
                IncidentArchive.Draft draft = context.archive().create(manifest.unit(), incident.bundle());
                new Diagnostics(context.clock(), System::nanoTime)
                        .collect(draft.folder(), target, context.archive()::refusal);
                draft.complete();
            } catch (ArchiveException | IllegalArgumentException e) {
                LOG.error("cannot store the diagnostics bundle of {}: {}", manifest.unit(), e.getMessage());
            } finally {
                jvm.cleanUp();
                context.loop().execute(then);
            }
        });
    }
}
