// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.support.Child;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A mount of the FUSE file system {@code faultfs.c}, which shows a folder at another path and injects faults. The
 * process and the mount end with this JVM, even if the JVM is killed. Not thread-safe.
 */
final class FaultFs implements AutoCloseable {
    private static final Path SOURCE = Path.of("src", "main", "c", "faultfs.c").toAbsolutePath();
    private static final long END_TIMEOUT_SECONDS = 10;

    private final Path mountPoint;
    private final Process process;
    private final BufferedWriter commands;
    private final BufferedReader answers;

    private FaultFs(Path mountPoint, Process process) {
        this.mountPoint = mountPoint;
        this.process = process;
        this.commands = process.outputWriter();
        this.answers = process.inputReader();
    }

    /** The compiled program. Created on first use. */
    private static final class Program {
        static final Path FILE = TestFolders.fresh("faultfs").resolve("faultfs");
        static final Optional<String> OBSTACLE = compile();

        private static Optional<String> compile() {
            try {
                Child.of(
                                "cc",
                                "-std=c11",
                                "-O2",
                                "-Wall",
                                "-Wextra",
                                "-Werror",
                                "-o",
                                FILE.toString(),
                                SOURCE.toString(),
                                "-l:libfuse3.a",
                                "-pthread")
                        .runOrFail();
                return Optional.empty();
            } catch (UncheckedIOException | IllegalStateException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
    }

    /**
     * Returns why the file system cannot be mounted on this host, if so. It requires root, FUSE, a C compiler and
     * libfuse 3.
     */
    static Optional<String> obstacle() {
        if (!"root".equals(System.getProperty("user.name"))) {
            return Optional.of("only root can mount a faulty disk");
        }
        if (!Files.exists(Path.of("/dev/fuse"))) {
            return Optional.of("a faulty disk needs /dev/fuse");
        }
        return Program.OBSTACLE.map(why -> "a faulty disk needs cc and libfuse3-dev: " + why);
    }

    /**
     * Mounts a folder.
     *
     * @param folder the folder with the files
     * @param mountPoint the path at which the files appear
     * @param log the file for error messages and reports of lost data; replaced if it exists
     */
    static FaultFs mount(Path folder, Path mountPoint, Path log) {
        try {
            Process process = new ProcessBuilder(Program.FILE.toString(), folder.toString(), mountPoint.toString())
                    .redirectError(ProcessBuilder.Redirect.to(log.toFile()))
                    .start();
            FaultFs mounted = new FaultFs(mountPoint, process);
            mounted.readAnswer();
            return mounted;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a command of {@code faultfs.c}. Returns its counters after the command has taken effect. */
    String send(String command) {
        try {
            commands.write(command + "\n");
            commands.flush();
            return readAnswer();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String readAnswer() throws IOException {
        String line = answers.readLine();
        if (line == null) {
            throw new IOException("faultfs on " + mountPoint + " has ended; see the log beside it");
        }
        return line;
    }

    /** Unmounts the file system. */
    @Override
    public void close() {
        try {
            commands.close();
            if (!process.waitFor(END_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
                Child.of("umount", "--lazy", mountPoint.toString()).runOrFail();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Child.of("umount", "--lazy", mountPoint.toString()).runOrFail();
            Thread.currentThread().interrupt();
        }
    }
}
