// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.jvm;

import dev.muster.host.ProcFiles;
import dev.muster.host.rights.UntrustedFiles;
import dev.muster.host.rights.UserIds;
import dev.muster.keeper.process.ProcessId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What {@code /proc} shows about a process that may be a JVM. Stateless. */
public final class JvmFiles {
    static final ProcFiles PROC = new ProcFiles(Path.of("/proc"));

    private static final long MILLIS_PER_TICK = 10;
    private static final int MAX_DESCRIPTORS = 4096;
    private static final int MAX_LOGS = 16;
    private static final Set<String> STANDARD_STREAMS = Set.of("0", "1", "2");

    private JvmFiles() {}

    /** The standard output of the process, if that is a regular file other than {@code log}. */
    public static Optional<Path> redirectedOutput(ProcessId process, Path log) {
        Path output = path(process, "fd/1");
        try {
            return Files.isRegularFile(output) && !Files.isSameFile(output, log)
                    ? Optional.of(output)
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** The files {@code *.log} that the process has opened itself, and that have changed since the given time. */
    public static List<Path> openLogs(ProcessId process, Instant changedSince) {
        try (Stream<Path> descriptors = Files.list(path(process, "fd"))) {
            return descriptors
                    .limit(MAX_DESCRIPTORS)
                    .filter(file -> isLog(file, changedSince))
                    .limit(MAX_LOGS)
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    /**
     * Opens a result of {@link #redirectedOutput} or {@link #openLogs}. With O_PATH, a process can hold a descriptor
     * for a file or device that it is not allowed to read. So if the keeper is root and the process is not, the
     * descriptor must be open for writing, and the file is opened by its name.
     */
    @SuppressWarnings("try") // The channel is used through /proc.
    public static RandomAccessFile openOutput(ProcessId process, Path descriptor) throws IOException {
        if (!UserIds.hasFewerRights(process.pid())) {
            return new RandomAccessFile(descriptor.toFile(), "r");
        }
        BasicFileAttributes file = Files.readAttributes(descriptor, BasicFileAttributes.class);
        Set<PosixFilePermission> access = Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS);
        if (!file.isRegularFile() || !access.contains(PosixFilePermission.OWNER_WRITE)) {
            throw new IOException(descriptor + " (expected: a regular file that is open for writing)");
        }
        // Reopen the file as a RandomAccessFile, because an interrupt would close a channel.
        try (FileChannel _ = UntrustedFiles.seenBy(process.pid()).open(target(process, descriptor));
                Stream<Path> own = Files.list(Path.of("/proc/self/fd"))) {
            Path opened = own.filter(each -> hasKey(each, file.fileKey()))
                    .findFirst()
                    .orElseThrow(() -> new IOException(descriptor + " was replaced while the keeper opened it"));
            return new RandomAccessFile(opened.toFile(), "r");
        }
    }

    private static boolean hasKey(Path file, Object key) {
        try {
            return key.equals(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey());
        } catch (IOException closed) {
            return false;
        }
    }

    /** Where a link in {@code /proc} leads, as the process sees it. */
    static Path target(ProcessId process, Path link) throws IOException {
        Path root = Files.readSymbolicLink(path(process, "root"));
        Path target = Files.readSymbolicLink(link);
        return Path.of("/").resolve(target.startsWith(root) ? root.relativize(target) : target);
    }

    /** Whether the keeper's user may inspect the process. */
    public static boolean isAccessible(ProcessId process) {
        return Files.isDirectory(path(process, "root"));
    }

    /** The uid of the process, if the host has no name for it. */
    public static Optional<String> uidWithoutName(ProcessId process) {
        try {
            Path folder = path(process, "");
            String uid = Files.getAttribute(folder, "unix:uid").toString();
            // Java uses the number in place of a missing name.
            return Optional.of(uid).filter(Files.getOwner(folder).getName()::equals);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether the command line of the process is empty, as it is at its exit and for a moment during {@code exec}. */
    public static boolean isEnding(ProcessId process) {
        return PROC.read(process.pid(), "cmdline").isEmpty();
    }

    static Path path(ProcessId process, String file) {
        return Path.of("/proc", Long.toString(process.pid()), file);
    }

    /** The time since the creation of the process, which may have run another program at first. */
    static Duration age(ProcessId process) throws IOException {
        String uptime = Files.readString(Path.of("/proc/uptime"));
        double seconds = Double.parseDouble(uptime.substring(0, uptime.indexOf(' ')));
        return Duration.ofMillis((long) (seconds * 1000) - process.startTicks() * MILLIS_PER_TICK);
    }

    /** The entries of {@code cmdline} or {@code environ}; one empty entry if the file is unreadable. */
    static List<String> entries(ProcessId process, String file) {
        byte[] bytes = PROC.read(process.pid(), file).getBytes(StandardCharsets.ISO_8859_1);
        return List.of(new String(bytes, StandardCharsets.UTF_8).split("\0", -1));
    }

    /** The name of the program without its folder; for a script, the name of the interpreter. */
    static String program(ProcessId process) {
        String first = entries(process, "cmdline").get(0);
        return first.substring(first.lastIndexOf('/') + 1);
    }

    private static boolean isLog(Path descriptor, Instant changedSince) {
        try {
            return !STANDARD_STREAMS.contains(String.valueOf(descriptor.getFileName()))
                    && Files.readSymbolicLink(descriptor).toString().endsWith(".log")
                    && Files.isRegularFile(descriptor)
                    && Files.getLastModifiedTime(descriptor).toInstant().isAfter(changedSince);
        } catch (IOException e) {
            return false;
        }
    }
}
