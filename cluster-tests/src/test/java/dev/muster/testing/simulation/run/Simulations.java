// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.support.SeedRunner;
import dev.muster.support.Verdict;
import dev.muster.testing.simulation.kernel.Scheduler;
import java.util.List;
import java.util.function.Consumer;

/** Makes a simulation a trial of a {@link SeedRunner}. Stateless. */
final class Simulations {
    private static final int TRACE_LINES = 60;

    private Simulations() {}

    /** Returns a runner that begins with the seed of the commit, and uses all processors. */
    static SeedRunner of(Consumer<Scheduler> course) {
        return SeedRunner.of("simulation.seed", seed -> run(seed, course)).parallel();
    }

    /** Runs one seed, and adds the end of its trace to a failure. */
    static void run(long seed, Consumer<Scheduler> course) {
        Scheduler scheduler = new Scheduler(seed);
        LogCapture.begin(scheduler);
        try {
            course.accept(scheduler);
        } catch (AssertionError | RuntimeException e) {
            List<String> trace = scheduler.trace().lines();
            String end = String.join("\n", trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()));
            throw new Verdict(e + "\n" + end, e);
        } finally {
            LogCapture.end();
        }
    }
}
