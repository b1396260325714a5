// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A process and the other processes of its Unix session, which are stopped together. SIGTERM moves down the process
 * tree: a process gets it when its parent has ended, so a server can stop its workers in its own way. Each process gets
 * SIGTERM, or the stop signal of the manifest, once. Not thread-safe.
 */
public final class ProcessFamily {
    private static final Pattern SHELL = Pattern.compile(".*/(?:(?:ba|da|a|k|z)?sh|busybox)");

    /** Wrappers that kill their child two seconds after SIGTERM. The child therefore gets the signal instead. */
    private static final Pattern IMPATIENT = Pattern.compile(".*/(?:su|runuser)");

    private final Processes processes;
    private final Signals signals;
    private final ProcessId head;
    private final long session;
    private final Set<ProcessId> terminated = new HashSet<>();

    /** The members before the first SIGTERM. Later ones may have been started by a signal handler. */
    private List<ProcessId> original = List.of();

    /** The descendants that have left the session. */
    private final Set<ProcessId> strays = new HashSet<>();

    private Optional<String> signal = Optional.empty();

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

    /**
     * The family of a daemon. The daemon's session is not included if it contains a process that is older than the
     * launch or belongs to another user.
     */
    public static ProcessFamily ofDaemon(Processes processes, ProcessId daemon, PidFile.Launch launch, UnitUser user) {
        long session = processes.sessionOf(daemon);
        boolean isOwn = session != 0
                && launch.ticks() > 0
                && processes.findSession(session).stream()
                        .allMatch(member -> member.startTicks() >= launch.ticks() && user.owns(member));
        return new ProcessFamily(processes, daemon, isOwn ? session : daemon.pid());
    }

    /** Adds processes that may have left the session. */
    public void include(Collection<ProcessId> descendants) {
        strays.addAll(descendants);
    }

    /** Uses this signal in place of SIGTERM. */
    public void stopWith(Optional<String> name) {
        signal = name;
    }

    /** Sends SIGTERM to the main process. */
    public void terminate() {
        original = members();
        terminateOnce(head);
    }

    /**
     * Sends SIGTERM to each member whose parent has ended. In a pipeline, a reader such as {@code tee} gets it only
     * after its writer has ended. Returns whether any member remains.
     */
    public boolean terminateOrphans() {
        List<ProcessId> members = members();
        Set<Long> pids = members.stream().map(ProcessId::pid).collect(Collectors.toSet());
        members.stream()
                .filter(member -> !pids.contains(processes.parentPid(member)))
                .filter(member -> !readsFromAnother(member, members))
                .toList()
                .forEach(this::terminateOnce);
        return !members.isEmpty();
    }

    /**
     * Sends SIGTERM to the children of signalled shells. A shell with a trap handles the signal only after its
     * foreground command ends.
     */
    public void terminateBelowShells() {
        Set<Long> shells = terminated.stream()
                .filter(id -> runs(id, SHELL))
                .map(ProcessId::pid)
                .collect(Collectors.toSet());
        original.stream()
                .filter(member -> shells.contains(processes.parentPid(member)))
                .filter(member -> !readsFromAnother(member, original))
                .toList()
                .forEach(this::terminateOnce);
    }

    /** Kills all members, the main process last. */
    public void kill() {
        members().forEach(signals::kill);
    }

    private List<ProcessId> members() {
        return Stream.concat(
                        Stream.concat(
                                        processes.findSession(session).stream(),
                                        Stream.concat(terminated.stream(), strays.stream())
                                                .filter(processes::isAlive))
                                .distinct()
                                .filter(member -> !member.equals(head)),
                        Stream.of(head).filter(processes::isAlive))
                .toList();
    }

    private static boolean readsFromAnother(ProcessId reader, List<ProcessId> members) {
        String input = openFile(reader, 0);
        return input.startsWith("pipe:")
                && members.stream()
                        .anyMatch(writer ->
                                !writer.equals(reader) && openFile(writer, 1).equals(input));
    }

    private static String openFile(ProcessId id, int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + id.pid() + "/fd/" + descriptor))
                    .toString();
        } catch (IOException closedOrHidden) {
            return "";
        }
    }

    private static boolean runs(ProcessId id, Pattern program) {
        return ProcessHandle.of(id.pid())
                .flatMap(handle -> handle.info().command())
                .filter(program.asMatchPredicate())
                .isPresent();
    }

    private void terminateOnce(ProcessId id) {
        if (!terminated.add(id) || !processes.isAlive(id)) {
            return;
        }
        List<ProcessId> children = ProcessHandle.of(id.pid()).filter(handle -> runs(id, IMPATIENT)).stream()
                .flatMap(ProcessHandle::children)
                .flatMap(child -> processes.find(child.pid()).stream())
                .toList();
        if (children.isEmpty()) {
            signal.ifPresentOrElse(name -> signals.send(name, id), () -> signals.terminate(id));
        }
        children.forEach(this::terminateOnce);
    }
}
