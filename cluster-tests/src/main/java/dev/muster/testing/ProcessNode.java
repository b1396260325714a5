// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.Exit;
import java.nio.file.Path;
import java.time.Duration;

/** A node in a JVM of its own. Thread-safe. */
public record ProcessNode(Child child) implements RunningNode {
    @Override
    public Path log() {
        return child.log();
    }

    @Override
    public boolean isAlive() {
        return child.isAlive();
    }

    @Override
    public Exit kill() {
        return child.kill();
    }

    @Override
    public Exit stop() {
        return child.stop();
    }

    @Override
    public Exit awaitExit(Duration timeout) {
        return child.awaitExit(timeout);
    }

    @Override
    public void printThreads() {
        if (isAlive() && !child.isPaused()) {
            child.signal("QUIT");
            await("the threads are in " + log())
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> !isAlive() || child.output().contains("JNI global refs"));
        }
    }
}
