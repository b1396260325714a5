// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Work beyond {@code ./mvnw verify}. The file {@code .ci/suites} describes the fields.
 *
 * @param days the suite is due once in this number of days; {@link #ALWAYS} or {@link #NEVER}
 * @param tag the tag of its tests, or {@link #UNTAGGED}
 * @param tests patterns for the source files of its tests
 * @param command the command that runs it; empty if the gate runs the tests
 * @param options options for Maven
 * @param paths patterns for the files whose change calls for it
 */
record Suite(
        String name,
        int seconds,
        int days,
        String tag,
        List<String> tests,
        List<String> command,
        List<String> options,
        List<String> paths) {
    static final int ALWAYS = 1;
    static final int NEVER = 0;
    static final String UNTAGGED = "none()";

    boolean contains(TestClass test) {
        boolean tagged =
                tag.equals(UNTAGGED) ? test.tags().isEmpty() : test.tags().contains(tag);
        return tagged && matches(tests, test.path());
    }

    /** Whether a change of this file calls for the suite. */
    boolean concerns(String file) {
        return matches(paths, file);
    }

    /** Whether a pattern matches whole names at any place of the path. A star stands for any part of one name. */
    static boolean matches(List<String> patterns, String path) {
        return patterns.stream()
                .map(pattern -> "(.*/)?" + Pattern.quote(pattern).replace("*", "\\E[^/]*\\Q") + "(/.*|\\.java)?")
                .anyMatch(path::matches);
    }
}
