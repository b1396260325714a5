// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.keeper.disk.ChecksummedFile;
import dev.muster.support.Child;
import dev.muster.support.Scale;
import dev.muster.support.Seeds;
import dev.muster.support.Verdict;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Kills services, their keeper and the nodes in random order. Afterwards, the event log must contain each incident once
 * and with its end.
 */
@ClusterTest
@Tag("system")
@Tag("timed")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class RandomKillsTest {
    private static final int KILLS = Scale.of(24, 100);
    private static final int UNITS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** For each unit, the numbers of the starts whose processes were killed. */
    private final Map<String, NavigableSet<Long>> killed = new TreeMap<>();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Test
    void eachIncidentIsReportedOnceWithItsEnd(TestCluster cluster) {
        List<String> units =
                IntStream.range(0, UNITS).mapToObj(index -> "u" + index).toList();
        units.forEach(unit -> host.manifest(unit, """
                argv: [/bin/sleep, 1000]
                register: {service: random, endpoints: {http: {host: 127.0.0.1, port: 8080}}}
                restart: {backoff: 50ms, most: 50ms, budget: 1000}
                """));
        SplittableRandom random = new SplittableRandom(Seeds.of(ClusterTest.SEED_PROPERTY));
        Child keeper = host.keeper(cluster);
        int services = 0;
        int keepers = 0;
        for (int kill = 0; kill < KILLS; kill++) {
            switch (random.nextInt(4)) {
                case 0 -> {
                    keeper.kill();
                    keeper = host.keeper(cluster);
                    keepers++;
                }
                case 1 -> {
                    TestNode node =
                            cluster.nodes().get(random.nextInt(cluster.nodes().size()));
                    node.kill();
                    node.restart();
                }
                default -> {
                    killUnit(units.get(random.nextInt(UNITS)));
                    services++;
                }
            }
        }
        units.forEach(this::awaitNewProcess);
        units.forEach(unit -> new KeptUnit(host, unit).awaitReady());
        int journaled = units.stream()
                .mapToInt(unit -> new KeptUnit(host, unit).incidents().size())
                .sum();
        MusterClient client = cluster.client();
        await("all incidents are in the event log")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> incidents(client).stream().anyMatch(each -> each.line() >= journaled));

        List<LoggedIncident> incidents = incidents(client);
        System.out.printf(
                "killed: %d services, %d keepers, %d nodes; reported: %d events, %d begins, %d ends%n",
                services,
                keepers,
                KILLS - services - keepers,
                incidents.size(),
                incidents.stream().filter(LoggedIncident::isBegin).count(),
                incidents.stream().filter(LoggedIncident::isEnd).count());
        Verdict.require(() -> assertEachIsReportedOnce(incidents));
        Verdict.require(() -> killed.forEach((unit, starts) -> assertEachKillIsReported(unit, starts, incidents)));
    }

    private static void assertEachIsReportedOnce(List<LoggedIncident> incidents) {
        assertThat(incidents.stream().map(LoggedIncident::line))
                .as("each line of the journal, in order, once")
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, incidents.size()).boxed().toList());
        Map<String, List<LoggedIncident>> byId = incidents.stream()
                .filter(each -> each.isBegin() || each.isEnd())
                .collect(groupingBy(LoggedIncident::incident));
        assertThat(byId.values()).allSatisfy(pair -> {
            assertThat(pair).hasSize(2);
            assertThat(pair.get(0).isBegin()).isTrue();
            assertThat(pair.get(1).isEnd()).isTrue();
        });
    }

    /** An incident has the number of the next start, or of a later one if a keeper was killed in that start. */
    private static void assertEachKillIsReported(
            String unit, NavigableSet<Long> starts, List<LoggedIncident> incidents) {
        List<Long> reported = incidents.stream()
                .filter(each -> each.isBegin() && each.incident().startsWith(unit + "."))
                .map(each -> Long.parseLong(each.incident().substring(unit.length() + 1)))
                .toList();
        for (long start : starts) {
            long nextKilled = Objects.requireNonNullElse(starts.higher(start), Long.MAX_VALUE);
            assertThat(reported)
                    .as("an incident for the kill of start %d of %s", start, unit)
                    .anyMatch(number -> number > start && number <= nextKilled);
        }
    }

    private record Start(long number, ProcessHandle process) {}

    private void killUnit(String unit) {
        Start start = awaitNewProcess(unit);
        start.process().destroyForcibly();
        killedStarts(unit).add(start.number());
    }

    /** Waits for a process that was not killed yet. A killed one looks alive until its parent has reaped it. */
    private Start awaitNewProcess(String unit) {
        return await(unit + " runs")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> storedStart(unit), start -> !killedStarts(unit).contains(start.number()));
    }

    private NavigableSet<Long> killedStarts(String unit) {
        return killed.computeIfAbsent(unit, any -> new TreeSet<>());
    }

    /** Reads the state file, so that processes are also killed while no keeper runs. Throws if there is no process. */
    private Start storedStart(String unit) throws IOException {
        String state = ChecksummedFile.read(host.data().resolve("units/" + unit + ".state"))
                .orElseThrow();
        JsonObject memo = JsonParser.parseString(state).getAsJsonObject().getAsJsonObject("memo");
        long pid = memo.getAsJsonObject("process").get("pid").getAsLong();
        return new Start(memo.get("starts").getAsLong(), ProcessHandle.of(pid).orElseThrow());
    }

    private static List<LoggedIncident> incidents(MusterClient client) {
        return client.events()
                .list(EventQuery.all().types(EventType.CLIENT).service("random"))
                .flatMap(event -> LoggedIncident.of(event).stream())
                .toList();
    }
}
