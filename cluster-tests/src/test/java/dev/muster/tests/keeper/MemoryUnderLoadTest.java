// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.support.Scale;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two instances behind nginx serve 200 requests per second. One of them runs out of heap or of stack until its keeper
 * may not increase the limit again. At full scale, runs each error on each JDK beside the current one.
 */
@ClusterTest(nodes = 1)
@Tag("system")
@Tag("timed")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class MemoryUnderLoadTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int REQUESTS_PER_SECOND = 200;
    private static final int MAX_CASES = Scale.of(1, Integer.MAX_VALUE);
    private static final List<String> BUNDLE_FILES = List.of(
            "bundle.json",
            "threads.txt",
            "process.txt",
            "log.txt",
            "new-instance.log",
            "manifest.txt",
            "vm-flags.txt",
            "vm-info.txt",
            "class-histogram.txt",
            "heap.hprof.gz");

    @TempDir
    static Path classes;

    /** A service for each test, because the tests share a cluster. */
    private final String service = "hungry-" + UUID.randomUUID();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    /** Compiles the service for Java 17, the oldest JVM of services. The build has compiled it for Java 25. */
    @BeforeAll
    static void compileService() {
        String source = "src/test/java/" + MemoryErrorService.class.getName().replace('.', '/') + ".java";
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "--release=17", "-proc:none", "-d", classes.toString(), source))
                .isZero();
    }

    static Stream<Arguments> errorsOnEachJdk() throws IOException {
        Path own = Path.of(System.getProperty("java.home")).toRealPath();
        try (Stream<Path> beside = Files.list(own.getParent())) {
            return beside
                    .map(MemoryUnderLoadTest::realPath)
                    .distinct()
                    .filter(jdk -> Files.isExecutable(jdk.resolve("bin/java")))
                    .sorted()
                    .toList()
                    .stream()
                    .flatMap(jdk -> Stream.of("/oom", "/oom?caught=true", "/soe", "/soe?caught=true")
                            .map(error -> Arguments.of(jdk, error)))
                    .limit(MAX_CASES);
        }
    }

    @ParameterizedTest(name = "{1} on {0}")
    @MethodSource("errorsOnEachJdk")
    void memoryErrorsCauseNoFailedRequests(Path jdk, String error, TestCluster cluster) throws Exception {
        List<String> sizes = error.startsWith("/oom")
                ? List.of("-Xmx37m instead of -Xmx32m", "-Xmx43m instead of -Xmx37m")
                : List.of("-Xss592k instead of -Xss512k", "-Xss684k instead of -Xss592k");
        define("a", jdk);
        define("b", jdk);
        NginxProxy proxy = NginxProxy.withoutRetries(host, service);
        host.keeper(cluster);
        MusterClient client = cluster.client();
        ServiceView view = client.view(service);
        await("both serve").atMost(TIMEOUT).until(() -> view.instances().size() == 2);
        proxy.awaitRoutes();
        Queue<Integer> sizesOfList = new ConcurrentLinkedQueue<>();
        view.onChange(snapshot -> sizesOfList.add(snapshot.serving().size()));
        try (Traffic traffic = Traffic.to(proxy.uri(), REQUESTS_PER_SECOND).awaitMore(REQUESTS_PER_SECOND)) {
            for (int replacement = 1; replacement <= 2; replacement++) {
                long old = host.pid("a");
                ServiceInstance before = instanceOfUnitA(view);
                causeError(error, before);
                await("the instance has the port of the new process")
                        .atMost(TIMEOUT)
                        .until(() -> !instanceOfUnitA(view).endpoints().equals(before.endpoints()));
                assertThat(isAlive(old))
                        .as("the old process runs while the new instance already serves")
                        .isTrue();
                awaitMemoryErrors(client, 2 * replacement);
                assertThat(isAlive(old)).isFalse();
                assertThat(memoryErrors(client).get(2 * replacement - 2).cause())
                        .contains(sizes.get(replacement - 1), "pid " + old);
                assertBundleIsComplete(memoryErrors(client).get(2 * replacement - 1));
                traffic.awaitMore(REQUESTS_PER_SECOND);
            }
            causeError(error, instanceOfUnitA(view));
            awaitMemoryErrors(client, 5);
            traffic.awaitMore(REQUESTS_PER_SECOND).finish();
            System.out.printf(
                    "%s on %s: %d requests through nginx, failed %d%n",
                    error,
                    jdk.getFileName(),
                    traffic.answered(),
                    traffic.failures().size());
            assertThat(traffic.failures()).isEmpty();
        }
        assertThat(memoryErrors(client))
                .extracting(RegistryEvent::kind)
                .containsExactly(
                        "memory_error_with_restart_before",
                        "memory_error_with_restart_after",
                        "memory_error_with_restart_before",
                        "memory_error_with_restart_after",
                        "memory_error_without_restart");
        assertThat(memoryErrors(client).get(4).cause()).contains("MAX_RESTARTS");
        assertThat(sizesOfList)
                .as("number of serving instances after each change")
                .isNotEmpty()
                .containsOnly(2);
    }

    private void define(String unit, Path jdk) {
        host.manifest(unit, """
                argv: [%s, '${port.http}']
                register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                ready: {http: 'http://127.0.0.1:${port.http}/'}
                memory: {restarts: 2}
                """.formatted(
                        MemoryErrorService.argv(jdk.resolve("bin/java"), classes, "-Xmx32m", "-Xss512k"), service));
    }

    /** Returns the serving instance of the unit {@code a}. */
    private static ServiceInstance instanceOfUnitA(ServiceView view) {
        return view.instances().stream()
                .filter(instance -> instance.id().equals("a"))
                .findFirst()
                .orElseThrow();
    }

    /** Causes the error in an instance. Does not wait for the response. */
    private static void causeError(String error, ServiceInstance instance) {
        URI uri = URI.create("http://" + instance.endpoint("http").address() + error);
        var _ = HttpClient.newHttpClient()
                .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding());
    }

    private void awaitMemoryErrors(MusterClient client, int count) {
        await(count + " events are in the log")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> memoryErrors(client).size() >= count);
    }

    private List<RegistryEvent> memoryErrors(MusterClient client) {
        return client.events()
                .list(EventQuery.all().types(EventType.CLIENT).service(service))
                .filter(event -> event.kind().startsWith("memory_error"))
                .toList();
    }

    private void assertBundleIsComplete(RegistryEvent after) {
        String incident = LoggedIncident.of(after).orElseThrow().incident();
        Path bundle = Path.of(JsonParser.parseString(host.send("{\"do\": \"incident\", \"id\": \"" + incident + "\"}"))
                .getAsJsonObject()
                .get("bundle")
                .getAsString());
        assertThat(BUNDLE_FILES)
                .allSatisfy(file -> assertThat(bundle.resolve(file)).isNotEmptyFile());
    }

    private static boolean isAlive(long pid) {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent();
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path;
        }
    }
}
