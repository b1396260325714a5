// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.JoinStep;
import dev.muster.client.MusterClient;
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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients with one configured endpoint each, after the node at that endpoint was replaced by one with another address.
 */
@Tag("system")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
final class ReplacedEndpointTest {
    private static final int NODES = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SERVICE = "replaced-endpoint";

    @Test
    void clientsWithOneEndpointContinueAfterAllNodesWereReplaced() {
        try (TestCluster cluster = TestCluster.named("replaced-endpoint")
                .embedded(true)
                .setting("election.timeout=300ms")
                .nodes(NODES)
                .laterNodes(NODES)
                .start()) {
            List<MusterClient> clients = new ArrayList<>();
            for (TestNode node : cluster.nodes()) {
                MusterClient client = cluster.clientOf(builder -> builder.endpoints(node.endpoint()));
                client.register(instance("kept-" + node));
                clients.add(client);
            }
            clients.forEach(client -> awaitAllKnown(client, cluster));
            List<TestNode> order = new ArrayList<>(cluster.nodes());
            Collections.shuffle(order, new Random(Seeds.of(ClusterTest.SEED_PROPERTY)));
            for (TestNode old : order) {
                if (old.equals(order.get(NODES - 1))) {
                    // The hardest case: the leader removes itself, and all nodes that it was configured with are gone.
                    cluster.admin().transferLeadership(old.name());
                    cluster.awaitLeader(old::equals);
                }
                replace(cluster, old);
                for (int i = 0; i < clients.size(); i++) {
                    assertServed(clients.get(i), "without-" + old + "-" + i);
                }
                clients.forEach(client -> awaitAllKnown(client, cluster));
            }
            cluster.verify();
        }
    }

    private static void replace(TestCluster cluster, TestNode old) {
        TestNode added = cluster.addNode();
        added.start();
        await(added + " is a member, see " + added.log())
                .atMost(TIMEOUT)
                .until(() -> cluster.admin().replaceMember(old.name(), added.name()) == JoinStep.MEMBER);
        added.awaitReady();
        old.awaitExit(TIMEOUT);
        cluster.forgetNode(old);
    }

    private static void assertServed(MusterClient client, String id) {
        client.write(Change.register(instance(id)));
        assertThat(client.lookup(SERVICE, Consistency.LINEARIZABLE).instances())
                .extracting(ServiceInstance::id)
                .contains(id, "kept-n1", "kept-n2", "kept-n3");
    }

    private static void awaitAllKnown(MusterClient client, TestCluster cluster) {
        List<String> all = cluster.nodes().stream().map(TestNode::endpoint).toList();
        await("the client knows " + all)
                .atMost(TIMEOUT)
                .until(() -> KnownNodes.of(client).containsAll(all));
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.of(SERVICE, id).endpoint("grpc", "10.0.0.1", 8080);
    }
}
