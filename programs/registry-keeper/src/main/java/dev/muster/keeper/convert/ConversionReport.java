// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Collects the {@code KEY VALUE} lines for {@code hosts.sh}. Values are sanitized, so a file name cannot inject a line.
 * Not thread-safe.
 */
final class ConversionReport {
    private static final int MAX_PROBLEMS = 100;
    private static final int MAX_TEXT_CHARS = 2_000;
    private static final String NOT_PRINTABLE = "[\\p{Cc}\\p{Zl}\\p{Zp}\\ufffd]";

    private final Set<String> problems = new LinkedHashSet<>();
    private final Set<String> facts = new LinkedHashSet<>();
    private int omitted;

    void problem(String text) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add("problem " + printable(text));
        } else {
            omitted++;
        }
    }

    boolean hasProblems() {
        return !problems.isEmpty();
    }

    void note(String text) {
        facts.add("note " + printable(text));
    }

    /**
     * Adds a line {@code KEY VALUE} on which {@code hosts.sh} acts. The value must arrive unchanged, so one that would
     * need sanitizing is reported as a problem instead.
     */
    void fact(String key, String value) {
        if (value.equals(printable(value).strip())) {
            facts.add(key + " " + value);
        } else {
            problem("'" + value + "' cannot be passed to hosts.sh (expected: a name of printable characters, without a"
                    + " space at its end); rename it");
        }
    }

    List<String> lines() {
        Stream<String> more = omitted == 0
                ? Stream.empty()
                : Stream.of("problem there are " + omitted + " more problems; solve these, and repeat the command");
        return Stream.of(problems.stream(), more, facts.stream(), Stream.of("checked yes"))
                .flatMap(lines -> lines)
                .toList();
    }

    private static String printable(String text) {
        String shown = text.length() > MAX_TEXT_CHARS ? text.substring(0, MAX_TEXT_CHARS) + "..." : text;
        return shown.replaceAll(NOT_PRINTABLE, "?");
    }
}
