// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A memory error in the log of a program, with the first application frame of its stack trace. Immutable.
 *
 * @param kind the kind of error, derived from its message
 * @param site class and method; empty if no stack trace followed
 * @param form how the error appears
 * @param laterLines the number of lines that follow, without those of stack traces
 */
record ErrorTrace(MemoryErrorKind kind, Optional<ErrorSite> site, Form form, int laterLines) {
    private static final Pattern HEAD = Pattern.compile(
            "(?<![\\w.])(?:java\\.lang\\.(?<type>OutOfMemoryError|StackOverflowError)"
                    + "|io\\.netty\\.util\\.internal\\.(?<netty>OutOfDirectMemoryError))(?![\\w.])"
                    + "(?:: ?(?<message>.*))?",
            Pattern.DOTALL);

    /** An error counts as near the end of a log if at most this many lines follow it. */
    private static final int LAST_LINES = 30;

    /** The ways in which an error appears in a log. */
    enum Form {
        /** Within another message, without a stack trace. */
        MENTION,
        /** An exception that the program printed itself. */
        PRINTED,
        /** An uncaught exception, which the JVM printed when it ended a thread. */
        UNCAUGHT,
        /** The JVM's message that it exits because of {@code -XX:+ExitOnOutOfMemoryError} or a similar option. */
        FATAL
    }

    /** Finds all memory errors in a part of a log, in order. They may be errors of other processes. */
    static List<ErrorTrace> in(String text) {
        if (!namesError(text)) {
            return List.of();
        }
        // A JSON log has the whole stack trace in one line.
        List<String> lines = text.lines()
                .flatMap(line -> namesError(line)
                        ? line.replace("\\n", "\n").replace("\\t", "\t").lines()
                        : Stream.of(line))
                .toList();
        Deque<ErrorTrace> traces = new ArrayDeque<>();
        int laterLines = 0;
        int end = lines.size();
        for (int i = end - 1; i >= 0; i--) {
            String line = lines.get(i);
            if (namesError(line)) {
                Matcher head = HEAD.matcher(line);
                if (head.find()) {
                    Optional<ErrorSite> site = site(lines.subList(i + 1, end));
                    traces.addFirst(
                            new ErrorTrace(kind(head), site, form(line, head.start(), site.isPresent()), laterLines));
                    end = i;
                }
            }
            laterLines += line.isEmpty() || Character.isWhitespace(line.charAt(0)) ? 0 : 1;
        }
        return List.copyOf(traces);
    }

    /** The most precise location in these traces. Among equals the last one wins, which is the root cause. */
    static Optional<ErrorSite> bestSite(Stream<ErrorTrace> traces) {
        return traces.flatMap(trace -> trace.site().stream())
                .reduce((earlier, later) -> later.source().compareTo(earlier.source()) <= 0 ? later : earlier);
    }

    boolean isNearEnd() {
        return laterLines <= LAST_LINES;
    }

    boolean namesApplication() {
        return site.filter(found -> found.source() == ErrorSite.Source.TRACE).isPresent();
    }

    private static boolean namesError(String text) {
        return text.contains("MemoryError") || text.contains("StackOverflowError");
    }

    private static Form form(String line, int start, boolean hasFrames) {
        String before = line.substring(0, start).strip();
        if (before.endsWith("Terminating due to") || before.endsWith("Aborting due to") || before.equals("#")) {
            return Form.FATAL;
        }
        if ((before.startsWith("Exception in thread \"") && before.endsWith("\""))
                || (before.equals("Exception:") && line.contains("thrown from the UncaughtExceptionHandler"))) {
            return Form.UNCAUGHT;
        }
        // Treat "SomeException: java.lang.OutOfMemoryError" as a mere mention, even with frames: it may quote the error
        // of another process, and its frames then only show where that response was received.
        boolean printed =
                before.isEmpty() || before.equals("Caused by:") || (hasFrames && !before.contains("Exception: "));
        return printed ? Form.PRINTED : Form.MENTION;
    }

    private static MemoryErrorKind kind(Matcher head) {
        if (head.group("netty") != null) {
            return MemoryErrorKind.DIRECT;
        }
        if (head.group("type").equals("StackOverflowError")) {
            return MemoryErrorKind.STACK;
        }
        String message = head.group("message") == null ? "" : head.group("message");
        if (message.contains("irect buffer memory")) {
            return MemoryErrorKind.DIRECT;
        }
        if (message.startsWith("Metaspace")) {
            return MemoryErrorKind.METASPACE;
        }
        if (message.startsWith("Compressed class space")) {
            return MemoryErrorKind.CLASS_SPACE;
        }
        if (message.startsWith("unable to create")) {
            return MemoryErrorKind.THREADS;
        }
        return message.startsWith("Requested array size") ? MemoryErrorKind.ARRAY_SIZE : MemoryErrorKind.HEAP;
    }

    /** The first application frame; if there is none, the first frame. */
    private static Optional<ErrorSite> site(List<String> below) {
        Optional<ErrorSite> first = Optional.empty();
        for (String line : below) {
            Optional<StackFrame> frame = StackFrame.parse(line);
            if (frame.isEmpty()) {
                break;
            }
            ErrorSite site = frame.get().site(ErrorSite.Source.TRACE);
            if (frame.get().isProgram()) {
                return Optional.of(site);
            }
            first = first.isPresent() ? first : Optional.of(frame.get().site(ErrorSite.Source.LIBRARY));
        }
        return first;
    }
}
