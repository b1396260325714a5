// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.OutdatedView;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.RegistrationHistory;
import dev.muster.testing.history.Span;
import dev.muster.testing.history.WriteWait;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks that writes, registrations and views work whenever a majority does, within the times of {@link Patience}, and that they report no false
 * state. Stateless.
 */
public final class Progress {
    private Progress() {}

    /** Checks that each running registration is listed, stays listed, and says {@code REGISTERED} only then. */
    public static List<Violation> checkRegistrations(
            List<RegistrationHistory> registrations, List<Listing> listings, Conditions conditions) {
        return registrations.stream()
                .flatMap(registration -> check(registration, listings, conditions))
                .toList();
    }

    private static Stream<Violation> check(
            RegistrationHistory registration, List<Listing> listings, Conditions conditions) {
        String client = registration.client();
        String key = registration.key();
        Periods calm = Patience.calm(client, conditions);
        Periods listed = conditions.listed(key, listings);
        Periods missing = calm.within(registration.running()).minus(listed);
        Stream<Violation> lost = missing.spans().stream()
                .map(Span::from)
                .filter(moment -> listed.cover(new Span(moment - 1, moment)))
                .filter(moment -> !wasRemovedAt(moment, key, listings))
                .filter(moment -> calm.cover(Span.before(moment, registration.ttl())))
                .map(moment -> new Violation(
                        Guarantee.PROGRESS,
                        key + " left the list at " + Span.seconds(moment)
                                + " (expected: a healthy client keeps its lease)",
                        moment,
                        client));
        return Stream.of(
                        lost,
                        Patience.atMost(
                                Patience.RECOVERY, missing, Guarantee.PROGRESS, client, key + " was not listed"),
                        Patience.atMost(
                                Patience.RECOVERY,
                                missing.and(registration.registered()),
                                Guarantee.FALSE_STATES,
                                client,
                                key + " was REGISTERED and not listed"))
                .flatMap(Function.identity());
    }

    private static boolean wasRemovedAt(long moment, String key, List<Listing> listings) {
        return listings.stream()
                .anyMatch(listing -> listing.removed()
                        && listing.key().equals(key)
                        && listing.span().until() == moment);
    }

    /** Checks that each write gets its result. */
    public static List<Violation> checkWrites(List<WriteWait> writes, Conditions conditions) {
        return writes.stream()
                .filter(write -> write.span().isLongerThan(Patience.WRITE))
                .flatMap(write -> Patience.atMost(
                        Patience.WRITE,
                        Patience.calm(write.client(), conditions).within(write.span()),
                        Guarantee.PROGRESS,
                        write.client(),
                        "a write waited"))
                .toList();
    }

    /** Checks that each view becomes current, and tells its true age until then. Reports each view once. */
    public static List<Violation> checkViews(List<OutdatedView> views, Conditions conditions) {
        Map<String, Violation> violations = new LinkedHashMap<>();
        for (OutdatedView view : views) {
            check(view, conditions)
                    .forEach(violation -> violations.putIfAbsent(
                            view.client() + " " + view.service() + " " + violation.guarantee(), violation));
        }
        return List.copyOf(violations.values());
    }

    private static Stream<Violation> check(OutdatedView view, Conditions conditions) {
        String client = view.client();
        String outdated = "the view of " + view.service() + " was outdated";
        Stream<Violation> falseAge = view.age().stream()
                .filter(age -> view.span().isLongerThan(age.plus(Patience.TRANSIT)))
                .filter(age ->
                        conditions.healthy().getOrDefault(client, Periods.of()).cover(view.span()))
                .map(age -> new Violation(
                        Guarantee.FALSE_STATES,
                        outdated + " " + view.span() + " with an age of " + age.toMillis()
                                + " ms (expected: its true age)",
                        view.span().until(),
                        client));
        Periods calm = Patience.calm(client, conditions).within(view.span());
        return Stream.concat(Patience.atMost(Patience.RECOVERY, calm, Guarantee.PROGRESS, client, outdated), falseAge);
    }
}
