// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import dev.muster.gate.Suite.Priority;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/**
 * The suites of one run of the gate. The plan of a change follows from the files alone, so the same change gets the same plan.
 *
 * @param required those that run whatever the time
 * @param chosen those that the change calls for and that fit into the time, in the order in which they run
 * @param leftOut those that the change calls for and that do not fit
 */
record Plan(List<Suite> required, List<Suite> chosen, List<Suite> leftOut) {
    /** The planned time of the whole gate. */
    static final int TOTAL_SECONDS = 43 * 60;

    /** The time of the steps before the suites: checks, linters, {@code ./mvnw verify} and the build. */
    static final int STEPS_SECONDS = 570;

    /**
     * A suite that the change calls for.
     *
     * @param breadth how many files of the project its narrowest pattern for a changed file covers
     */
    private record Call(Suite suite, long breadth) {}

    /** Returns a plan in which these suites are required. */
    static Plan requiring(List<Suite> suites) {
        return new Plan(suites, List.of(), List.of());
    }

    /** Plans the suites that the changed files call for, as far as they fit. */
    static Plan of(List<Suite> suites, List<String> changedFiles, List<String> allFiles) {
        List<Suite> required = suites.stream()
                .filter(suite -> suite.priority() == Priority.ALWAYS)
                .toList();
        List<Suite> chosen = new ArrayList<>();
        List<Suite> leftOut = new ArrayList<>();
        int free = TOTAL_SECONDS - STEPS_SECONDS - seconds(required);
        for (Suite suite : calledFor(suites, changedFiles, allFiles)) {
            if (suite.seconds() <= free) {
                chosen.add(suite);
                free -= suite.seconds();
            } else {
                leftOut.add(suite);
            }
        }
        return new Plan(required, chosen, leftOut);
    }

    /** The time of a suite on a machine that has needed {@code timeOfRequired} for the steps and the required suites. */
    Duration expectedTime(Suite suite, Duration timeOfRequired) {
        long planned = (long) STEPS_SECONDS + seconds(required);
        return Duration.ofSeconds(suite.seconds() * Math.max(planned, timeOfRequired.toSeconds()) / planned);
    }

    /** Orders by priority. Suites of high priority keep the order of their file; among others, the most specific is the first. */
    private static List<Suite> calledFor(List<Suite> suites, List<String> changedFiles, List<String> allFiles) {
        List<Call> calls = new ArrayList<>();
        for (Suite suite : suites) {
            if (suite.priority() != Priority.ALWAYS) {
                breadth(suite, changedFiles, allFiles).ifPresent(breadth -> calls.add(new Call(suite, breadth)));
            }
        }
        return calls.stream()
                .sorted(Comparator.comparing((Call call) -> call.suite().priority())
                        .thenComparingLong(call -> call.suite().priority() == Priority.HIGH ? 0 : call.breadth()))
                .map(Call::suite)
                .toList();
    }

    private static OptionalLong breadth(Suite suite, List<String> changedFiles, List<String> allFiles) {
        return suite.paths().stream()
                .filter(pattern -> changedFiles.stream().anyMatch(pattern::matches))
                .mapToLong(pattern -> allFiles.stream().filter(pattern::matches).count())
                .min();
    }

    static int seconds(List<Suite> suites) {
        return suites.stream().mapToInt(Suite::seconds).sum();
    }
}
