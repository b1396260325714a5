// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.diagnostics.DiagnosedProcess;
import dev.muster.keeper.diagnostics.Diagnostics;
import dev.muster.keeper.incident.ArchiveException;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The diagnostic bundle of a JVM that had a memory error.
 *
 * @param unit the name of the unit
 * @param name the name of the bundle in the archive
 * @param process the process that had the error
 * @param log the log file of this process
 * @param newLog the log file of the process that replaces it, if both run at once
 * @param manifest the manifest of the unit, as text
 * @param facts the facts for the description of the bundle
 */
public record MemoryErrorBundle(
        String unit,
        String name,
        ProcessId process,
        Path log,
        Optional<Path> newLog,
        String manifest,
        Map<String, String> facts) {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryErrorBundle.class);

    /** Collects the diagnostics from the running JVM and stores them in the archive. Blocks. A failure is only logged. */
    public void store(IncidentArchive archive, Processes processes, InstantSource clock) {
        AttachedJvm jvm = new AttachedJvm(processes, process);
        DiagnosedProcess target = new DiagnosedProcess(
                process.pid(), jvm::run, true, Optional.of(log), newLog, Optional.of(manifest), facts);
        try {
            IncidentArchive.Draft draft = archive.create(unit, name);
            new Diagnostics(clock, System::nanoTime).collect(draft.folder(), target, archive::refusal);
            draft.complete();
        } catch (ArchiveException | IllegalArgumentException e) {
            LOG.error("cannot store the diagnostics bundle of {}: {}", unit, e.getMessage());
        } finally {
            jvm.cleanUp();
        }
    }
}
