// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The JVM's ring buffer of the most recent exceptions that the JVM itself threw. Parses the output of {@code VM.events
 * log=exc}: about 20 entries, oldest first. Immutable.
 */
final class ExceptionRing {
    static final ExceptionRing EMPTY = new ExceptionRing(List.of());

    private static final String ENTRY_START = "Event: ";
    private static final Pattern ENTRY = Pattern.compile(
            "Event: (?<seconds>\\d+\\.\\d+) Thread 0x(?<thread>[0-9a-f]+) Exception <a '(?<type>[^']+)'"
                    + "\\{0x[0-9a-f]+}(?:: (?<message>.*?))?> \\(0x[0-9a-f]+\\)\\s*"
                    + "thrown \\[(?<file>[^\\[\\],]*), line \\d+].*",
            Pattern.DOTALL);

    /**
     * A memory error in the ring buffer.
     *
     * @param text the complete entry, which is unique
     * @param kind the kind of error; METASPACE also for the compressed class space
     * @param uptimeMillis the uptime of the JVM at the time of the error
     * @param thread the address of the thread, which identifies it in a thread dump
     */
    record Entry(String text, MemoryErrorKind kind, long uptimeMillis, String thread) {}

    private final List<String> entries;

    private ExceptionRing(List<String> entries) {
        this.entries = entries;
    }

    static ExceptionRing parse(String answer) {
        List<String> entries = new ArrayList<>();
        int at = answer.indexOf(ENTRY_START);
        while (at >= 0) {
            int next = answer.indexOf("\n" + ENTRY_START, at);
            entries.add(answer.substring(at, next < 0 ? answer.length() : next).strip());
            at = next < 0 ? -1 : next + 1;
        }
        return new ExceptionRing(List.copyOf(entries));
    }

    /** The memory errors that the earlier snapshot does not contain, oldest first. */
    List<Entry> memoryErrorsSince(ExceptionRing earlier) {
        Set<String> previous = new HashSet<>(earlier.entries);
        return entries.stream()
                .filter(entry -> !previous.contains(entry))
                .map(ExceptionRing::parseEntry)
                .flatMap(Optional::stream)
                .toList();
    }

    /** Like {@link #memoryErrorsSince}, without stack overflows. */
    Stream<Entry> outOfMemoryErrorsSince(ExceptionRing earlier) {
        return memoryErrorsSince(earlier).stream().filter(entry -> entry.kind() != MemoryErrorKind.STACK);
    }

    /** This snapshot, and the first {@code count} OutOfMemoryErrors that only the later one has. */
    ExceptionRing extendedBy(ExceptionRing later, long count) {
        Stream<String> added = later.outOfMemoryErrorsSince(this).limit(count).map(Entry::text);
        return new ExceptionRing(Stream.concat(entries.stream(), added).toList());
    }

    /** Whether entries may have been overwritten between the earlier snapshot and this one. */
    boolean overran(ExceptionRing earlier) {
        return earlier.entries.isEmpty()
                ? !entries.isEmpty()
                : !entries.contains(earlier.entries.get(earlier.entries.size() - 1));
    }

    private static Optional<Entry> parseEntry(String text) {
        Matcher entry = ENTRY.matcher(text);
        if (!entry.matches()) {
            return Optional.empty();
        }
        String message = entry.group("message") == null ? "" : entry.group("message");
        return kind(entry.group("type"), message, entry.group("file"))
                .map(kind -> new Entry(text, kind, millis(entry.group("seconds")), entry.group("thread")));
    }

    private static long millis(String seconds) {
        return Math.round(Double.parseDouble(seconds) * 1000);
    }

    /**
     * Returns the kind of memory error of an entry; empty for any other exception. Preallocated errors have no message
     * in the ring buffer, so the HotSpot source file that threw them identifies their kind.
     */
    private static Optional<MemoryErrorKind> kind(String type, String message, String file) {
        if (type.equals("java/lang/StackOverflowError")) {
            return Optional.of(MemoryErrorKind.STACK);
        }
        if (!type.equals("java/lang/OutOfMemoryError")) {
            return Optional.empty();
        }
        if (message.startsWith("unable to create")) {
            return Optional.of(MemoryErrorKind.THREADS);
        }
        if (file.endsWith("/metaspace.cpp")) {
            return Optional.of(MemoryErrorKind.METASPACE);
        }
        return Optional.of(file.endsWith("lass.cpp") ? MemoryErrorKind.ARRAY_SIZE : MemoryErrorKind.HEAP);
    }
}
