// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import dev.muster.testing.history.StatusAnswer;
import dev.muster.tests.namespaces.Fleet.Client;
import dev.muster.tests.namespaces.Observations.Wait;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The result of a round. Times are milliseconds since 1970.
 *
 * @param successor when the next leader took office; 0 if the leader has stayed
 * @param elections by how much the term has risen
 * @param status the exit code of {@code muster status} during the fault
 * @param duringOutage its further answers, from a time without writes
 */
record Outcome(
        Faults faults,
        long end,
        Observations observed,
        List<Client> lostLeases,
        List<Report> lostWrites,
        long successor,
        long elections,
        int status,
        List<StatusAnswer> duringOutage) {

    List<Wait> longestWrites() {
        return observed.longestWrites(faults.start());
    }

    /** Returns the number of answers of {@code muster status} to which the check of false health applies. */
    long healthChecks() {
        return duringOutage.stream().filter(observed.falseHealth()::appliesTo).count();
    }

    /** Returns all figures in one line. */
    String figures() {
        String failover = successor == 0
                ? ""
                : " | new leader after " + (successor - faults.start()) + " ms, from then first write="
                        + (observed.firstAcknowledgement(successor).orElse(end) - successor) + " slowest: "
                        + slowest(observed.waitsAfter(successor), Outcome::kind);
        return "at " + Instant.ofEpochMilli(faults.start()) + " leader=" + faults.leader + " follower="
                + faults.follower
                + " | write ms: " + slowest(longestWrites(), Outcome::kind)
                + " | stale view ms: " + slowest(observed.staleViews(faults.start(), end), Client::language)
                + " | lost at default/5 s: leases " + losses(lostLeases) + " locks " + losses(observed.lostLocks())
                + " | elections=" + elections + " status=" + status + " health-checks=" + healthChecks() + " writes="
                + observed.count("write")
                + " failed=" + observed.count("failure") + failover;
    }

    private static String kind(Client client) {
        return client.role() == Role.DIRECT || client.role() == Role.BUSY
                ? client.language() + "-" + client.role().title()
                : client.language();
    }

    /** Names the longest wait of each group, with the home of its client. */
    private static String slowest(List<Wait> waits, Function<Client, String> group) {
        Map<String, Wait> slowest = new TreeMap<>();
        waits.forEach(
                wait -> slowest.merge(group.apply(wait.client()), wait, (a, b) -> a.millis() >= b.millis() ? a : b));
        return slowest.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue().millis() + "@"
                        + entry.getValue().client().home())
                .collect(Collectors.joining(" "));
    }

    private static String losses(List<Client> losers) {
        long atDefault = losers.stream().filter(client -> client.ttl() == 0).count();
        List<String> who = losers.stream()
                .map(client -> client.language() + "@" + client.home())
                .distinct()
                .toList();
        return atDefault + "/" + (losers.size() - atDefault) + (who.isEmpty() ? "" : " " + who);
    }
}
