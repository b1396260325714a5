// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.QuietMachine;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Measures how fast a keeper detects a failure and restores the service. Each measurement has fifty trials and is
 * logged.
 */
@ClusterTest(nodes = 1)
@Tag("nightly")
@Tag("timed")
@ExtendWith(QuietMachine.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class KeeperTimesTest {
    private static final int TRIALS = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SHORT_POLL = Duration.ofMillis(2);
    private static final Pattern STARTED = Pattern.compile("started in ([0-9]+) ms");

    private static final Path OWN_JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    /** A service for each test, because the tests share a cluster. */
    private final String service = "timed-" + UUID.randomUUID();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Test
    void endsOfChildAndAdoptedProcessesAreDetectedInTime(TestCluster cluster) {
        List<String> units =
                IntStream.range(0, TRIALS).mapToObj(index -> "unit-" + index).toList();
        units.forEach(unit -> host.manifest(unit, "argv: [/bin/sleep, 1000]\n"));
        Child keeper = host.keeper(cluster);
        units.forEach(unit -> awaitReady(unit, 0));
        Measurements ofChildren = new Measurements("time to detect the end of a child process");
        units.forEach(unit -> ofChildren.add(measureDetection(unit)));
        units.forEach(unit -> awaitReady(unit, 0));
        keeper.kill();
        host.keeper(cluster);
        // The files of the units still have the state that the killed keeper wrote.
        await("the next keeper answers")
                .ignoreException(UncheckedIOException.class)
                .until(() -> findIncidentSince(units.get(0), 0).isPresent());
        Measurements ofAdopted = new Measurements("time to detect the end of an adopted process");
        units.forEach(unit -> ofAdopted.add(measureDetection(unit)));

        ofChildren.print();
        ofAdopted.print();
        assertThat(ofChildren.percentile(99)).isLessThan(100);
        assertThat(ofAdopted.percentile(99)).isLessThan(600);
    }

    @Test
    void killedServiceIsListedAgainSoonAfterItsStart(TestCluster cluster) throws IOException {
        defineService();
        host.keeper(cluster);
        ServiceView view = cluster.client().view(service);
        List<Long> outages = new ArrayList<>();
        for (int trial = 0; trial < TRIALS; trial++) {
            ServiceInstance before = awaitListed(view);
            long pid = awaitReady("kept", 0);
            long start = System.nanoTime();
            kill(pid);
            await("the service is listed again")
                    .atMost(TIMEOUT)
                    .pollInterval(SHORT_POLL)
                    .until(() -> view.instances().stream()
                            .anyMatch(now -> now.listing().incarnation()
                                    > before.listing().incarnation()));
            outages.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
            await("the restart window is over").until(() -> System.nanoTime() - start > TimeUnit.SECONDS.toNanos(2));
        }

        List<Long> startTimes = readStartTimes();
        assertThat(startTimes).hasSize(TRIALS + 1);
        Measurements all = new Measurements("outage of a killed service");
        Measurements withoutStart = new Measurements("outage of a killed service without its start time");
        for (int trial = 0; trial < TRIALS; trial++) {
            all.add(outages.get(trial));
            withoutStart.add(outages.get(trial) - startTimes.get(trial + 1));
        }
        all.print();
        withoutStart.print();
        assertThat(withoutStart.percentile(50)).isLessThan(300);
    }

    @Test
    void killedProxyAnswersAgainInLessThanASecond(TestCluster cluster) {
        defineService();
        NginxProxy proxy = NginxProxy.create(host, service);
        host.keeper(cluster);
        Measurements outages = new Measurements("outage of a killed nginx");
        for (int trial = 0; trial < TRIALS; trial++) {
            proxy.awaitRoutes();
            ProcessHandle master = proxy.master().orElseThrow();
            long start = System.nanoTime();
            master.destroyForcibly();
            await("another process answers")
                    .atMost(TIMEOUT)
                    .pollInterval(SHORT_POLL)
                    .until(() -> !master.isAlive() && host.pid("nginx") != master.pid() && proxy.answers());
            outages.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        }

        outages.print();
        assertThat(outages.percentile(50)).isLessThan(1_000);
    }

    @Test
    void hangingServiceIsHiddenWithinTwoSecondsAndItsThreadsAreDumped(TestCluster cluster) throws Exception {
        defineService();
        host.keeper(cluster);
        MusterClient client = cluster.client();
        ServiceView view = client.view(service);
        Measurements hidden = new Measurements("time until a hanging service is hidden");
        for (int trial = 0; trial < TRIALS; trial++) {
            InstanceKey before = awaitListed(view).key();
            long pid = awaitReady("kept", 0);
            long start = System.nanoTime();
            Child.signal("STOP", pid);
            await("the service is hidden")
                    .atMost(TIMEOUT)
                    .pollInterval(SHORT_POLL)
                    .until(() -> client.lookup(service).instances().stream()
                            .noneMatch(listed -> listed.key().equals(before)));
            hidden.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
            awaitReady("kept", pid);
        }

        hidden.print();
        assertThat(hidden.percentile(100)).isLessThan(2_000);
        try (var dumps = Files.list(host.data().resolve("dumps"))) {
            assertThat(dumps).isNotEmpty().allSatisfy(dump -> assertThat(dump).isNotEmptyFile());
        }
    }

    private void defineService() {
        host.manifest("kept", """
                argv: [%s, '${port.http}']
                register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                ready: {http: 'http://127.0.0.1:${port.http}/'}
                restart: {window: 1s}
                """.formatted(MemoryErrorService.argv(OWN_JAVA, "-XX:TieredStopAtLevel=1"), service));
    }

    /** Kills the process of a unit. Returns the time until the keeper has detected its end, in milliseconds. */
    private long measureDetection(String unit) {
        long pid = awaitReady(unit, 0);
        long start = System.currentTimeMillis();
        kill(pid);
        await(unit + " has an incident")
                .atMost(TIMEOUT)
                .until(() -> findIncidentSince(unit, start).isPresent());
        return findIncidentSince(unit, start).getAsLong() - start;
    }

    private OptionalLong findIncidentSince(String unit, long start) {
        JsonObject answer = JsonParser.parseString(
                        host.send("{\"do\": \"incidents\", \"limit\": 1000, \"unit\": \"" + unit + "\"}"))
                .getAsJsonObject();
        return StreamSupport.stream(answer.getAsJsonArray("incidents").spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .mapToLong(incident -> incident.get("atMillis").getAsLong())
                .filter(at -> at >= start)
                .min();
    }

    /** Waits until the unit is ready with another process than this one. Returns its process id. */
    private long awaitReady(String unit, long before) {
        await(unit + " is ready")
                .atMost(TIMEOUT)
                .until(() -> host.unitState(unit).contains("READY")
                        && host.pid(unit) != before
                        && ProcessHandle.of(host.pid(unit))
                                .filter(ProcessHandle::isAlive)
                                .isPresent());
        return host.pid(unit);
    }

    private ServiceInstance awaitListed(ServiceView view) {
        await(service + " is listed")
                .atMost(TIMEOUT)
                .until(() -> view.instances().size() == 1);
        return view.instances().get(0);
    }

    /** Returns the start time of each process of the unit in milliseconds, as the processes print it. */
    private List<Long> readStartTimes() throws IOException {
        String log = Files.readString(host.data().resolve("logs/kept.log"));
        return STARTED.matcher(log)
                .results()
                .map((MatchResult match) -> Long.parseLong(match.group(1)))
                .toList();
    }

    private static void kill(long pid) {
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    }
}
