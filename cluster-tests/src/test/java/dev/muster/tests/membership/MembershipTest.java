// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.ClusterAdmin;
import dev.muster.client.JoinStep;
import dev.muster.client.Member;
import dev.muster.client.MusterException;
import dev.muster.support.Exit;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members are added and removed while clients write. Invalid requests change nothing. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
final class MembershipTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /**
     * The maximum time without writes. An election takes less than a second on an idle host, but this host may be busy.
     */
    private static final Duration MAX_GAP = Duration.ofSeconds(10);

    private static final int NO_MEMBER = 77;

    @Test
    @Tag("system")
    void clusterGrowsFromOneNodeToFiveAndShrinksToThreeUnderLoad() {
        try (TestCluster cluster = TestCluster.named("membership")
                .embedded(true)
                .setting("election.timeout=300ms")
                .nodes(1)
                .laterNodes(4)
                .start()) {
            long start = System.nanoTime();
            Workload writers = cluster.startWriters(2).awaitMore(50);
            for (int i = 0; i < 4; i++) {
                TestNode added = cluster.addNode();
                added.start();
                awaitMember(cluster, added);
                writers.awaitMore(20);
            }
            cluster.awaitReady();
            assertMembers(cluster, "n1", "n2", "n3", "n4", "n5");

            TestNode killed = cluster.awaitLeader();
            killed.kill();
            writers.awaitMore(50);
            killed.restart();

            TestNode leader = cluster.awaitLeader();
            remove(cluster, leader);
            remove(cluster, cluster.followers().get(0));
            writers.awaitMore(50);
            assertThat(cluster.admin().members()).hasSize(3);
            cluster.verify();
            assertThat(cluster.writeOutcomes().longestGapSince(start)).isLessThan(MAX_GAP);
        }
    }

    @Test
    @Tag("system")
    void invalidMembershipChangesAreRefused() {
        try (TestCluster cluster = TestCluster.named("wrong-orders")
                .embedded(true)
                .setting("election.timeout=300ms")
                .nodes(2)
                .laterNodes(3)
                .start()) {
            ClusterAdmin admin = cluster.admin();
            Workload writers = cluster.startWriters(1).awaitMore(20);
            assertRefused("only if there are three or more members", () -> admin.replaceMember("n2", "n4"));
            TestNode third = cluster.addNode();
            third.start();
            await("the node logs why it waits")
                    .atMost(TIMEOUT)
                    .until(() -> third.logText().contains("run 'muster members add n3'"));
            assertThat(admin.members()).hasSize(2);
            awaitMember(cluster, third);

            assertRefused("lower-case letters", () -> admin.addMember("N4"));
            assertRefused("lower-case letters", () -> admin.addMember(""));
            assertRefused("lower-case letters", () -> admin.addMember("n 4"));
            assertRefused("lower-case letters", () -> admin.addMember("n".repeat(64)));
            assertRefused("lower-case letters", () -> admin.removeMember("N1"));
            assertRefused("there is no member n9 to replace", () -> admin.replaceMember("n9", "n4"));
            assertRefused("n2 is a member already", () -> admin.replaceMember("n1", "n2"));
            assertRefused("n1 is a member already", () -> admin.replaceMember("n1", "n1"));
            admin.removeMember("n9");
            assertThat(admin.addMember("n2")).isEqualTo(JoinStep.MEMBER);
            assertThat(admin.addMember("n8")).as("a node that never starts").isEqualTo(JoinStep.AWAITED);

            TestNode down = cluster.followers().get(0);
            down.kill();
            for (TestNode member : cluster.nodes()) {
                if (member != down) {
                    assertRefused("2 have to run, but only 1 would", () -> admin.removeMember(member.name()));
                }
            }
            assertMembers(cluster, "n1", "n2", "n3");
            down.restart();

            TestNode removed = cluster.followers().get(0);
            admin.removeMember(removed.name());
            assertThat(removed.awaitExit(TIMEOUT).code()).isEqualTo(NO_MEMBER);
            removed.start();
            assertThat(removed.awaitExit(TIMEOUT).code())
                    .as("restart of a removed node with its disk")
                    .isEqualTo(NO_MEMBER);
            removed.wipe();
            int logStart = removed.logText().length();
            removed.start();
            await("the removed node restarts with an empty disk")
                    .atMost(TIMEOUT)
                    .until(() -> removed.logText().substring(logStart).contains("is not a member of this cluster"));
            assertThat(admin.members()).hasSize(2);
            awaitMember(cluster, removed);
            writers.awaitMore(20);
            cluster.verify();
        }
    }

    private static void awaitMember(TestCluster cluster, TestNode added) {
        await(added + " is a member, see " + added.log())
                .atMost(TIMEOUT)
                // The request is repeated until it is complete, so an unknown outcome does no harm.
                .ignoreExceptionsMatching(e -> e instanceof MusterException failure
                        && failure.reason() == MusterException.Reason.UNKNOWN_OUTCOME)
                .until(() -> cluster.admin().addMember(added.name()) == JoinStep.MEMBER);
        added.awaitReady();
    }

    private static void remove(TestCluster cluster, TestNode node) {
        cluster.admin().removeMember(node.name());
        Exit exit = node.awaitExit(TIMEOUT);
        assertThat(exit.code()).isEqualTo(NO_MEMBER);
        cluster.forgetNode(node);
    }

    private static void assertMembers(TestCluster cluster, String... names) {
        assertThat(cluster.admin().members()).extracting(Member::node).isEqualTo(List.of(names));
    }

    private static void assertRefused(String message, ThrowingCallable change) {
        assertThatThrownBy(change).isInstanceOf(MusterException.class).hasMessageContaining(message);
    }
}
