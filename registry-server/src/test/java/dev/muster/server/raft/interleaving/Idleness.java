// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * Waits until all other threads of this process wait. It asks the kernel, because the JVM shows a woken thread as
 * waiting until it gets a CPU, and a thread that waits for a socket as running. Stateless.
 */
final class Idleness {
    static final File THREADS = new File("/proc/self/task");

    private Idleness() {}

    static void awaitIdle() {
        // Looks twice, because a thread can wake one that was already seen, and then wait itself.
        await("all threads wait")
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> IntStream.range(0, 2).allMatch(look -> isIdle()));
    }

    /** Only the calling thread is awake. The newest threads come first, because they are most often busy. */
    private static boolean isIdle() {
        String[] threads = requireNonNull(THREADS.list());
        int awake = 0;
        for (int i = threads.length - 1; i >= 0 && awake <= 1; i--) {
            if (!isWaiting(threads[i])) {
                awake++;
            }
        }
        return awake <= 1;
    }

    private static boolean isWaiting(String thread) {
        try (InputStream in = new FileInputStream(new File(THREADS, thread + "/stat"))) {
            // The state follows the id and the name, which has at most 15 bytes and is in parentheses.
            return new String(in.readNBytes(40), StandardCharsets.ISO_8859_1).contains(") S ");
        } catch (IOException threadHasEnded) {
            return false;
        }
    }
}
