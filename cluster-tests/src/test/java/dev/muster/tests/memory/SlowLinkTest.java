// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceView;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.RawNode;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A long answer on a slow link. The tests share a cluster and a service, so each removes its instances. */
@Tag("nightly")
@Tag("timed")
@ClusterTest(embedded = true)
final class SlowLinkTest {
    private static final Shape SHAPE = Shape.LARGE_METADATA;
    private static final int INSTANCES = 320;

    /** The answer takes 3.6 s, and the first attempt at one of three nodes gets a quarter of the timeout. */
    @Test
    void anAnswerMayTakeLongerThanTheShareOfOneAttempt(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        RawNode raw = cluster.closedWithCluster(RawNode.at(leader.endpoint()));
        SHAPE.register(raw, INSTANCES);
        String[] slowLinks =
                Stream.generate(() -> slowLink(cluster, leader)).limit(3).toArray(String[]::new);
        MusterClient client = cluster.clientOf(
                settings -> settings.endpoints(slowLinks).discovery(false).requestTimeout(Duration.ofSeconds(12)));

        assertThat(client.lookup(SHAPE.key(0).getService()).instances()).hasSize(INSTANCES);
        SHAPE.remove(raw, INSTANCES);
    }

    /** The list takes more than 11 s, and a stream may be silent for 9 s. */
    @Test
    void aViewWaitsForAListThatIsStillArriving(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        RawNode raw = cluster.closedWithCluster(RawNode.at(leader.endpoint()));
        SHAPE.register(raw, 1_024);
        String link = slowLink(cluster, leader);
        MusterClient client =
                cluster.clientOf(settings -> settings.endpoints(link).discovery(false));

        ServiceView view = client.view(SHAPE.key(0).getService());

        assertThat(view.ready()).succeedsWithin(Duration.ofSeconds(40));
        assertThat(view.instances()).hasSize(1_024);
        SHAPE.remove(raw, 1_024);
    }

    private static String slowLink(TestCluster cluster, TestNode node) {
        TcpProxy link = cluster.closedWithCluster(TcpProxy.create(node.port()));
        link.delay(TcpProxy.Direction.REPLIES, Duration.ofMillis(50));
        return link.endpoint();
    }
}
