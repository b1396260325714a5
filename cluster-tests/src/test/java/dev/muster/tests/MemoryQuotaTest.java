// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.MemoryQuota;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator and a client at a cluster whose quota is full. */
@Tag("system")
final class MemoryQuotaTest {
    private static final int INVALID = 3;

    @Test
    void fullQuotaRefusesGrowthWarnsAndOutlastsTheLeader() throws IOException, InterruptedException {
        try (TestCluster cluster = TestCluster.named("quota").embedded(true).start()) {
            MusterClient client = cluster.client();
            MemoryQuota initial = await().until(cluster.admin()::quota, quota -> quota.smallestHeapBytes() > 0);
            assertThat(initial.bytes()).isBetween(initial.smallestHeapBytes() / 5, initial.smallestHeapBytes() / 4);
            assertThat(muster(cluster, "quota", "set", "1024GiB").err()).contains("a third of the smallest heap");
            assertThat(muster(cluster, "quota", "set", "much").exitCode()).isEqualTo(INVALID);
            assertThat(muster(cluster, "quota", "set", "1MiB").out()).contains("of 1.0 MiB are used");

            assertThatThrownBy(() -> IntStream.range(0, 100).forEach(batch -> client.writeAll(registrations(batch))))
                    .isInstanceOfSatisfying(MusterException.class, MemoryQuotaTest::isRefusedByTheQuota);
            assertThat(muster(cluster, "quota", "get").out()).containsPattern("default +large +2\\d0");

            HttpResponse<String> byHttp = registerByHttp(cluster.followers().get(0));
            assertThat(byHttp.statusCode()).isEqualTo(429);
            assertThat(byHttp.body()).contains("\"quota\":\"memory\"");

            // A registration is repeated until its timeout. Its outcome is unknown if an attempt is under way then.
            MusterClient impatient = cluster.client(settings -> settings.requestTimeout(Duration.ofSeconds(1)));
            AtomicInteger next = new AtomicInteger(10_000);
            await().untilAsserted(() -> assertThatThrownBy(() -> impatient.register(instance(next.incrementAndGet())))
                    .isInstanceOfSatisfying(MusterException.class, MemoryQuotaTest::isRefusedByTheQuota));

            TestNode leader = cluster.awaitLeader();
            leader.kill();
            cluster.awaitLeader(node -> node != leader);
            assertThatThrownBy(() -> client.writeAll(registrations(100)))
                    .isInstanceOfSatisfying(MusterException.class, MemoryQuotaTest::isRefusedByTheQuota);
            // Less than one instance is free, and sessions with their stored refusals may use the reserve.
            await().untilAsserted(() -> assertThat(muster(cluster, "status").err())
                    .containsPattern("warning: n\\d: the memory quota is (99|100) % full .* default/large"));

            // Removes more than it adds, because the stored refusals may have taken the use above the quota.
            client.writeAll(IntStream.range(0, 20)
                    .mapToObj(i -> (Change) Change.deregister(instance(i).key()))
                    .toList());
            client.writeAll(registrations(100));
            assertThat(cluster.admin().setQuota(0).bytes()).isEqualTo(initial.bytes());
            leader.restart();
        }
    }

    private static void isRefusedByTheQuota(MusterException refusal) {
        assertThat(refusal.reason()).isEqualTo(MusterException.Reason.LIMIT);
        assertThat(refusal.fate()).isEqualTo(MusterException.Fate.NOT_APPLIED);
        assertThat(refusal).hasMessageContaining("the memory quota of 1 MiB");
    }

    private static HttpResponse<String> registerByHttp(TestNode node) throws IOException, InterruptedException {
        String body = "{\"endpoints\":[{\"name\":\"http\",\"protocol\":\"http\",\"host\":\"db\",\"port\":80}]}";
        String batch = IntStream.range(0, 128)
                .mapToObj(i -> "{\"register\":{\"service\":\"s" + i + "\",\"id\":\"a\"," + body.substring(1) + "}")
                .collect(Collectors.joining(",", "{\"changes\":[", "]}"));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (node.port() + 2) + "/v1/batch"))
                .POST(HttpRequest.BodyPublishers.ofString(batch))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static List<Change> registrations(int batch) {
        return IntStream.range(10 * batch, 10 * batch + 10)
                .mapToObj(i -> (Change) Change.register(instance(i)))
                .toList();
    }

    private static ServiceInstance instance(int number) {
        return ServiceInstance.of("large", "i" + number)
                .endpoint("http", "10.0.0.1", 80)
                .metadata("notes", "x".repeat(4000));
    }

    private static InProcessCli.Result muster(TestCluster cluster, String... arguments) {
        return InProcessCli.run(Map.of("MUSTER_ENDPOINTS", String.join(",", cluster.endpoints())), arguments);
    }
}
