// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Initializes the libraries of the client on a second thread while picocli reads the command line, which takes as long. The classes and
 * their order come from the log {@code class+init} of a command that {@code muster archive} has run, so they follow each change of a
 * library. A command works without them. Thread-safe.
 */
final class Preloading {
    /** Has nothing to do. */
    static final Preloading NONE = new Preloading(CompletableFuture.completedFuture(null));

    /** Hidden classes, which cannot be found by name, have a plus sign. */
    private static final Pattern INITIALIZED = Pattern.compile("Initializing '([^'+]+)'");

    /** What reading a command line does not use. Two threads that initialize the same classes could wait for each other. */
    private static final List<String> LIBRARIES = List.of(
            "io/grpc/",
            "com/google/",
            "org/slf4j/",
            "dev/muster/v1/",
            "dev/muster/encoded/",
            "dev/muster/client/internal/");

    private final CompletableFuture<Void> done;

    private Preloading(CompletableFuture<Void> done) {
        this.done = done;
    }

    /** Starts to initialize the classes of this log. */
    static Preloading start(Path log, ClassLoader loader) {
        return new Preloading(CompletableFuture.runAsync(() -> initialize(log, loader), task -> {
            Thread thread = new Thread(task, "muster-preloading");
            thread.setDaemon(true);
            thread.start();
        }));
    }

    private static void initialize(Path log, ClassLoader loader) {
        try {
            Matcher entry = INITIALIZED.matcher(Files.readString(log));
            while (entry.find()) {
                String name = entry.group(1);
                if (LIBRARIES.stream().anyMatch(name::startsWith)) {
                    initialize(name.replace('/', '.'), loader);
                }
            }
        } catch (IOException unreadable) {
            // The client initializes its classes itself.
        }
    }

    private static void initialize(String name, ClassLoader loader) {
        try {
            Class.forName(name, true, loader);
        } catch (ClassNotFoundException | LinkageError unavailable) {
            // Libraries probe for optional classes, and expect this.
        }
    }

    /** Waits for the end. Call this before the first use of the client. */
    void await() {
        done.join();
    }
}
