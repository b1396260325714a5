// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A table in docs/reference that a test generates from the code. The text around it is written by hand. */
public final class ReferenceTable {
    private static final String REWRITE = "muster.reference.rewrite";

    private final List<String> rows = new ArrayList<>();

    /** Begins a table with these column headings. */
    public ReferenceTable(String... columns) {
        add(columns);
        rows.add("|" + String.join("", Collections.nCopies(columns.length, "---|")));
    }

    /** Appends a row. */
    public void add(String... cells) {
        rows.add("| " + String.join(" | ", cells) + " |");
    }

    /** Compares this table with the first one of a section, or replaces that one if the system property says so. */
    public void assertIsIn(String page, String section) throws IOException {
        Path file = Path.of("..", "docs", "reference", page);
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        List<String> table = firstTable(lines, "## " + section);
        if (Boolean.getBoolean(REWRITE)) {
            table.clear();
            table.addAll(rows);
            Files.writeString(file, String.join("\n", lines) + "\n");
        }

        assertThat(table)
                .as("to update %s, run this test with -D%s=true", page, REWRITE)
                .containsExactlyElementsOf(rows);
    }

    /** Returns a view of the lines of the table. */
    private static List<String> firstTable(List<String> lines, String heading) {
        assertThat(lines).containsOnlyOnce(heading);
        int start = lines.indexOf(heading) + 1;
        while (start < lines.size() && !lines.get(start).matches("[|#].*")) {
            start++;
        }
        int end = start;
        while (end < lines.size() && lines.get(end).startsWith("|")) {
            end++;
        }
        assertThat(end).as("a table below %s", heading).isGreaterThan(start);
        return lines.subList(start, end);
    }
}
