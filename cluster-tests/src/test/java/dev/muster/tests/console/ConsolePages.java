// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** All pages of the console, and data for them. Stateless. */
final class ConsolePages {
    /**
     * A page.
     *
     * @param address the part of its URL behind {@code #/}
     * @param text what it shows when its data has arrived
     */
    record Page(String address, String text) {}

    private static final String LONG_NAME = "long".repeat(15);

    static final List<Page> ALL = List.of(
            new Page("", "Lost within a day"),
            new Page("services", "1 lost"),
            new Page("services/default/shown", "10.0.0.77:8080"),
            new Page("services/default/shown/shown-1", "Drain"),
            new Page("services/default/shown/shown-2", "Last known data"),
            new Page("services/default/" + LONG_NAME, "Lookups return 1 instance"),
            new Page("hosts", "10.0.0.77"),
            new Page("hosts?host=10.0.0.77", "shown/shown-1"),
            new Page("hosts?host=10.0.0.77&find=shown", "1 of 1 row"),
            new Page("hosts?host=10.0.0.9", "Lost here within a day"),
            new Page("checks", "checked service"),
            new Page("sites", "No other site"),
            new Page("nodes", "Write a snapshot"),
            new Page("quota", "Largest namespaces"),
            new Page("events", "keyset issued"),
            new Page("keyspaces", "open"),
            new Page("keyspaces/shown", "Ledger"),
            new Page("locks", "report on host-1"),
            new Page("keepers", "No keeper is connected"));

    private ConsolePages() {}

    /** Registers instances that stay and one that is lost, holds a lock, and takes numbers of 128 bits. Can be repeated. */
    static void fill(TestCluster cluster) throws IOException, InterruptedException {
        TestNode node = cluster.node(1);
        cluster.client()
                .writeDirect(Change.register(ServiceInstance.of("shown", "shown-1")
                        .endpoint("http", "10.0.0.77", 8080)
                        .metadata(Map.of("team", "orders"))));
        cluster.closedWithCluster(cluster.client()
                .lock(LockRequest.of("shown").maxWait(Duration.ofSeconds(60)).owner("report on host-1")));
        cluster.client()
                .writeDirect(Change.register(ServiceInstance.of(LONG_NAME, LONG_NAME)
                        .endpoint("http", LONG_NAME + ".example.com", 8080)
                        .version(LONG_NAME)));
        ConsoleTest.registerForOneSecond(node, "shown", "shown-2");
        ConsoleTest.send(node, "PUT", "/v1/keyspaces/shown", "{\"width\":128}");
        ConsoleTest.send(node, "POST", "/v1/keyspaces/shown/next", "{\"size\":10}");
        // A page that is opened earlier loads its data again, and its links move.
        MusterClient client = cluster.client();
        await("shown-2 has expired").atMost(Duration.ofSeconds(60)).until(() -> !isListed(client, "shown-2"));
    }

    private static boolean isListed(MusterClient client, String id) {
        return client.lookup("shown").instances().stream()
                .map(ServiceInstance::id)
                .anyMatch(id::equals);
    }
}
