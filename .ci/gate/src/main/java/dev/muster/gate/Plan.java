// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The suites of one run of the gate.
 *
 * @param required those that run whatever the time
 * @param chosen those that run if time is left, the most urgent first
 * @param leftOut all others
 */
record Plan(List<Suite> required, List<Suite> chosen, List<Suite> leftOut) {
    /** The time for chosen suites, by the seconds in {@code .ci/suites}. */
    static final int ALLOWANCE_SECONDS = 720;

    /** Returns a plan in which these suites are required. */
    static Plan of(List<Suite> suites, Collection<Suite> required) {
        return new Plan(List.copyOf(required), List.of(), without(suites, required));
    }

    /** Chooses suites that the changed files call for, and suites that are due on this day, in turns. */
    static Plan of(List<Suite> suites, Collection<String> changedFiles, long day) {
        List<Suite> required =
                suites.stream().filter(suite -> suite.days() == Suite.ALWAYS).toList();
        List<Suite> rotating =
                suites.stream().filter(suite -> suite.days() > Suite.ALWAYS).toList();
        Rotation rotation = new Rotation(rotating);
        List<Suite> due = rotating.stream()
                .filter(suite -> rotation.daysSinceDue(suite, day) == 0)
                .toList();
        // Frequent suites matter most. Among them, the one that was due longest ago goes first.
        List<Suite> changed = rotating.stream()
                .filter(suite -> changedFiles.stream().anyMatch(suite::concerns))
                .sorted(Comparator.comparingInt(Suite::days)
                        .thenComparingLong(suite -> -rotation.daysSinceDue(suite, day)))
                .toList();
        List<Suite> chosen = new ArrayList<>();
        int seconds = 0;
        for (Suite suite : inTurns(due, changed)) {
            if (seconds + suite.seconds() <= ALLOWANCE_SECONDS) {
                chosen.add(suite);
                seconds += suite.seconds();
            }
        }
        return new Plan(required, chosen, without(without(suites, required), chosen));
    }

    private static Set<Suite> inTurns(List<Suite> first, List<Suite> second) {
        Set<Suite> all = new LinkedHashSet<>();
        for (int i = 0; i < Math.max(first.size(), second.size()); i++) {
            first.stream().skip(i).findFirst().ifPresent(all::add);
            second.stream().skip(i).findFirst().ifPresent(all::add);
        }
        return all;
    }

    static int seconds(List<Suite> suites) {
        return suites.stream().mapToInt(Suite::seconds).sum();
    }

    private static List<Suite> without(List<Suite> suites, Collection<Suite> others) {
        return suites.stream().filter(suite -> !others.contains(suite)).toList();
    }
}
