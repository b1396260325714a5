// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.ServiceView;
import dev.muster.keeper.incident.Incident;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The keeper heals memory errors of Spring Boot and Tomcat. The system property {@code keeper.cases} is a regular
 * expression that selects cases by a part of their names, such as {@code tomcat|zgc}.
 */
@ClusterTest(embedded = true, nodes = 1)
@Tag("nightly")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
final class RealProgramsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int HEAP_MEGABYTES = 96;
    private static final int CALLS_PER_SECOND = 20;

    /** A service for each test, because the tests share a cluster. */
    private final String service = "orders-" + UUID.randomUUID();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final KeptUnit unit = new KeptUnit(host, "orders");

    enum Failure {
        /** The calls fill the heap within 15 s. */
        SLOW,
        /** One call fills the heap, and the server logs the error. */
        SUDDEN,
        /** One call fills the heap, and the JVM exits without a stack trace. */
        EXIT,
        /** The start needs more than the heap, and logs the error. */
        START
    }

    record Case(RealProgram program, int jdk, String collector, Failure failure, boolean hasCounters) {
        String jvmOptions() {
            return "-Xmx" + HEAP_MEGABYTES + "m -XX:+Use" + collector + (hasCounters ? "" : " -XX:-UsePerfData")
                    + switch (failure) {
                        case SLOW, SUDDEN -> "";
                        case EXIT -> " -XX:+ExitOnOutOfMemoryError";
                        case START -> " -Dorders.load=" + HEAP_MEGABYTES;
                    };
        }

        @Override
        public String toString() {
            return "%s-%d-%s-%s%s"
                    .formatted(program, jdk, collector, failure, hasCounters ? "" : "-nocounters")
                    .toLowerCase(Locale.ROOT);
        }
    }

    static Stream<Case> cases() {
        Pattern selection = Pattern.compile(System.getProperty("keeper.cases", ""));
        return Stream.of(
                        new Case(RealProgram.SPRING, 25, "G1GC", Failure.SLOW, true),
                        new Case(RealProgram.SPRING, 17, "ParallelGC", Failure.SLOW, true),
                        new Case(RealProgram.SPRING, 17, "G1GC", Failure.SUDDEN, true),
                        new Case(RealProgram.SPRING, 25, "SerialGC", Failure.START, true),
                        new Case(RealProgram.TOMCAT, 25, "ZGC", Failure.SLOW, true),
                        new Case(RealProgram.TOMCAT, 17, "SerialGC", Failure.SLOW, false),
                        new Case(RealProgram.TOMCAT, 25, "ParallelGC", Failure.SUDDEN, true),
                        new Case(RealProgram.TOMCAT, 17, "ZGC", Failure.EXIT, true))
                .filter(each -> selection.matcher(each.toString()).find());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void memoryErrorGivesOneIncidentABundleAndALargerHeap(Case given, TestCluster cluster) throws IOException {
        Failure failure = given.failure();
        String policies = "drain: 500ms\ngrace: 2s\n" + (failure == Failure.START ? "memory: {growth: 100}" : "");
        given.program().define(unit, service, given.jdk(), given.jvmOptions(), policies);
        host.keeper(cluster, "--host=" + service);

        try (ServiceView view = cluster.client().view(service);
                Traffic traffic = Traffic.through(view, CALLS_PER_SECOND)) {
            if (failure != Failure.START) {
                traffic.awaitMore(CALLS_PER_SECOND / 2);
                assertThat(unit.heapMegabytes()).isEqualTo(HEAP_MEGABYTES);
                assertThat(unit.incidents()).as("incidents before the leak").isEmpty();
                unit.provoke(failure == Failure.SLOW ? "/leak?15" : "/flood");
            }
            unit.awaitOutcome(TIMEOUT);
            unit.assertHealedOnce(HEAP_MEGABYTES);

            traffic.awaitMore(2 * CALLS_PER_SECOND);
            assertThat(unit.memoryIncidents())
                    .as("the new process is left alone")
                    .hasSize(2);
        }
        assertThat(unit.bundle().resolve("bundle.json")).isNotEmptyFile();
        assertThat(unit.bundle().resolve("log.txt")).isNotEmptyFile();
        if (failure == Failure.SUDDEN || failure == Failure.START) {
            assertThat(unit.memoryIncidents())
                    .extracting(Incident::text)
                    .anySatisfy(text -> assertThat(text).contains("dev.muster.leaking.Orders.allocate"));
        }
    }

    @Test
    void leakOfTwoMinutesFailsNoCall(TestCluster cluster) throws IOException, InterruptedException {
        Duration leak = Duration.ofMinutes(2);
        NginxProxy proxy = NginxProxy.withoutRetries(host, service);
        RealProgram.SPRING.define(
                unit,
                service,
                Integer.getInteger("keeper.leak.jdk", 17),
                "-Xmx256m -XX:+UseG1GC",
                RealProgram.example("drain"));
        host.keeper(cluster, "--host=" + service);
        proxy.awaitRoutes();

        try (Traffic traffic = Traffic.to(proxy.uri(), CALLS_PER_SECOND)) {
            long start = System.currentTimeMillis();
            unit.get("/leak?" + leak.toSeconds());
            unit.awaitOutcome(leak.plus(TIMEOUT));
            traffic.awaitMore(2 * CALLS_PER_SECOND).finish();

            unit.incidents()
                    .forEach(each -> System.out.printf(
                            "after %d ms: %s %s%n", each.atMillis() - start, each.type(), each.text()));
            assertThat(traffic.failures().stream().limit(10))
                    .as("%d failed calls, %d answered", traffic.failures().size(), traffic.answered())
                    .isEmpty();
        }
        unit.assertHealedOnce(256);
        try (InputStream dump =
                new GZIPInputStream(Files.newInputStream(unit.bundle().resolve("heap.hprof.gz")))) {
            assertThat(dump.readNBytes(12)).asString(StandardCharsets.US_ASCII).isEqualTo("JAVA PROFILE");
            assertThat(dump.transferTo(OutputStream.nullOutputStream()))
                    .as("bytes of the heap dump, which contains the leak")
                    .isGreaterThan(128L << 20);
        }
    }
}
