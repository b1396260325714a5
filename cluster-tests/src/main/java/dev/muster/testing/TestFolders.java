// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.support.Child;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The folders of the test runs. Stateless. */
public final class TestFolders {
    private static final Path ROOT = Path.of("target", "cluster-tests").toAbsolutePath();

    private TestFolders() {}

    /** Returns the folder that all test JVMs share. */
    static Path root() {
        return ROOT;
    }

    /**
     * Returns an empty folder for this JVM. Ends the processes that an earlier run left behind, and deletes its files.
     */
    public static Path fresh(String name) {
        Path folder = ROOT.resolve(System.getProperty("muster.fork", "fork-1")).resolve(name);
        try {
            killLeftoverProcesses(folder);
            delete(folder);
            return Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Records a process, so that {@link #fresh} can end it in a later run. */
    static void recordProcess(Path folder, String name, Child child) {
        try {
            Files.writeString(
                    folder.resolve(name + ".pid"), identity(child.process().toHandle()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void killLeftoverProcesses(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(f -> f.toString().endsWith(".pid")).toList()) {
                String identity = Files.readString(file);
                ProcessHandle.of(Long.parseLong(identity.split(" ", 2)[0]))
                        .filter(handle -> identity(handle).equals(identity))
                        .ifPresent(ProcessHandle::destroyForcibly);
            }
        }
    }

    /** Includes the start time, because process ids are reused. */
    private static String identity(ProcessHandle handle) {
        return handle.pid() + " "
                + handle.info().startInstant().map(Instant::toString).orElse("");
    }

    /** Deletes the content of a folder. */
    static void empty(Path folder) {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.toList()) {
                delete(entry);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes a file, or a folder with its content. Does nothing if it does not exist. */
    static void delete(Path folder) {
        if (!Files.exists(folder)) {
            return;
        }
        try {
            Files.walkFileTree(folder, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.delete(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure)
                        throws IOException {
                    if (failure != null) {
                        throw failure;
                    }
                    Files.delete(visited);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
