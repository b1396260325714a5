// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Initializes the classes of the client's libraries on a second thread while picocli parses the command line, which takes about as
 * long. {@code muster archive} writes the list of these classes. Commands also work without preloading. Thread-safe.
 */
final class ClassPreloader {
    /** An instance that preloads nothing. */
    static final ClassPreloader NONE = new ClassPreloader(CompletableFuture.completedFuture(null));

    private final CompletableFuture<Void> done;

    private ClassPreloader(CompletableFuture<Void> done) {
        this.done = done;
    }

    /** Starts to initialize the classes in this file, which has a name on each line. */
    static ClassPreloader start(Path list, ClassLoader loader) {
        return new ClassPreloader(CompletableFuture.runAsync(() -> initialize(list, loader), task -> {
            Thread thread = new Thread(task, "muster-preloading");
            thread.setDaemon(true);
            thread.start();
        }));
    }

    private static void initialize(Path list, ClassLoader loader) {
        try {
            for (String name : Files.readAllLines(list)) {
                initialize(name, loader);
            }
        } catch (IOException unreadable) {
            // Preloading is optional: the classes are then initialized on first use.
        }
    }

    private static void initialize(String name, ClassLoader loader) {
        try {
            Class.forName(name, true, loader);
        } catch (ClassNotFoundException | LinkageError unavailable) {
            // Ignored: libraries probe for optional classes, and expect that some of them cannot be loaded.
        }
    }

    /** Waits until preloading has finished. Call this before the first use of the client. */
    void await() {
        done.join();
    }
}
