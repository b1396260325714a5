// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.process;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.Member;
import dev.muster.config.FileProblem;
import dev.muster.config.HostPort;
import dev.muster.host.ListenerTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member of the cluster whose process runs on this host. The process is the one that listens at the member's address and
 * port. Reads {@code /proc}, so this works only on Linux, and only for processes that the user may inspect. Immutable.
 *
 * @param member the member
 * @param process its process
 */
public record MemberProcess(Member member, ProcessHandle process) {
    private static final Path PROC = Path.of("/proc");

    /** Returns whether the member's address belongs to this host. */
    public static boolean isLocal(Member member) {
        return !localAddresses(HostPort.parse(member.address())).isEmpty();
    }

    /**
     * Returns the process of a member; empty if it runs on another host, or cannot be found.
     *
     * @throws CliException if several processes listen at its address
     */
    public static Optional<MemberProcess> find(Member member) {
        HostPort address = HostPort.parse(member.address());
        Set<String> sockets = socketsAt(address);
        List<ProcessHandle> holders;
        try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
            holders = all.filter(process -> !Collections.disjoint(openFiles(process), sockets))
                    .toList();
        }
        if (holders.isEmpty()) {
            return Optional.empty();
        }
        // A socket without a visible holder is that of another user.
        if (holders.size() > 1 || !openFiles(holders.get(0)).containsAll(sockets)) {
            throw severalProcesses(address, holders);
        }
        return Optional.of(new MemberProcess(member, holders.get(0)));
    }

    private static Set<String> socketsAt(HostPort address) {
        try {
            return ListenerTable.read(address.port()).socketsAt(localAddresses(address));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static CliException severalProcesses(HostPort address, List<ProcessHandle> visible) {
        String pids =
                visible.stream().map(process -> Long.toString(process.pid())).collect(Collectors.joining(", "));
        return new CliException(
                ExitCode.REFUSED,
                "several processes listen at " + address + ": " + pids
                        + (visible.size() == 1 ? " and one of another user" : "")
                        + " (expected: only the node); stop the others, or give the node an address of its own");
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGKILL. */
    public void kill() {
        process.destroyForcibly();
    }

    /** Sends SIGTERM. */
    public void stop() {
        process.destroy();
    }

    /**
     * Sends SIGSTOP, and SIGCONT after this time. A separate process sends both signals, so the node resumes even if
     * this process is killed.
     */
    public void pause(Duration length) {
        String script = "trap '' INT HUP; kill -STOP %1$d; sleep %2$d.%3$03d; kill -CONT %1$d"
                .formatted(process.pid(), length.toSeconds(), length.toMillisPart());
        try {
            new ProcessBuilder("/bin/sh", "-c", script).start();
        } catch (IOException e) {
            throw new UncheckedIOException(FileProblem.text(e), e);
        }
    }

    /** Returns the addresses of a host name that belong to this host. */
    private static List<InetAddress> localAddresses(HostPort address) {
        List<InetAddress> local = new ArrayList<>();
        try {
            for (InetAddress each : InetAddress.getAllByName(address.host())) {
                if (each.isLoopbackAddress()
                        || each.isAnyLocalAddress()
                        || NetworkInterface.getByInetAddress(each) != null) {
                    local.add(each);
                }
            }
            return local;
        } catch (UnknownHostException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Set<String> openFiles(ProcessHandle process) {
        try (Stream<Path> files = Files.list(PROC.resolve(process.pid() + "/fd"))) {
            return files.map(MemberProcess::target).collect(Collectors.toSet());
        } catch (IOException | UncheckedIOException e) {
            // The process has ended or belongs to another user.
            return Set.of();
        }
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException e) {
            return "";
        }
    }
}
