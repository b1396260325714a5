// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.ProcessId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the processes of a unit that a previous keeper process left running, and kills surplus ones. Confined to the
 * keeper's event loop.
 */
final class ProcessAdoption {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessAdoption.class);

    private final Manifest manifest;
    private final KeeperContext context;
    private final UnitPrograms programs;

    ProcessAdoption(Manifest manifest, KeeperContext context, UnitPrograms programs) {
        this.manifest = manifest;
        this.context = context;
        this.programs = programs;
    }

    /** The running process of the unit; null if there is none. */
    @Nullable
    ProcessId findRunning(UnitRecord record) {
        ProcessId recorded = record.process();
        if (recorded != null && context.processes().isAlive(recorded)) {
            return recorded;
        }
        if (recorded == null && record.phase() == Phase.STARTING) {
            return programs.findByPidFile()
                    .or(() -> programs.findMarked(record.starts()))
                    .orElse(null);
        }
        return null;
    }

    /**
     * Resolves an interrupted replacement. If the previous keeper ended while a unit had two processes, one process
     * continues and the other one is killed.
     */
    UnitFile.Content resolveReplacement(UnitFile.Content content) {
        ProcessRecord second = content.second();
        if (second == null) {
            return content;
        }
        ProcessId recorded = second.process();
        ProcessId process =
                recorded == null ? programs.findMarked(second.start()).orElse(null) : recorded;
        UnitRecord record = content.memo();
        if (process == null || !context.processes().isAlive(process)) {
            return content;
        }
        if (findRunning(record) != null || !record.wanted()) {
            LOG.info("{}: killing surplus process {} of an interrupted replacement", manifest.unit(), process.pid());
            context.signals().killSession(process);
            return content;
        }
        return new UnitFile.Content(
                new UnitRecord(
                        true,
                        Phase.STARTING,
                        second.start(),
                        process,
                        record.restarts(),
                        false,
                        record.pausedUntil(),
                        record.cause(),
                        record.boot()),
                second.ports(),
                second.claim(),
                second.slot(),
                null,
                content.growth());
    }
}
