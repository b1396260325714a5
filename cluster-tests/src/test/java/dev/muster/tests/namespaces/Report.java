// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

/**
 * A line in which a client says what has happened to it. Times are milliseconds since 1970. Immutable.
 *
 * @param kind {@code write}, {@code view}, {@code failure} or {@code lock-lost}
 * @param start for a write, the time of its first attempt
 * @param value the revision or the number that a write has received, or the start of the write that a view shows
 */
record Report(String kind, String client, long start, long end, long value) {
    static Report parse(String line) {
        String[] words = line.split(" ", -1);
        return new Report(
                words[0], words[1], Long.parseLong(words[2]), Long.parseLong(words[3]), Long.parseLong(words[4]));
    }

    long millis() {
        return end - start;
    }

    @Override
    public String toString() {
        return kind + " " + client + " " + start + " " + end + " " + value;
    }
}
