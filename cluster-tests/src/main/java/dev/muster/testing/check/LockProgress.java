// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.client.LockRequest;
import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.LockCall;
import dev.muster.testing.history.LockCall.Purpose;
import dev.muster.testing.history.LockCall.Result;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.Span;
import dev.muster.testing.history.Tenure;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that locks work whenever a majority does, within the times of {@link Patience}: a free lock is granted, a held one is not lost,
 * one that nobody holds is free, a kept one ends in time, and a holder learns that its lock is gone. Immutable.
 */
public final class LockProgress {
    private final List<LockCall> calls;
    private final List<Listing> listings;
    private final Conditions conditions;
    private final Map<String, Periods> calm;
    private final Map<String, Periods> listed;

    private LockProgress(List<LockCall> calls, List<Listing> listings, Conditions conditions) {
        this.calls = calls;
        this.listings = listings;
        this.conditions = conditions;
        this.calm = conditions.healthy().keySet().stream()
                .collect(Collectors.toMap(client -> client, client -> Patience.calm(client, conditions)));
        this.listed = listings.stream()
                .map(Listing::key)
                .distinct()
                .collect(Collectors.toMap(lock -> lock, lock -> conditions.listed(lock, listings)));
    }

    /** Checks all calls and holders against the listings of the locks. */
    public static List<Violation> check(
            List<LockCall> calls, List<Tenure> tenures, List<Listing> listings, Conditions conditions) {
        LockProgress check = new LockProgress(calls, listings, conditions);
        Periods steady = conditions.steady();
        return Stream.of(
                        calls.stream().flatMap(check::waitsForFreeLock),
                        calls.stream().flatMap(check::failsWithoutCause),
                        tenures.stream().flatMap(check::isLostWithoutCause),
                        tenures.stream().flatMap(check::missesTheLoss),
                        tenures.stream().flatMap(check::isKeptForTooLong),
                        listings.stream().flatMap(listing -> check.staysListed(listing, tenures, steady)))
                .flatMap(Function.identity())
                .toList();
    }

    private Stream<Violation> waitsForFreeLock(LockCall call) {
        if (call.purpose() != Purpose.ACQUIRE || !call.span().isLongerThan(Patience.RECOVERY)) {
            return Stream.empty();
        }
        return Patience.atMost(
                Patience.RECOVERY,
                calm(call.client()).within(call.span()).minus(listed(call.lock())),
                Guarantee.PROGRESS,
                call.client(),
                call.client() + " waited for the free lock " + call.lock());
    }

    private Stream<Violation> failsWithoutCause(LockCall call) {
        if (call.result() == Result.FAILED && isAnswered(call.client(), call.span())) {
            return violation(
                    Guarantee.PROGRESS,
                    call + " (expected: an answer, since a majority works)",
                    call.span().until(),
                    call.client());
        }
        if (call.result() == Result.REFUSED
                && call.purpose() == Purpose.ACQUIRE
                && calm(call.client()).cover(call.span())
                && !wasListed(call.lock(), call.span())
                && !mayWaitForATurn(call)) {
            return violation(
                    Guarantee.FALSE_STATES,
                    call + " (expected: granted, since the lock was free)",
                    call.span().until(),
                    call.client());
        }
        return Stream.empty();
    }

    /** While a lock is left to those who watch it, a newcomer is refused if others are in the queue. */
    private boolean mayWaitForATurn(LockCall call) {
        Span turn = Span.before(call.span().until(), Patience.TURN.multipliedBy(2));
        return wasListed(call.lock(), turn)
                && calls.stream()
                        .anyMatch(other -> !other.equals(call)
                                && other.lock().equals(call.lock())
                                && other.span().from() <= call.span().until()
                                && call.span().from() <= other.span().until());
    }

    private boolean wasListed(String lock, Span span) {
        return listings.stream()
                .anyMatch(listing -> listing.key().equals(lock)
                        && listing.span().from() <= span.until()
                        && span.from() <= end(listing));
    }

    /** Returns when the newest cluster ceased to list the lock. */
    private long end(Listing listing) {
        return Math.min(
                listing.span().until(), conditions.epoch(listing.epoch()).until());
    }

    private Stream<Violation> isLostWithoutCause(Tenure tenure) {
        boolean promised = tenure.end() == Tenure.End.LOST
                && tenure.ttl().compareTo(Patience.SAFE_TTL) >= 0
                && calm(tenure.client()).cover(Span.before(tenure.ended(), tenure.ttl()))
                && tenure.grant(listings)
                        .filter(grant -> grant.removed()
                                || grant.revoked() <= tenure.ended()
                                || conditions.epoch(grant.epoch()).until() <= tenure.ended())
                        .isEmpty();
        return promised
                ? violation(
                        Guarantee.PROGRESS,
                        tenure + " and lost it (expected: a healthy client keeps its lock)",
                        tenure.ended(),
                        tenure.client())
                : Stream.empty();
    }

