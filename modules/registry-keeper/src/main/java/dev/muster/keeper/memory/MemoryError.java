// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Memory errors of one kind that were detected together. Immutable.
 *
 * @param kind the kind of error
 * @param early whether the heap is only nearly full, and no error has occurred yet
 * @param thrownAt the time of the last error according to the JVM; the time of detection if unknown
 * @param seenAt the time of detection
 * @param site class and method of the last error; empty if unknown
 * @param evidence what showed the error, and the course of the heap; at most 200 characters, possibly none
 */
public record MemoryError(
        MemoryErrorKind kind,
        boolean early,
        Instant thrownAt,
        Instant seenAt,
        Optional<ErrorSite> site,
        String evidence) {
    private static final int MAX_CHARS = 200;

    /** Shortens the evidence. */
    public MemoryError {
        evidence = shorten(evidence);
    }

    /** An error without details. */
    public static MemoryError of(MemoryErrorKind kind, boolean early, Instant at) {
        return new MemoryError(kind, early, at, at, Optional.empty(), "");
    }

    /** The beginning of an incident's text, such as {@code HEAP in Service.fill}. */
    public String describe() {
        return shorten(kind
                + (early ? " nearly full" : "")
                + site.map(at -> " in " + at.describe()).orElse(""));
    }

    /** The facts for the description of a bundle. What an early detection does not have is "none". */
    public Map<String, String> facts() {
        String noSite = early ? "none" : "unknown";
        return Map.of(
                "kind",
                kind.name(),
                "site",
                site.map(ErrorSite::toString).orElse(noSite),
                "site_source",
                site.map(at -> at.source().name()).orElse(noSite),
                "thrown_at",
                early ? "none" : thrownAt.toString(),
                "seen_at",
                seenAt.toString(),
                "early",
                Boolean.toString(early),
                "evidence",
                evidence);
    }

    private static String shorten(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS - 3) + "...";
    }
}
