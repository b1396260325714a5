// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Units that run but cannot be registered. The keeper reports the reason and registers them later. */
@ClusterTest(embedded = true, nodes = 1)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("system")
final class KeeperConflictTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A service for each test, because the tests share a cluster. */
    private final String service = "kept-" + UUID.randomUUID();

    @RegisterExtension
    final KeeperHost first = new KeeperHost();

    @RegisterExtension
    final KeeperHost second = new KeeperHost();

    @Test
    void hostsWithTheSameManifestDoNotReplaceEachOther(TestCluster cluster) {
        MusterClient client = cluster.client();
        first.manifest("kept", manifest("10.0.0.1"));
        second.manifest("kept", manifest("10.0.0.2"));
        first.keeper(cluster, "--host=web-1");
        awaitListed(client, "10.0.0.1");
        second.keeper(cluster, "--host=web-2");

        awaitNote(
                second,
                "host web-1 has registered default/" + service + "/kept (the id must be different on each host");
        assertThat(listed(client)).containsExactly("10.0.0.1");
        assertThat(note(first)).isEmpty();
        await().atMost(TIMEOUT)
                .until(() -> client.events()
                        .list(EventQuery.all().types(EventType.CLIENT).service(service))
                        .anyMatch(event -> event.kind().equals("not_listed")));

        first.send("{\"do\": \"stop\", \"unit\": \"kept\"}");
        awaitListed(client, "10.0.0.2");
        awaitNote(second, "");
    }

    @Test
    void replacedUnitIsRegisteredAgainAfterTheOtherProcessHasLeft(TestCluster cluster) {
        MusterClient client = cluster.client();
        first.manifest("kept", manifest("10.0.0.1"));
        first.keeper(cluster, "--host=web-1");
        awaitListed(client, "10.0.0.1");

        Registration other = client.register(ServiceInstance.of(service, "kept").endpoint("http", "10.0.0.9", 80));
        awaitNote(first, "the process at 10.0.0.9:80 has registered");
        assertThat(listed(client)).containsExactly("10.0.0.9");
        other.close();

        awaitListed(client, "10.0.0.1");
        awaitNote(first, "");
    }

    @Test
    void refusedRegistrationIsReported(TestCluster cluster) {
        first.manifest("kept", manifest("0.0.0.0"));
        first.keeper(cluster, "--host=web-1");

        awaitNote(first, "not listed: instance.endpoints[0].host: \"0.0.0.0\"");
    }

    private String manifest(String host) {
        return """
                argv: [/bin/sleep, 1000]
                register: {service: %s, endpoints: {http: {host: %s, port: 8080}}}
                drain: 0s
                """.formatted(service, host);
    }

    private void awaitListed(MusterClient client, String host) {
        await(host + " is listed").atMost(TIMEOUT).until(() -> listed(client).equals(List.of(host)));
    }

    private List<String> listed(MusterClient client) {
        try {
            return client.lookup(service).instances().stream()
                    .map(each -> each.endpoint("http").host())
                    .toList();
        } catch (MusterException e) {
            return List.of();
        }
    }

    private static void awaitNote(KeeperHost host, String text) {
        await("the note contains: " + text)
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> text.isEmpty() ? note(host).isEmpty() : note(host).contains(text));
    }

    private static String note(KeeperHost host) {
        return JsonParser.parseString(host.send("{\"do\": \"ps\"}"))
                .getAsJsonObject()
                .getAsJsonArray("units")
                .get(0)
                .getAsJsonObject()
                .get("note")
                .getAsString();
    }
}
