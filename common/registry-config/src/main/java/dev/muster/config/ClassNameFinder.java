// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the JVM class names in a program's output, so that the masking of secrets leaves them unchanged. If a secret value occurs within
 * a class name, that is a coincidence, and masking that part of a well-known name would reveal the value. Immutable.
 */
final class ClassNameFinder {
    /** Matches a stack frame, such as {@code Shop.pay(Shop.java:42)}. */
    private static final Pattern FRAME = Pattern.compile("(?<![\\w$.<>])([\\w$]++\\.[\\w$.<>]++"
            + "\\((?:\\w++\\.(?:java|kt|scala|groovy|clj)(?::\\d++)?|Native Method|Unknown Source)\\))");

    private static final Pattern HISTOGRAM_ROW = Pattern.compile("(?m)^ *+\\d++: ++\\d++ ++\\d++ ++([\\w$.\\[]++)");

    /** Matches the location of an error, such as {@code HEAP in Shop.pay}. */
    private static final Pattern ERROR_SITE = Pattern.compile("[A-Z]{4} in ([\\w$]++\\.[\\w$.<>]++)");

    /** Matches a qualified class name. It begins with a top-level domain, or with the initial to which a logger has shortened it. */
    private static final Pattern QUALIFIED_NAME = Pattern.compile(
            "(?<![\\w$.])((?:com|org|net|dev|javax?|jakarta|[a-z]{1,2})\\.(?:[a-z]\\w*+\\.){1,20}[A-Z][\\w$.]*+)");

    /**
     * Matches the secret values that may stay unmasked in a class name outside a stack frame: a plain word or a package name. Other
     * values stay unmasked only in a stack frame, because a token with dots can look like a class name, but not like a frame.
     */
    private static final Pattern WORD_OR_PACKAGE = Pattern.compile("[A-Za-z][a-z_.]*+");

    private final String text;
    private final BitSet frames;
    private final BitSet otherNames;

    ClassNameFinder(String text) {
        this.text = text;
        frames = places(text, List.of(FRAME));
        otherNames = places(text, List.of(HISTOGRAM_ROW, ERROR_SITE, QUALIFIED_NAME));
    }

    /** Whether this range of the text is a part of a class name or of a stack frame. */
    boolean contain(int start, int end) {
        return covers(frames, start, end)
                || (covers(otherNames, start, end)
                        && WORD_OR_PACKAGE.matcher(text).region(start, end).matches());
    }

    private static boolean covers(BitSet places, int start, int end) {
        return places.get(start, end).cardinality() == end - start;
    }

    private static BitSet places(String text, List<Pattern> patterns) {
        BitSet places = new BitSet();
        patterns.stream()
                .flatMap(pattern -> pattern.matcher(text).results())
                .forEach(match -> places.set(match.start(1), match.end(1)));
        return places;
    }
}
