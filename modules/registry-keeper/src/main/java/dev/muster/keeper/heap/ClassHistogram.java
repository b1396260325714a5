// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.heap;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A summary of the output of {@code GC.class_histogram}. Immutable.
 *
 * @param liveBytes the size of all reachable objects, including softly reachable ones
 * @param softReferences the number of soft references. Subclasses are recognized by "Soft" in their names
 * @param largest a text of at most 500 characters that names the largest classes, and the largest outside the JDK
 */
public record ClassHistogram(long liveBytes, long softReferences, String largest) {
    /** The diagnostic command. It stops the JVM for a full collection and a walk of the heap. */
    public static final String COMMAND = "GC.class_histogram";

    private static final Pattern ROW =
            Pattern.compile(" *+\\d++: ++(\\d{1,14}) ++(\\d{1,14}) ++(\\[{0,255}+)([\\w.$/]++)");
    private static final Pattern SOFT = Pattern.compile("Soft(?![a-z])");
    private static final Map<String, String> PRIMITIVES = Map.of(
            "B", "byte", "C", "char", "D", "double", "F", "float", "I", "int", "J", "long", "S", "short", "Z",
            "boolean");
    private static final int NAMED_CLASSES = 3;
    private static final int MAX_TEXT_CHARS = 300;
    private static final int MAX_OTHER_CHARS = 200;

    /** A class with a smaller part of the heap is most often one of a framework, and would mislead. */
    private static final int MIN_OTHER_FRACTION = 1_000;

    /** Parses the rows, which are sorted by size; empty if there are none. */
    public static Optional<ClassHistogram> parse(String output) {
        long live = 0;
        long soft = 0;
        int rows = 0;
        boolean namesOther = false;
        StringBuilder largest = new StringBuilder();
        StringBuilder others = new StringBuilder();
        for (String line : output.lines().toList()) {
            Matcher row = ROW.matcher(line);
            // Fillers are the gaps that a collection has left.
            if (!row.lookingAt() || line.contains("jdk.internal.vm.Filler")) {
                continue;
            }
            long bytes = Long.parseLong(row.group(2));
            live += bytes;
            soft += SOFT.matcher(row.group(4)).find() ? Long.parseLong(row.group(1)) : 0;
            boolean isOther = !line.contains(" (java.") && !line.contains(" (jdk.");
            if (rows++ < NAMED_CLASSES) {
                append(largest, "largest classes: ", row, MAX_TEXT_CHARS);
            } else if (isOther && !namesOther && bytes >= live / MIN_OTHER_FRACTION) {
                append(others, "; next outside the JDK: ", row, MAX_OTHER_CHARS);
            }
            namesOther |= isOther;
        }
        return rows == 0
                ? Optional.empty()
                : Optional.of(
                        new ClassHistogram(live, soft, largest.append(others).toString()));
    }

    private static void append(StringBuilder list, String heading, Matcher row, int maxChars) {
        String entry = (list.isEmpty() ? heading : ", ")
                + name(row.group(4), row.group(3).length()) + " " + size(Long.parseLong(row.group(2)));
        list.append(list.length() + entry.length() <= maxChars ? entry : "");
    }

    private static String name(String element, int dimensions) {
        return dimensions == 0
                ? element
                : PRIMITIVES.getOrDefault(element, element.substring(1)) + "[]".repeat(dimensions);
    }

    private static String size(long bytes) {
        return bytes >= 1 << 20 ? (bytes >> 20) + " MB" : (bytes >> 10) + " KB";
    }
}
