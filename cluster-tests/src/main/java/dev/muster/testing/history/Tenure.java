// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The time for which an application had a lock, or led an election. Immutable.
 *
 * @param client the client
 * @param lock the name of the lock or the election
 * @param token the fencing token
 * @param from when the application received the lock, or {@code onElected} was called
 * @param until the last moment at which {@code isHeld} was true, or a running leader had not been told otherwise
 * @param ended when the application gave the lock up, learned of its loss, or ended
 * @param end why it ended
 * @param ttl the ttl of the lock, or the longest time for which it was to be kept
 */
public record Tenure(String client, String lock, long token, long from, long until, long ended, End end, Duration ttl) {
    /** The ends of a tenure. */
    public enum End {
        /** The application closed the lock or the election. */
        RELEASED,
        /** The client reported the loss of a lock that the application wanted to hold. */
        LOST,
        /** The process or the run ended, the candidate failed, or the lock was left to run out. */
        LEFT
    }

    /** Finds the listing by which the registry granted the lock. */
    public Optional<Listing> grant(List<Listing> listings) {
        return listings.stream()
                .filter(listing -> listing.token() == token
                        && listing.key().equals(lock)
                        && listing.span().from() <= from)
                .max(Comparator.comparingLong(listing -> listing.span().from()));
    }

    @Override
    public String toString() {
        return client + " had " + lock + " with token " + token + " " + new Span(from, until);
    }
}
