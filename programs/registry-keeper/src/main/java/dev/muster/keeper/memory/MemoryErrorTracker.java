// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.memory.ExceptionRing.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines which memory errors of a JVM are new. Has no side effects. Not thread-safe.
 *
 * <p>Two sources complement each other. The JVM's counters are complete but contain no details. The JVM's ring buffer
 * of exceptions is cheap to read and has details, but overwrites old entries. A change of the ring buffer therefore
 * triggers a read of the counters, the counters determine the number of new errors, and the ring buffer adds the
 * details.
 */
final class MemoryErrorTracker {
    private static final List<MemoryErrorKind> COUNTED = List.of(
            MemoryErrorKind.HEAP, MemoryErrorKind.METASPACE, MemoryErrorKind.CLASS_SPACE, MemoryErrorKind.STACK);

    /**
     * New errors of one kind.
     *
     * @param newest the last error, if the ring buffer still contains it
     */
    record Finding(MemoryErrorKind kind, long count, Optional<Entry> newest) {}

    private ErrorCounts reported;
    private ExceptionRing lastRing = ExceptionRing.EMPTY;

    MemoryErrorTracker(ErrorCounts reported) {
        this.reported = reported;
    }

    /** Whether the ring buffer indicates that the counters may have changed. */
    boolean isCounterReadNeeded(ExceptionRing ring) {
        boolean news =
                ring.overran(lastRing) || !ring.memoryErrorsSince(lastRing).isEmpty();
        if (!news) {
            lastRing = ring;
        }
        return news;
    }

    /** Returns the new errors. The counters must have been read after the ring buffer. */
    List<Finding> update(ExceptionRing ring, ErrorCounts counts) {
        List<Entry> entries = ring.memoryErrorsSince(lastRing);
        ErrorCounts increase = correctMetaspace(counts.since(reported), entries);
        List<Finding> findings = new ArrayList<>();
        for (MemoryErrorKind counter : COUNTED) {
            long count = increase.count(counter);
            if (count > 0) {
                findings.addAll(findings(counter, count, entries));
            }
        }
        lastRing = ring;
        reported = counts;
        return findings;
    }

    /** The number of new OutOfMemoryErrors that the counters have and the ring buffer lacks. Their kind is uncertain. */
    long missingEntries(ExceptionRing ring, ErrorCounts counts) {
        ErrorCounts increase = counts.since(reported);
        long shown = ring.outOfMemoryErrorsSince(lastRing).count();
        return Math.max(0, increase.heap() + increase.metaspace() + increase.classSpace() - shown);
    }

    /**
     * The errors that the ring buffer shows since the last {@link #update}, for a JVM that has not answered the request
     * for its counters in time.
     */
    List<Finding> preview(ExceptionRing ring) {
        Map<MemoryErrorKind, Finding> byKind = new LinkedHashMap<>();
        for (Entry entry : ring.memoryErrorsSince(lastRing)) {
            byKind.merge(
                    entry.kind(),
                    new Finding(entry.kind(), 1, Optional.of(entry)),
                    (sum, one) -> new Finding(sum.kind(), sum.count() + 1, one.newest()));
        }
        return List.copyOf(byKind.values());
    }

    /** The counters of all errors that {@link #update} has returned. */
    ErrorCounts reported() {
        return reported;
    }

    /**
     * Moves errors from the heap count to the metaspace or class space count where the ring buffer shows that they were
     * miscounted. JDK 17 counts its first errors of the metaspace and of the class space as errors of the heap. The
     * ring buffer then has more entries for the metaspace, and fewer for the heap, than the counters.
     */
    private static ErrorCounts correctMetaspace(ErrorCounts increase, List<Entry> entries) {
        long uncounted =
                details(MemoryErrorKind.METASPACE, entries).size() - increase.metaspace() - increase.classSpace();
        long unexplained =
                increase.heap() - details(MemoryErrorKind.HEAP, entries).size();
        long moved = Math.max(0, Math.min(uncounted, unexplained));
        long toClassSpace = increase.classSpace() > 0 ? moved : 0;
        return new ErrorCounts(
                increase.heap() - moved,
                increase.metaspace() + moved - toClassSpace,
                increase.classSpace() + toClassSpace,
                increase.stack());
    }

    private static List<Entry> details(MemoryErrorKind counter, List<Entry> entries) {
        return entries.stream()
                .filter(entry -> isCountedBy(counter, entry.kind()))
                .toList();
    }

    private static List<Finding> findings(MemoryErrorKind counter, long count, List<Entry> entries) {
        List<Entry> details = details(counter, entries);
        Map<MemoryErrorKind, Finding> byKind = new LinkedHashMap<>();
        long undetailed = Math.max(0, count - details.size());
        if (undetailed > 0) {
            byKind.put(counter, new Finding(counter, undetailed, Optional.empty()));
        }
        for (Entry entry : details.subList((int) Math.max(0, details.size() - count), details.size())) {
            MemoryErrorKind kind = counter == MemoryErrorKind.CLASS_SPACE ? counter : entry.kind();
            byKind.merge(
                    kind,
                    new Finding(kind, 1, Optional.of(entry)),
                    (sum, one) -> new Finding(kind, sum.count() + 1, one.newest()));
        }
        return List.copyOf(byKind.values());
    }

    private static boolean isCountedBy(MemoryErrorKind counter, MemoryErrorKind kind) {
        return switch (kind) {
            case HEAP, THREADS, ARRAY_SIZE -> counter == MemoryErrorKind.HEAP;
            case METASPACE, CLASS_SPACE ->
                counter == MemoryErrorKind.METASPACE || counter == MemoryErrorKind.CLASS_SPACE;
            case STACK -> counter == MemoryErrorKind.STACK;
            case DIRECT, LIMIT -> false;
        };
    }
}
