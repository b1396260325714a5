// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests corrections for misspelled names. Stateless. */
public final class Spelling {
    private Spelling() {}

    /**
     * Returns the known name with the smallest edit distance to the unknown one, or an empty string if no name is
     * known.
     */
    public static String nearest(String unknown, Collection<String> known) {
        return known.stream()
                .min(Comparator.comparingInt(word -> distance(unknown, word)))
                .orElse("");
    }

    /** Returns the known name of which the unknown one is probably a misspelling: less than half of it differs. */
    public static Optional<String> similar(String unknown, Collection<String> known) {
        return Optional.of(nearest(unknown, known)).filter(name -> 2 * distance(unknown, name) < unknown.length());
    }

    /**
     * Returns the Levenshtein distance: the number of inserted, deleted and replaced characters that turns one word
     * into the other.
     */
    public static int distance(String a, String b) {
        int[] previous = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] current = new int[b.length() + 1];
            current[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int change = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(change, 1 + Math.min(previous[j], current[j - 1]));
            }
            previous = current;
        }
        return previous[b.length()];
    }
}
