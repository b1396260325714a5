// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import dev.muster.testing.check.FalseHealth;
import dev.muster.testing.history.Span;
import dev.muster.tests.namespaces.Fleet.Client;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** What the clients of a round have reported, and the resulting figures. Times are milliseconds. Immutable. */
record Observations(List<Client> clients, List<Report> reports) {
    /** Writes that begin this much later than a leader are not part of the failover. */
    private static final long FAILOVER_MILLIS = 1_000;

    /** A write that begins in this time may still get ahead of the fault. */
    private static final long ONSET_MILLIS = 150;

    /** The longest time for which a client has waited. */
    record Wait(Client client, long millis) {}

    private Stream<Report> of(Client client, String kind) {
        return reports.stream()
                .filter(report ->
                        report.client().equals(client.name()) && report.kind().equals(kind));
    }

    private Stream<Client> writers() {
        return clients.stream().filter(client -> client.role() != Role.HOLDER);
    }

    /** Returns the clients without an acknowledged write, or without a view of a write, that began after this time. */
    List<String> stalledSince(long time) {
        return Stream.concat(
                        writers().filter(client -> of(client, "write").noneMatch(write -> write.start() > time)),
                        clients.stream().filter(client -> of(client, "view").noneMatch(view -> view.value() > time)))
                .map(Client::name)
                .distinct()
                .toList();
    }

    /** Returns the longest time that a writer has needed for its latest write. */
    long slowestOfLastWrites() {
        return writers()
                .mapToLong(
                        client -> of(client, "write").mapToLong(Report::millis).reduce(0, (earlier, later) -> later))
                .reduce(0, Math::max);
    }

    /** Returns the first acknowledgement of a write from this time on. */
    OptionalLong firstAcknowledgement(long time) {
        return writers()
                .flatMap(client -> of(client, "write"))
                .mapToLong(Report::end)
                .filter(end -> end >= time)
                .min();
    }

    /** Returns the first acknowledgement of a write that began during the faults. */
    OptionalLong firstWriteDuring(Faults faults) {
        long time = faults.start() + ONSET_MILLIS;
        return writers()
                .flatMap(client -> of(client, "write"))
                .filter(write -> write.start() > time)
                .mapToLong(Report::end)
                .min();
    }

    /** Returns the longest write of each writer that ended after this time. */
    List<Wait> longestWrites(long since) {
        return writers()
                .map(client -> longest(
                        client,
                        of(client, "write").filter(write -> write.end() > since).mapToLong(Report::millis)))
                .toList();
    }

    /** Returns how long each writer has waited although a new leader served since this time. */
    List<Wait> waitsAfter(long serving) {
        return writers()
                .map(client -> longest(
                        client,
                        of(client, "write")
                                .filter(write -> write.start() < serving + FAILOVER_MILLIS)
                                .mapToLong(write -> write.end() - Math.max(serving, write.start()))))
                .toList();
    }

    /** Returns for each view the longest time for which it lacked a write that was acknowledged in this period. */
    List<Wait> staleViews(long since, long now) {
        List<Report> changes = clients.stream()
                .filter(client -> client.role() == Role.BEACON)
                .flatMap(beacon -> of(beacon, "write"))
                .filter(write -> write.end() > since)
                .toList();
        return clients.stream()
                .map(client -> longest(
                        client,
                        changes.stream().mapToLong(write -> seen(client, write).orElse(now) - write.end())))
                .toList();
    }

    private OptionalLong seen(Client client, Report write) {
        return of(client, "view")
                .filter(view -> view.value() >= write.start())
                .mapToLong(Report::end)
                .findFirst();
    }

    /** Returns the check of false health for these writes. A writer repeats its write until the acknowledgement. */
    FalseHealth falseHealth() {
        List<Span> writes = writers()
                .flatMap(client -> of(client, "write"))
                .map(write -> span(write.start(), write.end()))
                .toList();
        return new FalseHealth(writes.stream(), writes.stream().mapToLong(Span::until));
    }

    /** Converts two times in milliseconds to a span of the history checkers. */
    static Span span(long from, long until) {
        return new Span(TimeUnit.MILLISECONDS.toNanos(from), TimeUnit.MILLISECONDS.toNanos(until));
    }

    List<Client> lostLocks() {
        return clients.stream()
                .filter(client -> of(client, "lock-lost").findAny().isPresent())
                .toList();
    }

    long count(String kind) {
        return clients.stream().flatMap(client -> of(client, kind)).count();
    }

    /**
     * Returns the acknowledged writes that are not in the event log, or whose number was issued again.
     *
     * @param changes the event log, as {@code ID@REVISION}
     */
    List<Report> lostWrites(List<String> changes) {
        Map<Long, Long> issued = writers()
                .filter(client -> !client.isJava())
                .flatMap(client -> of(client, "write"))
                .collect(Collectors.groupingBy(Report::value, Collectors.counting()));
        return writers()
                .flatMap(client -> of(client, "write")
                        .filter(write -> client.isJava()
                                ? !changes.contains(client.name() + "@" + write.value())
                                : issued.getOrDefault(write.value(), 0L) > 1))
                .toList();
    }

    private static Wait longest(Client client, LongStream millis) {
        return new Wait(client, millis.reduce(0, Math::max));
    }
}
