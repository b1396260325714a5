// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The comment of the package describes the method, and the two scenarios have the rules. */
@Tag("integration")
final class InterleavingTest {
    private static final ClassLoader LOADER = new StepLoader();

    @TempDir
    Path root;

    @Test
    void followerKeepsItsPromisesInEachOrder() throws Throwable {
        explore(FollowerScenario.class);
    }

    @Test
    void leaderLosesNoWriteAndAnswersNoStaleReadInEachOrder() throws Throwable {
        explore(LeaderScenario.class);
    }

    private void explore(Class<?> scenario) throws Throwable {
        assumeTrue(Idleness.THREADS.isDirectory(), "needs Linux, which shows whether a thread waits");
        Method explore = LOADER.loadClass(scenario.getName()).getMethod("explore", Path.class);
        explore.setAccessible(true);
        // Ratis loads the transport through the context class loader, which new threads inherit.
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(LOADER);
        try {
            explore.invoke(null, root);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
