// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Memory errors of one kind that were detected together. Immutable.
 *
 * @param kind the kind of error
 * @param early whether the heap is only nearly full or a limit is exceeded, and no error has occurred yet
 * @param mayLevelOff whether a nearly full heap could still be a cache that fits
 * @param thrownAt the time of the last error according to the JVM; the time of detection if unknown
 * @param seenAt the time of detection
 * @param site class and method of the last error; empty if unknown
 * @param evidence what showed the error, and a summary of the heap history; at most 200 characters, possibly none
 * @param trend how the memory has developed until then
 */
public record MemoryError(
        MemoryErrorKind kind,
        boolean early,
        boolean mayLevelOff,
        Instant thrownAt,
        Instant seenAt,
        Optional<ErrorSite> site,
        String evidence,
        Trend trend) {
    private static final int MAX_CHARS = 200;
    private static final String UNKNOWN = "unknown";

    /**
     * The memory history before an error. Each part is empty if it is unknown.
     *
     * @param course the memory usage over time, in the format of {@link dev.muster.keeper.heap.ChartPoints}
     * @param grownClass the class whose instance count has grown most
     */
    public record Trend(String course, String grownClass) {
        static final Trend NONE = new Trend("", "");
    }

    /** Shortens the evidence. */
    public MemoryError {
        evidence = shorten(evidence);
    }

    /** An error without details. */
    public static MemoryError of(MemoryErrorKind kind, boolean early, Instant at) {
        return new MemoryError(kind, early, false, at, at, Optional.empty(), "", Trend.NONE);
    }

    /** A nearly full heap without details. */
    public static MemoryError leak(boolean mayLevelOff, Instant at) {
        return new MemoryError(MemoryErrorKind.HEAP, true, mayLevelOff, at, at, Optional.empty(), "", Trend.NONE);
    }

    public MemoryError withEvidence(String text) {
        return new MemoryError(kind, early, mayLevelOff, thrownAt, seenAt, site, text, trend);
    }

    public MemoryError withTrend(Trend known) {
        return new MemoryError(kind, early, mayLevelOff, thrownAt, seenAt, site, evidence, known);
    }

    /** The beginning of an incident's text, such as {@code HEAP in Service.fill}. */
    public String describe() {
        return shorten(kind
                + (kind == MemoryErrorKind.LIMIT ? " exceeded" : early ? " nearly full" : "")
                + site.map(at -> " in " + at.describe()).orElse(""));
    }

    /** The evidence as a suffix for an incident's text. */
    public String evidenceClause() {
        return (evidence.isEmpty() ? "" : "; " + evidence)
                + (trend.grownClass().isEmpty() ? "" : "; the class that grew most: " + trend.grownClass());
    }

    /**
     * The fields of the incident that reports this error. {@code size} is the memory size or limit that was exhausted,
     * in bytes.
     */
    public Map<String, String> fields(Optional<Long> size) {
        Map<String, String> fields = new TreeMap<>();
        fields.put("kind", kind.name());
        fields.put("early", Boolean.toString(early));
        size.ifPresent(bytes -> fields.put("size", bytes.toString()));
        site.ifPresent(at -> fields.put("site", at.describe()));
        fields.put("course", trend.course());
        fields.put("grown", trend.grownClass());
        fields.values().removeIf(String::isEmpty);
        return fields;
    }

    /** Whether memory that all threads share is used up, and a larger size helps. */
    public boolean isExhaustion() {
        return !early
                && kind != MemoryErrorKind.STACK
                && MemoryOption.forError(kind).isPresent();
    }

    /** The facts for the description of a bundle. Values that an early detection lacks are "none". */
    public Map<String, String> facts() {
        Map<String, String> facts = new TreeMap<>(occurrence());
        facts.put("kind", kind.name());
        facts.put("seen_at", seenAt.toString());
        facts.put("early", Boolean.toString(early));
        facts.put("evidence", evidence);
        return facts;
    }

    /** Those {@link #facts} that say where and when the error was thrown. */
    public Map<String, String> occurrence() {
        String noSite = early ? "none" : UNKNOWN;
        return Map.of(
                "site",
                site.map(ErrorSite::toString).orElse(noSite),
                "site_source",
                site.map(at -> at.source().name()).orElse(noSite),
                "thrown_at",
                early ? "none" : thrownAt.toString());
    }

    /** Whether the {@link #facts} of a thrown error name its code location. */
    public static boolean hasSite(Map<String, String> facts) {
        return !UNKNOWN.equals(facts.get("site"));
    }

    private static String shorten(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS - 3) + "...";
    }
}
