// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.KnownNodes;
import dev.muster.support.Seeds;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients with one configured endpoint each, while the node at that endpoint is down. */
@ClusterTest(embedded = true)
@Tag("system")
final class KilledEndpointTest {
    private static final String SERVICE = "one-endpoint";

    @Test
    void clientsWithOneEndpointContinueWhileEachNodeIsKilledInTurn(TestCluster cluster) {
        Random random = new Random(Seeds.of(ClusterTest.SEED_PROPERTY));
        List<MusterClient> clients = new ArrayList<>();
        List<Registration> registrations = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            MusterClient client = cluster.clientOf(builder -> builder.endpoints(node.endpoint()));
            clients.add(client);
            registrations.add(client.register(instance("kept-" + node)));
        }
        List<TestNode> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, random);
        for (TestNode node : order) {
            clients.forEach(client -> awaitAllKnown(client, cluster));
            node.kill();
            for (int i = 0; i < clients.size(); i++) {
                String id = "without-" + node + "-" + i;
                clients.get(i).write(Change.register(instance(id)));
                assertThat(clients.get(i)
                                .lookup(SERVICE, Consistency.LINEARIZABLE)
                                .instances())
                        .extracting(ServiceInstance::id)
                        .contains(id, "kept-n1", "kept-n2", "kept-n3");
            }
            if (random.nextBoolean()) {
                node.wipe();
            }
            node.restart();
        }
        registrations.forEach(Registration::close);
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.of(SERVICE, id).endpoint("grpc", "10.0.0.1", 8080);
    }

    private static void awaitAllKnown(MusterClient client, TestCluster cluster) {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> KnownNodes.of(client).containsAll(List.of(cluster.endpoints())));
    }
}
