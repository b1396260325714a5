// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.keeper.incident.Incident;
import dev.muster.reserved.IncidentType;
import dev.muster.support.Scale;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Spring Boot at its cap, and Node.js and gunicorn with a limit, leak in each process, each behind an nginx without retries. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("system")
@Tag("timed")
final class LastingLeakTest {
    private static final int REPLACEMENTS = Scale.of(2, 5);
    private static final int CALLS_PER_SECOND = 20;
    private static final String LIMITED = """
            argv: [%s]
            folder: '%s'
            environment: {PORT: '${port.http}', PYTHONDONTWRITEBYTECODE: '1'}
            register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: auto}}}
            ready: {http: 'http://127.0.0.1:${port.http}/ready', timeout: 5s}
            memory: {limit: 80MiB}
            """;

    @RegisterExtension
    final KeeperHost spring = new KeeperHost();

    @RegisterExtension
    final KeeperHost node = new KeeperHost();

    @RegisterExtension
    final KeeperHost gunicorn = new KeeperHost();

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noCallFails(TestCluster cluster) throws Exception {
        RealProgram.SPRING.define(
                new KeptUnit(spring, "app"),
                "spring",
                17,
                "-Xmx128m -XX:+UseG1GC -Dorders.leak=90",
                RealProgram.example("drain") + "\nmemory: {cap: 128MiB}");
        node.manifest("app", LIMITED.formatted(Programs.find("node") + ", leaking.mjs", Versions.SOURCES, "node"));
        gunicorn.manifest(
                "app",
                LIMITED.formatted(
                        Programs.find("gunicorn") + ", -w, '2', -b, '127.0.0.1:${port.http}', leaking",
                        Versions.SOURCES,
                        "gunicorn"));
        List<KeptUnit> units =
                List.of(new KeptUnit(spring, "app"), new KeptUnit(node, "app"), new KeptUnit(gunicorn, "app"));

        try (Traffic toSpring = call(spring, "spring", cluster);
                Traffic toNode = call(node, "node", cluster);
                Traffic toGunicorn = call(gunicorn, "gunicorn", cluster)) {
            List<Traffic> all = List.of(toSpring, toNode, toGunicorn);
            await("each unit was replaced " + REPLACEMENTS + " times")
                    .atMost(Duration.ofMinutes(2L * REPLACEMENTS + 1))
                    .pollInterval(Duration.ofSeconds(2))
                    .failFast(() ->
                            all.stream().anyMatch(traffic -> !traffic.failures().isEmpty()))
                    .until(() -> units.stream().allMatch(unit -> outcomes(unit).size() >= REPLACEMENTS));
            for (Traffic traffic : all) {
                traffic.finish();
                System.out.printf(
                        "%d calls answered, %d failed%n",
                        traffic.answered(), traffic.failures().size());
                assertThat(traffic.failures()).isEmpty();
            }
        } finally {
            units.forEach(
                    unit -> unit.incidents().forEach(each -> System.out.println(each.atMillis() + " " + each.text())));
        }
        assertThat(units).allSatisfy(unit -> assertThat(outcomes(unit)).allMatch(text -> text.contains(" is gone")));
        assertThat(units.get(0).heapMegabytes()).isEqualTo(128);
    }

    private static Traffic call(KeeperHost host, String service, TestCluster cluster) {
        NginxProxy proxy = NginxProxy.withoutRetries(host, service);
        int firstPort = 22_000 + 100 * List.of("spring", "node", "gunicorn").indexOf(service);
        host.keeper(cluster, "--host=" + service, "--ports=" + firstPort + "-" + (firstPort + 99));
        proxy.awaitRoutes();
        return Traffic.to(proxy.uri(), CALLS_PER_SECOND);
    }

    private static List<String> outcomes(KeptUnit unit) {
        return unit.incidents().stream()
                .filter(each -> KeptUnit.typeOf(each) == IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER)
                .map(Incident::text)
                .toList();
    }
}
