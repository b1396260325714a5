// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.collect;

/**
 * Upper bounds for the heap that small objects take, on a JVM with compressed references. Each part of the state estimates its size by
 * adding them up. From feature level 5 on, these estimates decide what the quota admits, so changing any of these values needs a new
 * feature level. Stateless.
 */
public final class HeapBytes {
    /** The header of an array, and its padding. */
    public static final int ARRAY = 24;

    /** An entry of an {@link OrderedMap}. Includes a margin, because a map may retain an old copy of one path of its tree. */
    public static final int MAP_ENTRY = 48;

    /**
     * An {@link OrderedMap} without its entries. Includes a margin for the old copy of one tree path that a map may retain, because in
     * a small map the margins in {@link #MAP_ENTRY} do not cover that path.
     */
    public static final int MAP = 96;

    /** A {@link Long}. */
    public static final int NUMBER = 24;

    private static final int STRING = 24;

    private HeapBytes() {}

    /** A string of ASCII characters. */
    public static int name(String name) {
        return STRING + ARRAY + name.length();
    }

    /** A string of any characters. */
    public static int text(String text) {
        return STRING + ARRAY + 2 * text.length();
    }

    /** A byte string of this length. */
    public static int bytes(int length) {
        return STRING + ARRAY + length;
    }
}
