// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.ErrorCounts;
import dev.muster.keeper.memory.ReportedErrorPosition;
import dev.muster.keeper.process.PidFile;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.UnitRecord;
import dev.muster.keeper.unit.store.UnitFile;
import java.util.Optional;

/** Fills in the fields that are missing from a unit file written by release 0.5.0 or older. Stateless. */
final class LegacyUnitFileUpgrader {
    private LegacyUnitFileUpgrader() {}

    /**
     * Returns the content with the missing fields filled in. An old file does not describe its replacement, so the
     * second process is marked for stopping, unless it is the only one that runs.
     */
    static UnitFile.Content complete(UnitFile.Content stored, Manifest manifest, KeeperContext context) {
        if (stored.details() != null) {
            return stored;
        }
        UnitRecord memo = stored.memo();
        ProcessId first = memo.process();
        boolean firstRuns = first != null && context.processes().isAlive(first);
        ProcessRecord second = stored.second();
        if (second != null) {
            Phase phase = firstRuns || !memo.wanted() ? Phase.STOPPING : Phase.STARTING;
            second = new ProcessRecord(
                    second.start(),
                    second.slot(),
                    second.process(),
                    second.ports(),
                    second.claim(),
                    details(second, phase, stored, manifest, context));
        }
        // Treat DOWN as STARTING if a process exists: a unit without argv keeps the process of an earlier manifest in
        // its state file, whatever its phase.
        Phase phase = memo.phase() == Phase.DOWN && (firstRuns || second != null) ? Phase.STARTING : memo.phase();
        phase = memo.wanted() || phase == Phase.DOWN ? phase : Phase.STOPPING;
        return new UnitFile.Content(
                memo,
                stored.ports(),
                second == null || firstRuns ? stored.claim() : second.claim(),
                second == null || firstRuns ? stored.slot() : second.slot(),
                second,
                stored.growth(),
                details(stored.serving(), phase, stored, manifest, context),
                null,
                null,
                new UnitFile.Lifecycle(null, null, stored.slot(), false, 0));
    }

    private static ProcessRecord.Details details(
            ProcessRecord process, Phase phase, UnitFile.Content stored, Manifest manifest, KeeperContext context) {
        ErrorCounts reported = process.slot() == stored.slot() ? stored.memory().reported() : ErrorCounts.NONE;
        // Use the start time of the oldest known process as the launch time, which the file does not have.
        PidFile.Launch launch = Optional.ofNullable(process.process())
                .or(() -> phase == Phase.DOWN
                        ? Optional.empty()
                        : context.findMarked(manifest.unit(), process.start()).stream()
                                .findFirst())
                .map(id -> new PidFile.Launch(id.boot(), id.startTicks(), ""))
                .orElse(PidFile.Launch.UNKNOWN);
        return new ProcessRecord.Details(
                phase,
                manifest.source(),
                stored.memory().sizes(),
                ReportedErrorPosition.adopted(reported, context.log(manifest.unit(), process.slot())),
                null,
                launch,
                null,
                false,
                false,
                null,
                null);
    }
}
