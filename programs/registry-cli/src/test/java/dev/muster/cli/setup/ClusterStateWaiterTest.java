// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Member;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeRole;
import dev.muster.client.NodeStatus;
import dev.muster.client.Position;
import dev.muster.client.UnreachablePort;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClusterStateWaiterTest {
    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    @Test
    void nodeCanBeStoppedWhileTheOthersAreAMajority() throws Exception {
        assertThat(canStop("n1", serving("n1"), serving("n2"), serving("n3"))).isTrue();
        assertThat(canStop("n1", silent(), serving("n2"), serving("n3"))).isTrue();
        assertThat(canStop("n1", serving("n1"), silent(), serving("n3"))).isFalse();
        assertThat(canStop("n1", serving("n1"), notReady("n2"), serving("n3"))).isFalse();
        assertThat(canStop("n2", serving("n1"), notReady("n2"), serving("n3"))).isTrue();
    }

    @Test
    void othersThatCannotReachEachOtherAreNoMajority() throws Exception {
        assertThat(canStop("n1", serving("n1"), serving("n2", "n3"), serving("n3")))
                .isFalse();
        assertThat(canStop("n1", serving("n1"), serving("n2", "n1"), serving("n3")))
                .isTrue();
    }

    @Test
    void oneOfTwoNodesCanBeStoppedWhileTheOtherServes() throws Exception {
        List<String> two = List.of("n1", "n2");
        Node first = serving("n1").with(two);
        assertThat(check(two, first, serving("n2").with(two)).awaitSpare("n1", Duration.ZERO))
                .isTrue();
        assertThat(check(two, first, silent()).awaitSpare("n1", Duration.ZERO)).isFalse();
        assertThat(check(List.of("n1"), serving("n1").with(List.of("n1"))).awaitSpare("n1", Duration.ZERO))
                .isTrue();
    }

    @Test
    void noNodeCanBeStoppedWhileTheClusterHasOtherMembersThanExpected() throws Exception {
        List<String> four = List.of("n1", "n2", "n3", "n4");

        assertThat(canStop(
                        "n1",
                        serving("n1").with(four),
                        serving("n2").with(four),
                        serving("n3").with(four)))
                .as("two of four are left")
                .isFalse();
        assertThat(canStop("n1", serving("n1"), serving("n2"), serving("n3").with(four)))
                .isFalse();
        assertThat(canStop("n1", serving("n1").with(four), serving("n2"), serving("n3")))
                .as("the others do not know it yet")
                .isFalse();
        assertThat(canStop("n1", notReady("n1").with(four), serving("n2"), serving("n3")))
                .as("what a node that does not serve knows may be old")
                .isTrue();
    }

    @Test
    void clusterIsHealthyWhenAllNodesServeAndAreTheExpectedMembers() throws Exception {
        assertThat(isHealthy(MEMBERS, serving("n1"), serving("n2"), serving("n3")))
                .isTrue();
        assertThat(isHealthy(MEMBERS, serving("n1"), serving("n2"), silent())).isFalse();
        assertThat(isHealthy(List.of("n1", "n2"), serving("n1"), serving("n2"))).isFalse();
    }

    private static boolean isHealthy(List<String> members, Node... nodes) throws InterruptedException {
        return check(members, nodes).awaitHealthy(Duration.ZERO);
    }

    private static boolean canStop(String node, Node... nodes) throws InterruptedException {
        return check(MEMBERS, nodes).awaitSpare(node, Duration.ZERO);
    }

    private static ClusterStateWaiter check(List<String> members, Node... nodes) {
        return new ClusterStateWaiter(() -> Stream.of(nodes).map(Node::answer).toList(), members, line -> {});
    }

    private static Node serving(String name, String... unreachable) {
        return new Node(name, true, List.of(unreachable), MEMBERS);
    }

    private static Node notReady(String name) {
        return new Node(name, false, List.of(), MEMBERS);
    }

    private static Node silent() {
        return new Node("", false, List.of(), MEMBERS);
    }

    /** A node without a name does not answer. */
    private record Node(String name, boolean ready, List<String> unreachable, List<String> members) {
        /** The same node with other members of its cluster. */
        Node with(List<String> others) {
            return new Node(name, ready, unreachable, others);
        }

        NodeAnswer<NodeStatus> answer() {
            if (name.isEmpty()) {
                return NodeAnswer.failed("h:1", new MusterException(Reason.UNAVAILABLE, Fate.NOT_APPLIED, "gone"));
            }
            return NodeAnswer.of(
                    name + ":1",
                    new NodeStatus(
                            new Position(1, 1, 1),
                            Duration.ZERO,
                            "c",
                            name,
                            "s",
                            NodeRole.FOLLOWER,
                            1,
                            "n1",
                            "n1:1",
                            ready,
                            "",
                            Duration.ZERO,
                            1,
                            1,
                            1,
                            0,
                            0,
                            0,
                            0,
                            0,
                            0,
                            Duration.ZERO,
                            "0",
                            1,
                            1,
                            "",
                            unreachable.stream()
                                    .map(node -> new UnreachablePort(node, node + ":2", true))
                                    .toList(),
                            List.of(),
                            members.stream()
                                    .map(member -> new Member(member, "s", member + ":1", member + ":2", false))
                                    .toList()));
        }
    }
}
