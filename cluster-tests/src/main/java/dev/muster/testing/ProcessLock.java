// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Lets only one test JVM at a time run nodes as processes. Two clusters of starting JVMs starve each other on a small
 * host. Each cluster of processes holds the lock. A class that builds such a cluster in a test method declares
 * {@code @ExtendWith(ProcessLock.class)}, so that the wait does not count against the timeout of the test. Thread-safe.
 */
public final class ProcessLock implements BeforeAllCallback, AfterAllCallback {
    private static @Nullable FileChannel locked;
    private static int holders;

    @Override
    public void beforeAll(ExtensionContext context) {
        acquire();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        release();
    }

    /** Waits until no other JVM holds the lock. This JVM may hold it several times. */
    static synchronized void acquire() {
        if (holders == 0) {
            try {
                Path file = Files.createDirectories(TestFolders.root()).resolve("processes.lock");
                FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                channel.lock();
                locked = channel;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        holders++;
    }

    /** Undoes one call of {@link #acquire}. */
    static synchronized void release() {
        if (locked != null && --holders == 0) {
            try {
                locked.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                locked = null;
            }
        }
    }
}
