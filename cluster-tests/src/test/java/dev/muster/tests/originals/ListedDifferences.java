// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The table "What differs" of one registry in the manual. A row is named by its first cell. If that ends with {@code †}, the row is
 * one that a comparison shows, and the test says which differences it describes.
 */
final class ListedDifferences {
    private static final Path MANUAL = Path.of("..", "docs/reference");
    private static final Pattern MARKED_ROW = Pattern.compile("\\| ([^|]+?) ?† \\|.*");

    private final List<String> rows;
    private final List<Rule> rules = new ArrayList<>();

    private record Rule(String row, Pattern pattern) {}

    ListedDifferences(List<String> page) {
        rows = page.stream()
                .dropWhile(line -> !line.equals("## What differs"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .map(MARKED_ROW::matcher)
                .filter(Matcher::matches)
                .map(row -> row.group(1))
                .toList();
    }

    /** Reads the table on this page of the manual. */
    static ListedDifferences of(String page) throws IOException {
        return new ListedDifferences(Files.readAllLines(MANUAL.resolve(page)));
    }

    /** Says that a row describes the differences in whose {@linkplain Difference#toString text} one of these patterns is found. */
    ListedDifferences row(String name, String... patterns) {
        for (String pattern : patterns) {
            rules.add(new Rule(name, Pattern.compile(pattern)));
        }
        return this;
    }

    /**
     * Returns what is wrong: a difference that no row describes, a marked row or a pattern without a difference, and a row that the
     * manual lacks. Of differences with the same field name and values, only the first one is returned.
     */
    List<String> problems(List<Difference> differences) {
        Set<Rule> unused = new LinkedHashSet<>(rules);
        Map<String, String> unlisted = new LinkedHashMap<>();
        for (Difference difference : differences) {
            String text = difference.toString();
            List<Rule> matching = rules.stream()
                    .filter(rule -> rule.pattern().matcher(text).find())
                    .toList();
            matching.forEach(unused::remove);
            if (matching.isEmpty()) {
                unlisted.putIfAbsent(kind(difference), "not in the manual: " + text);
            }
        }
        List<String> problems = new ArrayList<>(unlisted.values());
        unused.forEach(rule -> problems.add("no longer occurs: " + rule.row() + ", " + rule.pattern()));
        List<String> described = rules.stream().map(Rule::row).distinct().toList();
        described.stream()
                .filter(row -> !rows.contains(row))
                .forEach(row -> problems.add("the manual has no row with † for: " + row));
        rows.stream()
                .filter(row -> !described.contains(row))
                .forEach(row -> problems.add("has † in the manual, but no pattern: " + row));
        return problems;
    }

    private static String kind(Difference difference) {
        String field = difference.field();
        String name = field.equals("status") ? difference.step() : field.substring(field.lastIndexOf('.') + 1);
        return name + ": " + difference.original() + " -> " + difference.muster();
    }
}
