// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The command line of {@code .ci/run}.
 *
 * @param suites patterns for the names of the only suites to run
 */
record Options(boolean all, boolean planOnly, Optional<String> since, List<String> suites) {
    static final String USAGE = """
            usage: .ci/run [--all | --suite NAME...] [--since COMMIT] [--plan]
              --all           runs everything, which takes hours
              --suite NAME    runs only this suite of .ci/suites; * stands for any part of a name
              --since COMMIT  the base of the change; default: origin/main, else the commits of the last 6 hours
              --plan          prints the suites that would run, and ends""";

    static Options parse(List<String> arguments) {
        boolean all = false;
        boolean planOnly = false;
        Optional<String> since = Optional.empty();
        List<String> suites = new ArrayList<>();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String option = rest.next();
            switch (option) {
                case "--all" -> all = true;
                case "--plan" -> planOnly = true;
                case "--since" -> since = Optional.of(value(option, rest));
                case "--suite" -> suites.add(value(option, rest));
                default -> throw new IllegalArgumentException("unknown option " + option + "\n" + USAGE);
            }
        }
        return new Options(all, planOnly, since, suites);
    }

    /** Returns the plan that the options ask for. */
    Plan plan(List<Suite> known, Change change) {
        for (String pattern : suites) {
            if (known.stream().noneMatch(suite -> Suite.matches(List.of(pattern), suite.name()))) {
                throw new IllegalArgumentException("--suite " + pattern + " (expected: a name that --plan prints)");
            }
        }
        if (!all && suites.isEmpty()) {
            return Plan.of(known, change.files(), change.day());
        }
        return Plan.of(
                known,
                known.stream()
                        .filter(suite -> all || Suite.matches(suites, suite.name()))
                        .toList());
    }

    private static String value(String option, Iterator<String> rest) {
        if (!rest.hasNext()) {
            throw new IllegalArgumentException(option + " needs a value\n" + USAGE);
        }
        return rest.next();
    }
}
