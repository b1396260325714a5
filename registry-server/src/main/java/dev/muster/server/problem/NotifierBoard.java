// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.problem;

import dev.muster.v1.NotifierNote;
import dev.muster.v1.Problem;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.Severity;
import dev.muster.v1.ShareNoteRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Lets the notifiers (the programs that send alerts about problems) share a note: an opaque record of what they have already
 * sent. Keeps the newest note, and tracks which notifiers cannot deliver their alerts. The note is not replicated through the
 * log, because notifiers have to coordinate especially when the cluster has no majority. Instead they send it to every node, so
 * one running node is enough. Thread-safe.
 */
public final class NotifierBoard {
    private static final int MAX_FAILING = 16;
    private static final long KEEP_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final Comparator<NotifierNote> BY_AGE = Comparator.comparing(
                    NotifierNote::getVersion, Long::compareUnsigned)
            .thenComparing(NotifierNote::getAuthor);

    private record Failure(long firstMillis, long lastMillis) {}

    private final LongSupplier clockMillis;
    private final Map<String, Failure> failing = new TreeMap<>();
    private NotifierNote newest = NotifierNote.getDefaultInstance();

    /** {@code clockMillis} is the wall clock. */
    public NotifierBoard(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /**
     * Stores the notifier's record of sent alerts (its note) if that is newer than the stored one, records whether the notifier
     * fails to deliver, and returns the newest note. The request must be valid.
     */
    public synchronized NotifierNote share(ShareNoteRequest request) {
        long now = forgetOld();
        Failure known = failing.remove(request.getNotifier());
        if (request.getFailing() && failing.size() < MAX_FAILING) {
            failing.put(request.getNotifier(), new Failure(known == null ? now : known.firstMillis(), now));
        }
        if (BY_AGE.compare(request.getNote(), newest) > 0) {
            newest = request.getNote();
        }
        return newest;
    }

    synchronized List<Problem> problems() {
        forgetOld();
        return failing.entrySet().stream()
                .map(entry -> ProblemList.problem(
                                "notifier/" + entry.getKey(),
                                ProblemKind.PROBLEM_KIND_NOTIFIER,
                                Severity.SEVERITY_WARNING,
                                Causes.NOTIFIER)
                        .setSinceMillis(entry.getValue().firstMillis())
                        .setText("the notifier " + entry.getKey() + " cannot deliver its message")
                        .setRemedy("read its log, and check the receiver with 'muster notify --test'")
                        .build())
                .toList();
    }

    private long forgetOld() {
        long now = clockMillis.getAsLong();
        failing.values().removeIf(failure -> now - failure.lastMillis() > KEEP_MILLIS);
        return now;
    }
}
