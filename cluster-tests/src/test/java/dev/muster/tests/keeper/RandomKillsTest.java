// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.support.Seeds;
import dev.muster.support.Verdict;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.JavaChild;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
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
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class RandomKillsTest {
    private static final int KILLS = 100;
    private static final int UNITS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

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
        JavaChild keeper = host.keeper(cluster);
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
        units.forEach(this::awaitAlive);
        MusterClient client = cluster.client();
        await("all incidents are in the event log and have an end")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> incidents(client).stream()
                                .filter(LoggedIncident::isBegin)
                                .count()
                        == incidents(client).stream()
                                .filter(LoggedIncident::isEnd)
                                .count());

        List<LoggedIncident> incidents = incidents(client);
        System.out.printf(
                "killed: %d services, %d keepers, %d nodes; reported: %d events, %d begins, %d ends%n",
                services,
                keepers,
                KILLS - services - keepers,
                incidents.size(),
                incidents.stream().filter(LoggedIncident::isBegin).count(),
                incidents.stream().filter(LoggedIncident::isEnd).count());
        int killedServices = services;
        Verdict.require(() -> assertEachIsReportedOnce(incidents, killedServices));
    }

    private static void assertEachIsReportedOnce(List<LoggedIncident> incidents, int services) {
        assertThat(incidents.stream().map(LoggedIncident::line))
                .as("each line of the journal, in order, once")
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, incidents.size()).boxed().toList());
        Map<String, List<LoggedIncident>> byId = incidents.stream()
                .filter(each -> each.isBegin() || each.isEnd())
                .collect(groupingBy(LoggedIncident::incident));
        assertThat(byId).hasSizeGreaterThanOrEqualTo(services / 2);
        assertThat(byId.values()).allSatisfy(pair -> {
            assertThat(pair).hasSize(2);
            assertThat(pair.get(0).isBegin()).isTrue();
            assertThat(pair.get(1).isEnd()).isTrue();
        });
    }

    private void killUnit(String unit) {
        awaitAlive(unit);
        ProcessHandle.of(host.pid(unit)).ifPresent(ProcessHandle::destroyForcibly);
    }

    private void awaitAlive(String unit) {
        await(unit + " runs")
                .atMost(TIMEOUT)
                .until(() -> ProcessHandle.of(host.pid(unit))
                        .filter(ProcessHandle::isAlive)
                        .isPresent());
    }

    private static List<LoggedIncident> incidents(MusterClient client) {
        return client.events()
                .list(EventQuery.all().types(EventType.CLIENT).service("random"))
                .flatMap(event -> LoggedIncident.of(event).stream())
                .toList();
    }
}
