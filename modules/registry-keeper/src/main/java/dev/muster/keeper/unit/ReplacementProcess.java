// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.client.InstanceStatus;
import dev.muster.keeper.memory.LaunchCommand;
import dev.muster.keeper.process.ProcessId;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second process of a unit during a rolling replacement: starts it beside the unit's own process, probes it, swaps the
 * roles of both processes, and kills it. Confined to the keeper's event loop.
 */
final class ReplacementProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacementProcess.class);

    private final String unit;
    private final KeeperContext context;
    private final UnitPrograms programs;
    private final UnitPorts ports;
    private final UnitInstances instances;
    private final UnitProbes probes;

    private @Nullable ProcessRecord current;
    private @Nullable Process child;

    /**
     * A process of the unit.
     *
     * @param child the operating system process if this keeper started it; null for an adopted process
     */
    record UnitProcess(ProcessRecord record, @Nullable Process child) {}

    ReplacementProcess(
            String unit,
            KeeperContext context,
            UnitPrograms programs,
            UnitPorts ports,
            UnitInstances instances,
            UnitProbes probes) {
        this.unit = unit;
        this.context = context;
        this.programs = programs;
        this.ports = ports;
        this.instances = instances;
        this.probes = probes;
    }

    /** The record of the second process for the unit's file; null while there is none. */
    @Nullable
    ProcessRecord current() {
        return current;
    }

    /** Whether this keeper started the given process as the second process. */
    boolean isChild(Process process) {
        return child == process;
    }

    /**
     * Starts the second process and registers it as DOWN. Returns whether it started.
     *
     * @param save writes the unit's file before the process exists, so that the next keeper can find the process
     * @param onExit receives the process when it has ended, on any thread
     */
    boolean start(LaunchCommand command, long number, int slot, Runnable save, Consumer<Process> onExit) {
        if (current != null) {
            return false;
        }
        try {
            ProcessRecord planned = new ProcessRecord(number, slot, null, ports.allocateNew(), "");
            current = planned;
            save.run();
            Process process = programs.start(command, planned.ports(), slot, number);
            child = process;
            var unused = process.onExit().thenAccept(onExit);
            ProcessRecord started = new ProcessRecord(
                    number,
                    slot,
                    context.processes().find(process.pid()).orElse(new ProcessId("", process.pid(), 0)),
                    planned.ports(),
                    "");
            current = started;
            probes.resetReplacement();
            instances.register(started, InstanceStatus.DOWN);
            return true;
        } catch (IOException e) {
            LOG.warn("{}: cannot start the second process: {}", unit, e.getMessage());
            remove();
            return false;
        }
    }

    /** Probes the readiness of the second process if the next probe is due. */
    void probe(Instant now, Runnable onReady) {
        ProcessRecord probed = current;
        if (probed != null) {
            probes.probeReplacement(probed.ports(), now, () -> {
                if (probed.equals(current)) {
                    onReady.run();
                }
            });
        }
    }

    /** Makes the given process the second process. Returns the previous second process. */
    UnitProcess swapWith(UnitProcess process) {
        ProcessRecord previous = current;
        if (previous == null || previous.process() == null) {
            throw new IllegalStateException(unit + " has no second process");
        }
        UnitProcess second = new UnitProcess(previous, child);
        current = process.record;
        child = process.child;
        return second;
    }

    /** Stores the claim if the registry accepted the registration of the second process. */
    boolean registered(long start, String claim) {
        ProcessRecord registered = current;
        if (registered == null || registered.start() != start) {
            return false;
        }
        current = new ProcessRecord(start, registered.slot(), registered.process(), registered.ports(), claim);
        return true;
    }

    /** Whether the second process is an adopted process that has ended. Adopted processes have to be polled. */
    boolean isAdoptedAndEnded() {
        ProcessRecord polled = current;
        return polled != null
                && child == null
                && Optional.ofNullable(polled.process())
                        .filter(context.processes()::isAlive)
                        .isEmpty();
    }

    /** Kills the second process. The exit callback or polling reports its end later. */
    void kill() {
        ProcessRecord killed = current;
        ProcessId process = killed == null ? null : killed.process();
        if (process != null) {
            context.signals().killSession(process);
        }
    }

    /** Removes the ended second process: releases its ports and deregisters it. */
    void remove() {
        ProcessRecord removed = current;
        if (removed != null) {
            child = null;
            current = null;
            ports.release(removed.ports());
            instances.deregister(removed.slot());
        }
    }
}
