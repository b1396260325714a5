// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.config.ValueParsers;
import dev.muster.host.control.UnitStatus;
import dev.muster.host.control.UnitStatusBuilder;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.RunningManifest;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.state.UnitStateMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Adds the process-specific fields to the status of a unit. Stateless. */
final class ProcessStatus {
    /**
     * Time that the memory watch gets to find a JVM started by a script, before the status says that the manifest's
     * memory cap has no effect.
     */
    private static final Duration JVM_SEARCH = Duration.ofSeconds(5);

    private ProcessStatus() {}

    static void addTo(
            UnitStatusBuilder status, UnitStateMachine machine, Manifest loaded, long hostBytes, Instant now) {
        UnitProcess serving = machine.serving();
        boolean runs = serving.phase() != Phase.DOWN;
        status.end(
                !runs && serving.hasExceededGrace()
                        ? "it did not end within its grace of " + ValueParsers.text(loaded.grace()) + " and was killed"
                        : "");
        status.changed(runs
                && machine.deployments().running().isEmpty()
                && RunningManifest.isOutdated(serving.manifest(), loaded));
        status.withheld(machine.manifests().isWithholding()
                && machine.deployments().running().isEmpty());
        status.preparing(machine.conditions().preparation().isPresent());
        status.unwatched(runs ? serving.jvm().limitation() : "");
        status.probe(serving.probeProblem().orElse(""));
        status.memoryIncident(Optional.ofNullable(serving.reported().memoryIncident())
                .map(name -> loaded.unit() + "." + name)
                .orElse(""));
        loaded.memoryLimit().ifPresent(status::memoryLimitBytes);
        status.capHasNoEffect(loaded.memory().capBytes().isPresent()
                && serving.isServing()
                && serving.jvm().process().isEmpty()
                && now.isAfter(serving.since().plus(JVM_SEARCH)));
        status.sizes(sizes(serving, machine.grownSizes(), hostBytes));
        machine.processes().stream()
                .skip(1)
                .forEach(other -> status.second(new UnitStatus.SecondProcess(
                        other.start() > serving.start() ? "successor" : "predecessor",
                        Optional.of(other.id().map(ProcessId::pid).orElse(0L)),
                        CommonStatus.text(other.phase()),
                        other.probeProblem().orElse(""))));
    }

    /** The memory sizes to show: the heap of a JVM, and each size that was raised after a memory error. */
    private static List<UnitStatus.Size> sizes(UnitProcess process, Map<MemoryOption, Long> next, long hostBytes) {
        List<UnitStatus.Size> sizes = new ArrayList<>();
        boolean hasJvm =
                process.phase() != Phase.DOWN && process.jvm().process().isPresent();
        for (MemoryOption option : MemoryOption.values()) {
            Long grown = next.get(option);
            Optional<Long> inForce = hasJvm ? process.size(option) : Optional.empty();
            if (inForce.isPresent()
                    && (option == MemoryOption.HEAP || process.sizes().containsKey(option))) {
                String origin;
                if (inForce.get().equals(process.sizes().get(option))) {
                    origin = grown == null ? "grown until the next start" : UnitStatus.Size.GROWN;
                } else {
                    origin = process.options().requested(option, hostBytes) > 0 ? "configured" : "default";
                }
                sizes.add(size(option, inForce.get(), origin));
            }
            if (grown != null && !inForce.equals(Optional.of(grown))) {
                boolean isIgnored =
                        inForce.isPresent() && grown.equals(process.sizes().get(option));
                sizes.add(size(
                        option,
                        grown,
                        isIgnored ? "ignored: the start script drops _JAVA_OPTIONS" : "grown for the next start"));
            }
        }
        return sizes;
    }

    private static UnitStatus.Size size(MemoryOption option, long bytes, String origin) {
        return new UnitStatus.Size(option.option(bytes), Optional.of(bytes), origin);
    }
}