    /** Concerns locks that an operator or a restore has ended. {@link Exclusion} allows no delay for the others. */
    private Stream<Violation> missesTheLoss(Tenure tenure) {
        return tenure.grant(listings).stream().flatMap(grant -> {
            long gone = Math.min(grant.revoked(), end(grant));
            return gone >= tenure.until()
                    ? Stream.empty()
                    : Patience.atMost(
                            Patience.RECOVERY,
                            calm(tenure.client()).within(new Span(Math.max(gone, tenure.from()), tenure.until())),
                            Guarantee.FALSE_STATES,
                            tenure.client(),
                            tenure + ", although it was gone");
        });
    }

    /**
     * Each new leader may add the time of its election, and what its predecessor had not stored. A call whose time passes before the
     * registry answers succeeds, too, but the lock is then an ordinary one, for {@link #staysListed}.
     */
    private Stream<Violation> isKeptForTooLong(Tenure tenure) {
        Optional<Listing> grant =
                tenure.grant(listings).filter(listing -> !listing.contender().isEmpty());
        return grant.stream()
                .flatMap(listing -> calls.stream()
                        .filter(call -> call.purpose() == Purpose.KEEP
                                && call.result() == Result.DONE
                                && call.lock().equals(tenure.lock())
                                && call.client().equals(tenure.client())
                                && tenure.from() <= call.span().from()
                                && call.span().until() <= tenure.ended()
                                && call.span().until() < end(listing))
                        .reduce((earlier, later) -> later)
                        .stream()
                        .flatMap(keep ->
                                isKeptForTooLong(tenure, new Span(keep.span().until(), end(listing)))));
    }

    private Stream<Violation> isKeptForTooLong(Tenure tenure, Span kept) {
        long leaders = conditions.terms().stream()
                .filter(term -> kept.from() < term && term <= kept.until())
                .count();
        Duration unstored = Collections.min(List.of(
                Duration.ofSeconds(10),
                Collections.max(List.of(Duration.ofSeconds(1), tenure.ttl().dividedBy(20)))));
        Duration limit = tenure.ttl()
                .plus(Patience.EXPIRY)
                .plus(Patience.EXPIRY.plus(unstored).multipliedBy(leaders));
        long counted = conditions.working().within(kept).spans().stream()
                .mapToLong(span -> span.until() - span.from())
                .sum();
        return counted <= limit.toNanos()
                ? Stream.empty()
                : violation(
                        Guarantee.PROGRESS,
                        "the lock " + tenure.lock() + " was kept " + kept + " (expected: for at most "
                                + limit.toSeconds() + " s in which a majority works)",
                        kept.from() + limit.toNanos(),
                        tenure.client());
    }

    private Stream<Violation> staysListed(Listing listing, List<Tenure> tenures, Periods steady) {
        Optional<Tenure> holder = tenures.stream()
                .filter(tenure ->
                        tenure.token() == listing.token() && tenure.lock().equals(listing.key()))
                .max(Comparator.comparingLong(Tenure::ended));
        long left = Math.max(listing.span().from(), holder.map(Tenure::ended).orElse(Long.MIN_VALUE));
        // The time of a holder that has registered the instance begins again when the lock is taken away.
        boolean restarts = listing.wasRevoked() && listing.contender().isEmpty();
        Span unheld = new Span(restarts ? Math.max(left, listing.revoked()) : left, end(listing));
        Duration limit = holder.map(tenure -> restarts ? tenure.ttl().plus(Patience.EXPIRY) : releaseTime(tenure))
                .orElse(LockRequest.DEFAULT_TTL.plus(Patience.EXPIRY));
        return !unheld.isLongerThan(limit)
                ? Stream.empty()
                : Patience.atMost(
                        limit,
                        steady.within(unheld),
                        Guarantee.PROGRESS,
                        holder.map(Tenure::client).orElse("registry"),
                        "the lock " + listing.key() + " with token " + listing.token()
                                + " was listed without a holder");
    }

    /** A release that may have got no answer leaves the lock to its lease. */
    private Duration releaseTime(Tenure tenure) {
        return tenure.end() == Tenure.End.RELEASED
                        && isAnswered(tenure.client(), Span.after(tenure.ended(), Patience.RELEASE))
                ? Patience.RELEASE
                : tenure.ttl().plus(Patience.EXPIRY);
    }

    /** Returns whether a call in this time has to get an answer. */
    private boolean isAnswered(String client, Span span) {
        return !conditions.impatient().contains(client) && calm(client).cover(span);
    }

    private Periods calm(String client) {
        return calm.getOrDefault(client, Periods.of());
    }

    private Periods listed(String lock) {
        return listed.getOrDefault(lock, Periods.of());
    }

    private static Stream<Violation> violation(Guarantee guarantee, String text, long at, String client) {
        return Stream.of(new Violation(guarantee, text, at, client));
    }
}
