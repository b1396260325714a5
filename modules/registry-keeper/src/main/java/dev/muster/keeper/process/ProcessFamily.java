// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.process;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A process and the others of its session. SIGTERM moves down the tree: a process gets it when its parent has ended, so
 * a server can stop its workers in its own way. Each process gets SIGTERM once. Not thread-safe.
 */
public final class ProcessFamily {
    private static final Pattern SHELL = Pattern.compile(".*/(?:(?:ba|da|a|k|z)?sh|busybox)");

    private final Processes processes;
    private final Signals signals;
    private final ProcessId head;
    private final long session;
    private final Set<ProcessId> terminated = new HashSet<>();

    /** The members before the first SIGTERM. Later ones may be the work of a signal handler. */
    private List<ProcessId> original = List.of();

    private ProcessFamily(Processes processes, ProcessId head, long session) {
        this.processes = processes;
        this.signals = new Signals(processes);
        this.head = head;
        this.session = session;
    }

    /** The family of a process that the {@link Launcher} has started. */
    public static ProcessFamily ofLeader(Processes processes, ProcessId leader) {
        return new ProcessFamily(processes, leader, leader.pid());
    }

    /** The family of a daemon. A session with a process from before the launch belongs to somebody else. */
    public static ProcessFamily ofDaemon(Processes processes, ProcessId daemon, PidFile.Launch launch) {
        long session = processes.sessionOf(daemon);
        boolean isOwn = session != 0
                && launch.ticks() > 0
                && processes.findSession(session).stream().allMatch(member -> member.startTicks() >= launch.ticks());
        return new ProcessFamily(processes, daemon, isOwn ? session : daemon.pid());
    }

    /** Sends SIGTERM to the head. */
    public void terminate() {
        original = members();
        terminateOnce(head);
    }

    /** Sends SIGTERM to each member whose parent has ended. Returns whether any member remains. */
    public boolean terminateOrphans() {
        List<ProcessId> members = members();
        Set<Long> pids = members.stream().map(ProcessId::pid).collect(Collectors.toSet());
        members.stream()
                .filter(member -> !pids.contains(processes.parentPid(member)))
                .toList()
                .forEach(this::terminateOnce);
        return !members.isEmpty();
    }

    /** Passes SIGTERM on for shells. A shell with a trap handles the signal only after its foreground command has ended. */
    public void terminateBelowShells() {
        Set<Long> shells =
                terminated.stream().filter(this::isShell).map(ProcessId::pid).collect(Collectors.toSet());
        original.stream()
                .filter(member -> shells.contains(processes.parentPid(member)))
                .forEach(this::terminateOnce);
    }

    /** Kills all members, the head last. */
    public void kill() {
        members().forEach(signals::kill);
    }

    private List<ProcessId> members() {
        return Stream.concat(
                        processes.findSession(session).stream().filter(member -> !member.equals(head)),
                        Stream.of(head).filter(processes::isAlive))
                .toList();
    }

    private boolean isShell(ProcessId id) {
        return ProcessHandle.of(id.pid())
                .flatMap(handle -> handle.info().command())
                .filter(SHELL.asMatchPredicate())
                .isPresent();
    }

    private void terminateOnce(ProcessId id) {
        if (terminated.add(id)) {
            signals.terminate(id);
        }
    }
}
