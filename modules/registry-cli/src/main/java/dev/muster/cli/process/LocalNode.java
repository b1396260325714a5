// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.process;

import dev.muster.client.Member;
import dev.muster.config.FileProblem;
import dev.muster.config.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member of the cluster whose process runs on this host. The process is the one that listens on the member's client
 * port. Reads {@code /proc}, so this works only on Linux, and only for processes that the user may inspect. Immutable.
 *
 * @param member the member
 * @param process its process
 */
public record LocalNode(Member member, ProcessHandle process) {
    private static final Path PROC = Path.of("/proc");
    private static final String LISTEN_STATE = "0A";
    private static final int ADDRESS_FIELD = 1;
    private static final int STATE_FIELD = 3;
    private static final int INODE_FIELD = 9;

    /** Returns whether the member's address belongs to this host. */
    public static boolean isLocal(Member member) {
        try {
            InetAddress address =
                    InetAddress.getByName(HostPort.parse(member.address()).host());
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (UnknownHostException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the process of a local member, if it can be found. */
    public static Optional<LocalNode> find(Member member) {
        Set<String> sockets = listeningSockets(HostPort.parse(member.address()).port());
        try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
            return all.filter(process -> hasAnySocket(process, sockets))
                    .findFirst()
                    .map(process -> new LocalNode(member, process));
        }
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

    /** Returns the sockets that listen on the port, as the kernel names them: {@code socket:[INODE]}. */
    private static Set<String> listeningSockets(int port) {
        String suffix = String.format(":%04X", port);
        return Stream.of("net/tcp", "net/tcp6")
                .map(PROC::resolve)
                .filter(Files::isReadable)
                .flatMap(file -> lines(file).stream())
                .map(line -> line.strip().split("\\s+"))
                .filter(fields -> fields.length > INODE_FIELD
                        && fields[ADDRESS_FIELD].endsWith(suffix)
                        && fields[STATE_FIELD].equals(LISTEN_STATE))
                .map(fields -> "socket:[" + fields[INODE_FIELD] + "]")
                .collect(Collectors.toSet());
    }

    private static boolean hasAnySocket(ProcessHandle process, Set<String> sockets) {
        try (Stream<Path> files = Files.list(PROC.resolve(process.pid() + "/fd"))) {
            return files.anyMatch(file -> sockets.contains(target(file)));
        } catch (IOException | UncheckedIOException e) {
            // The process has ended or belongs to another user.
            return false;
        }
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException e) {
            return "";
        }
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
