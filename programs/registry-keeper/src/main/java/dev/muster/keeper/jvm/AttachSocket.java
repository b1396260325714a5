// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.jvm;

import dev.muster.host.rights.UntrustedFiles;
import dev.muster.host.rights.UserIds;
import dev.muster.keeper.jvm.AttachException.Kind;
import dev.muster.keeper.process.KillCommand;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket on which a HotSpot JVM accepts diagnostic commands.
 *
 * <p>A JVM opens the socket at its start if it has the option {@code StartAttachListener}. Otherwise it opens the
 * socket when it receives SIGQUIT while a trigger file exists. SIGQUIT terminates a process that does not handle the
 * signal. It is therefore only sent to a process that has mapped the JVM's library, has a handler for the signal, and
 * has a minimum age. Not thread-safe.
 */
final class AttachSocket {
    /** Minimum process age before SIGQUIT is sent. A JVM that opens the socket at its start has done so by then. */
    private static final Duration MIN_PROCESS_AGE = Duration.ofSeconds(2);

    /** The limit for repeated signals. A JVM without the attach mechanism prints a thread dump for each of them. */
    private static final int MAX_SIGNALS = 3;

    private static final int PERMISSIONS = 0777;
    private static final int OWNER_ONLY = 0600;
    private static final int SIGQUIT_BIT = 1 << 2;

    private static final Logger LOG = LoggerFactory.getLogger(AttachSocket.class);

    private final Processes processes;
    private final ProcessId process;
    /** The directory of the process in {@code /proc}. */
    private final Path proc;

    /** The process id inside the JVM's PID namespace, cached because each command needs it. Empty until it is read. */
    private String innerPid = "";

    private int signals;
    private boolean requested;

    AttachSocket(Processes processes, ProcessId process) {
        this.processes = processes;
        this.process = process;
        this.proc = Path.of("/proc", Long.toString(process.pid()));
    }

    /**
     * The path of the socket, after checking that it belongs to the JVM.
     *
     * @throws AttachException GONE, or REFUSED if another user created the socket
     * @throws IOException if the socket does not exist yet
     */
    Path path() throws IOException {
        Path socket = temporaryFile(".java_pid");
        if (!processes.isAlive(process)) {
            throw processEnded();
        }
        int owner = (Integer) Files.getAttribute(socket, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        int mode = (Integer) Files.getAttribute(socket, "unix:mode", LinkOption.NOFOLLOW_LINKS);
        if (owner != owner() || (mode & PERMISSIONS) != OWNER_ONLY) {
            throw new AttachException(
                    Kind.REFUSED, socket + " is not the JVM's own socket (expected: mode 0600 and its owner)");
        }
        return socket;
    }

    /**
     * Checks that the process at the other end of the connection runs as the JVM's user. That user could replace the
     * socket file with a link to another socket after {@link #path} has checked the file.
     */
    void checkPeer(SocketChannel channel) throws IOException {
        if (!UserIds.hasFewerRights(process.pid())) {
            return;
        }
        UserPrincipal peer =
                channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
        try {
            if (!peer.equals(Files.getOwner(proc))) {
                throw new AttachException(
                        Kind.REFUSED,
                        "user " + peer + " listens on the socket of " + process.pid() + " (expected: the JVM's user)");
            }
        } catch (NoSuchFileException e) {
            throw processEnded();
        }
    }

    boolean exists() {
        try {
            return Files.exists(temporaryFile(".java_pid"), LinkOption.NOFOLLOW_LINKS);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Asks the JVM to open its socket. The JVM needs a moment to do so.
     *
     * @return whether the JVM was asked; false if it is too young
     * @throws AttachException GONE, or REFUSED if the process is not a JVM or has disabled the mechanism
     */
    boolean requestSocket() throws IOException {
        if (!processes.isAlive(process)) {
            throw processEnded();
        }
        if (signals == MAX_SIGNALS) {
            throw new AttachException(
                    Kind.REFUSED,
                    "the JVM " + process.pid() + " opens no attach socket (expected: no -XX:+DisableAttachMechanism)");
        }
        if (JvmFiles.age(process).compareTo(MIN_PROCESS_AGE) < 0) {
            return false;
        }
        if (!isJvm()) {
            throw notAJvm();
        }
        long caught = Long.parseUnsignedLong(status("SigCgt:").get(0), 16);
        if ((caught & SIGQUIT_BIT) == 0) {
            throw new AttachException(
                    Kind.REFUSED, "the JVM " + process.pid() + " does not take SIGQUIT (expected: no -Xrs)");
        }
        signals++;
        try {
            UntrustedFiles.seenBy(process.pid()).createFor(owner(), triggerFile());
            requested = true;
        } catch (FileAlreadyExistsException e) {
            // Another tool is attaching at the same time. Its trigger file has the same effect.
        }
        KillCommand.send("QUIT", process.pid());
        return true;
    }

    /** Deletes the trigger file. */
    void cleanUp() {
        if (!requested) {
            return;
        }
        requested = false;
        try {
            UntrustedFiles.seenBy(process.pid()).delete(triggerFile());
        } catch (IOException e) {
            LOG.debug("cannot delete the trigger file for process {}", process.pid(), e);
        }
    }

    AttachException processEnded() {
        return new AttachException(Kind.GONE, "process " + process.pid() + " has ended");
    }

    /**
     * Finds the reason for a refused connection. A killed JVM leaves its socket behind, and another process may have
     * its process id now.
     */
    AttachException connectionRefused(Path socket, IOException cause) throws IOException {
        if (!processes.isAlive(process)) {
            return processEnded();
        }
        return isJvm()
                ? new AttachException(Kind.REFUSED, socket + " does not accept a connection: " + cause.getMessage())
                : notAJvm();
    }

    private boolean isJvm() throws IOException {
        try (Stream<String> maps = Files.lines(proc.resolve("maps"), StandardCharsets.ISO_8859_1)) {
            return maps.anyMatch(line -> line.contains("/libjvm.so"));
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private AttachException notAJvm() {
        if (JvmFiles.isEnding(process)) {
            return processEnded();
        }
        return new AttachException(Kind.REFUSED, "process " + process.pid() + " is not a HotSpot JVM");
    }

    /**
     * A file in the /tmp of the JVM, named after the process id inside the JVM's PID namespace. Both differ from the
     * keeper's in a container.
     */
    private Path temporaryFile(String name) throws IOException {
        if (innerPid.isEmpty()) {
            List<String> pids = status("NSpid:");
            innerPid = pids.get(pids.size() - 1);
        }
        return proc.resolve("root/tmp").resolve(name + innerPid);
    }

    /** The path of the attach trigger file, as the JVM sees it. */
    private Path triggerFile() throws IOException {
        return Path.of("/tmp").resolve(temporaryFile(".attach_pid").getFileName());
    }

    private int owner() throws IOException {
        return (Integer) Files.getAttribute(proc, "unix:uid");
    }

    private List<String> status(String key) throws IOException {
        try (var lines = Files.lines(proc.resolve("status"))) {
            return lines.filter(line -> line.startsWith(key))
                    .map(line -> List.of(line.substring(key.length()).strip().split("\\s+", -1)))
                    .findFirst()
                    .orElseThrow(this::processEnded);
        } catch (IOException | UncheckedIOException e) {
            if (processes.isAlive(process)) {
                throw e;
            }
            throw processEnded();
        }
    }
}
