// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.analysis;

import com.google.gson.Gson;
import dev.muster.heap.Holder;
import dev.muster.heap.LeakPath;
import dev.muster.keeper.incident.DumpAnalysis;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The result of a heap dump analysis: what retains the memory, as names and sizes without values. The constructors limit the size of
 * each component, because the input is untrusted: the names come from the dumped program, and the finding from a process that runs as
 * that program's user. Immutable.
 *
 * @param holder the field that most likely leaks; empty if no holder stands out
 * @param bytes the number of bytes that this field retains
 * @param path the chain of references from a GC root to the objects below that field
 */
record Finding(long heapBytes, String holder, long bytes, List<Step> path) {
    private static final Gson JSON = new Gson();
    private static final int MAX_HOLDER_CHARS = 160;
    private static final int MAX_NAME_CHARS = 48;
    private static final int STEPS_ABOVE = 2;
    private static final int STEPS_BELOW = 2;

    /** Maximum path length: the steps above and below the suspect, plus the root, a gap and the suspect. */
    private static final int MAX_STEPS = STEPS_ABOVE + STEPS_BELOW + 3;

    private static final Pattern PACKAGE = Pattern.compile("\\b(?:[a-z_]\\w*+\\.)++");
    private static final Pattern SEPARATOR_OR_CONTROL = Pattern.compile("[,;\\p{C}]");

    /** One step in the chain of references to the suspected leak. {@link #GAP} stands for several omitted steps. */
    record Step(int percent, long objects, String reference, String className, boolean isSuspect) {
        static final Step GAP = new Step(0, 0, "", "", false);

        Step {
            percent = Math.max(0, Math.min(100, percent));
            objects = Math.max(0, objects);
            reference = bounded(reference, MAX_NAME_CHARS);
            className = bounded(className, MAX_NAME_CHARS);
        }

        private String encode() {
            return percent + "," + objects + "," + reference + "," + className + (isSuspect ? ",1" : "");
        }
    }

    Finding {
        heapBytes = Math.max(1, heapBytes);
        holder = bounded(holder, MAX_HOLDER_CHARS);
        bytes = Math.max(0, Math.min(heapBytes, bytes));
        path = List.copyOf(path.subList(0, Math.min(path.size(), MAX_STEPS)));
    }

    static Finding of(Holder heap) {
        return LeakPath.of(heap)
                .map(leak -> new Finding(heap.bytes(), leak.field(), leak.bytes(), shorten(leak, heap.bytes())))
                .orElseGet(() -> new Finding(heap.bytes(), "", 0, List.of()));
    }

    /**
     * Reduces a path to its root and the steps around the suspect, because the path to a bean has many steps in its
     * framework.
     */
    private static List<Step> shorten(LeakPath leak, long heapBytes) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < Math.min(leak.steps().size(), leak.suspect() + STEPS_BELOW + 1); i++) {
            Holder step = leak.steps().get(i);
            if (i == 0 || i >= leak.suspect() - STEPS_ABOVE) {
                steps.add(new Step(
                        percent(step.bytes(), heapBytes),
                        step.objects(),
                        PACKAGE.matcher(step.reference()).replaceAll(""),
                        PACKAGE.matcher(step.className()).replaceAll(""),
                        i == leak.suspect()));
            } else if (i == 1) {
                steps.add(Step.GAP);
            }
        }
        return steps;
    }

    /** Empty if the text is no finding. */
    static Optional<Finding> parse(String json) {
        try {
            return Optional.ofNullable(JSON.fromJson(json, Finding.class));
        } catch (RuntimeException malformed) {
            // Also catches the exception of a constructor for a missing JSON field, which Gson wraps in a
            // RuntimeException.
            return Optional.empty();
        }
    }

    String toJson() {
        return JSON.toJson(this);
    }

    DumpAnalysis.Report toReport() {
        if (holder.isEmpty()) {
            return new DumpAnalysis.Report(
                    "no field holds " + LeakPath.MIN_PERCENT + "% of the live data of " + mebibytes(heapBytes),
                    Map.of("heap", Long.toString(heapBytes)));
        }
        return new DumpAnalysis.Report(
                holder + " holds " + percent(bytes, heapBytes) + "% of the live data (" + mebibytes(bytes) + ")",
                Map.of(
                        "heap", Long.toString(heapBytes),
                        "held", Long.toString(bytes),
                        "holder", holder,
                        "path", path.stream().map(Step::encode).collect(Collectors.joining(";"))));
    }

    private static int percent(long part, long whole) {
        return (int) Math.round(100.0 * part / whole);
    }

    private static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", (double) bytes / (1 << 20));
    }

    /** Shortens a name to its more informative end, and replaces separators and control characters. */
    private static String bounded(String name, int maxChars) {
        String end = name.length() <= maxChars ? name : "..." + name.substring(name.length() - maxChars + 3);
        return SEPARATOR_OR_CONTROL.matcher(end).replaceAll("?");
    }
}
