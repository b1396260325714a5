// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import static org.awaitility.Awaitility.await;

import dev.muster.keeper.incident.ArchiveBounds;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A shell script with a watch from its first moment. {@code $MAIN} names {@link HeapUser}. Not thread-safe. */
final class WatchedScript implements AutoCloseable {
    final Process process;
    final MemoryWatch watch;
    final Path folder;

    WatchedScript(Path parent, Path jdk, String script) throws IOException {
        folder = Files.createTempDirectory(parent, "unit");
        Path copy = folder.resolve(HeapUser.class.getName().replace('.', '/') + ".class");
        Files.createDirectories(copy.getParent());
        try (InputStream in = HeapUser.class.getResourceAsStream("HeapUser.class")) {
            Files.copy(in, copy);
        }
        Path log =
                Files.writeString(folder.resolve("log"), "Terminating due to java.lang.OutOfMemoryError: Metaspace\n");
        ReportedErrorPosition mark = ReportedErrorPosition.atEndOf(log);
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", "read start; " + script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().put("PATH", jdk.resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment().put("MAIN", "-cp . " + HeapUser.class.getName());
        process = builder.start();
        Processes processes = new Processes();
        watch = MemoryWatch.start(
                processes, processes.find(process.pid()).orElseThrow(), log, mark, true, InstantSource.system());
        proceed();
    }

    /** Sends a line to the standard input. */
    void proceed() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    MemoryWatchResult awaitError() {
        return await().atMost(Duration.ofSeconds(30))
                .until(watch::poll, seen -> !seen.errors().isEmpty());
    }

    MemoryWatchResult awaitExit() {
        return watch.examineExit(Exit.ofChild(
                process.onExit().orTimeout(30, TimeUnit.SECONDS).join().exitValue(), false));
    }

    /** Stores a bundle, and returns the largest classes. */
    String storeBundle() {
        return watch.storeBundle(
                new MemoryErrorBundle("a", "m1", LogPosition.START, Optional.empty(), "argv", Map.of(), List.of()),
                IncidentArchive.open(folder.resolve("bundles"), ArchiveBounds.DEFAULT, InstantSource.system()),
                () -> {});
    }

    Path bundleFile(String name) throws IOException {
        try (Stream<Path> bundles = Files.list(folder.resolve("bundles"))) {
            return bundles.findFirst().orElseThrow().resolve(name);
        }
    }

    @Override
    public void close() {
        watch.close();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
