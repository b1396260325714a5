// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

/**
 * Packs numbers and strings into one string, which takes about a byte for each Latin-1 character. As objects, short
 * strings take five times as much. The format is only used in memory, and can change.
 */
public final class PackedText {
    private static final int DIGIT_BITS = 7;
    private static final int MORE = 1 << DIGIT_BITS;

    private PackedText() {}

    /** Appends values. Not thread-safe. */
    public static final class Writer {
        private final StringBuilder packed = new StringBuilder();

        public Writer number(long value) {
            long rest = value;
            for (; rest >>> DIGIT_BITS != 0; rest >>>= DIGIT_BITS) {
                packed.append((char) ((rest & (MORE - 1)) | MORE));
            }
            packed.append((char) rest);
            return this;
        }

        public Writer text(String value) {
            number(value.length());
            packed.append(value);
            return this;
        }

        public String packed() {
            return packed.toString();
        }
    }

    /** Returns the values in the order in which they were appended. Not thread-safe. */
    public static final class Reader {
        private final String packed;
        private int position;

        public Reader(String packed) {
            this.packed = packed;
        }

        public long number() {
            long value = 0;
            for (int shift = 0; ; shift += DIGIT_BITS) {
                char digit = packed.charAt(position++);
                value |= (long) (digit & (MORE - 1)) << shift;
                if (digit < MORE) {
                    return value;
                }
            }
        }

        /** Returns a number that was an {@code int}. */
        public int integer() {
            return (int) number();
        }

        public String text() {
            int length = integer();
            position += length;
            return packed.substring(position - length, position);
        }
    }
}
