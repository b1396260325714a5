// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.host.ListeningProcesses;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.OverlapCheck;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Compares the ports at which a process listens with those of its manifest. The event loop takes the snapshot, and another thread reads
 * the sockets. Immutable.
 *
 * @param assigned the ports of the manifest, by endpoint
 * @param probeProblem why the probe of the process fails; otherwise empty
 */
public record ListeningPortCheck(Manifest manifest, long pid, Map<String, Integer> assigned, String probeProblem) {
    /**
     * The start of Linux's ephemeral port range. A port in this range is assumed to be chosen by the kernel, so two
     * processes do not collide on it.
     */
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    /** The usual fixed port of gRPC, which is in the ephemeral range. */
    private static final int GRPC_PORT = 50_051;

    /** Returns the new process of a deployment while it is not ready. */
    public static Optional<ListeningPortCheck> ofUnready(Unit unit) {
        return unit.deployer()
                .flatMap(UnitDeployer::candidate)
                .filter(process -> process.phase() == Phase.STARTING)
                .flatMap(ListeningPortCheck::of);
    }

    /** Returns the process of a unit that is ready. */
    public static Optional<ListeningPortCheck> ofReady(Unit unit) {
        return unit.deployer()
                .filter(deployer -> unit.isReady())
                .map(UnitDeployer::serving)
                .flatMap(ListeningPortCheck::of);
    }

    private static Optional<ListeningPortCheck> of(UnitProcess process) {
        return process.id()
                .map(id -> new ListeningPortCheck(
                        process.manifest(),
                        id.pid(),
                        new TreeMap<>(process.ports()),
                        process.probeProblem().orElse("")));
    }

    /** Returns a message that names the ports at which the unready process listens; empty while it listens at none. */
    String describeUnready() {
        List<Integer> actual = read();
        if (actual.isEmpty()) {
            return "";
        }
        String unused = assigned.entrySet().stream()
                .filter(port -> !actual.contains(port.getValue()))
                .map(port -> port.getValue() + " (" + port.getKey() + ")")
                .collect(Collectors.joining(", "));
        return manifest.unit() + ": the new process is not ready; it listens at " + names(actual)
                + (unused.isEmpty()
                        ? probeProblem.isEmpty() ? "" : ", and its probe fails: " + probeProblem
                        : ", but not at " + unused + " (expected: a program that takes its ports from the manifest)");
    }

    /**
     * Returns a warning if the process listens at a fixed port that the manifest does not assign, and the next
     * deployment will start a second process beside it. The two processes would collide on that port.
     */
    public Optional<String> overlapWarning() {
        if (OverlapCheck.obstacle(manifest).isPresent()) {
            return Optional.empty();
        }
        List<Integer> fixed = read().stream()
                .filter(port -> !assigned.containsValue(port) && (port < FIRST_EPHEMERAL_PORT || port == GRPC_PORT))
                .toList();
        return fixed.isEmpty()
                ? Optional.empty()
                : Optional.of(manifest.name() + ": the program also listens at " + names(fixed)
                        + ", where the process of the next deployment will collide with it (expected: an endpoint with port: auto"
                        + " for each port, passed as ${port.NAME}; or overlap: false)");
    }

    /**
     * Returns the ports at which the process listens; empty if the kernel's socket tables cannot be read. That failure
     * is not reported here, because the check for loopback addresses reports it.
     */
    private List<Integer> read() {
        try {
            return ListeningProcesses.portsOf(pid);
        } catch (IOException e) {
            return List.of();
        }
    }

    private static String names(List<Integer> ports) {
        return (ports.size() == 1 ? "port " : "ports ")
                + ports.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
