// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

/**
 * One field in which two answers differ.
 *
 * @param step what the test was doing
 * @param field {@code status}, {@code header.NAME}, {@code body}, or a path such as {@code body.items[KEY].name}
 * @param original the value of the original server as JSON, or {@link #ABSENT}
 * @param muster the same for Muster
 */
record Difference(String step, Request request, String field, String original, String muster) {
    static final String ABSENT = "absent";

    /** Returns {@code STEP; METHOD TARGET; FIELD: ORIGINAL -> MUSTER}. The patterns of {@link ListedDifferences} are for this text. */
    @Override
    public String toString() {
        return step + "; " + request + "; " + field + ": " + original + " -> " + muster;
    }
}
