// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.replica.FollowerReplica;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.server.task.FakePlatform;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LeaderLocatorTest {
    private static final Peer OTHER = new Peer("node-1", "disk-1", "h1:2", "h1:1");
    private static final Peer SELF = new Peer("node-2", "disk-2", "h2:2", "h2:1");

    private final FollowerReplica follower = new FollowerReplica("node-2", Replicas.atFeatureLevel(1), "h1:1");
    private final ScriptedReplica replica = new ScriptedReplica(follower);
    private final FakeEventLoop loop = new FakeEventLoop();

    @Test
    void theWaitForALeaderEndsAfterTheTimeout() {
        follower.know(Leadership.unknown(1));
        replica.members(List.of(OTHER, SELF));
        CompletableFuture<Leadership> known =
                LeaderLocator.start(replica, new FakePlatform(loop)).await();

        loop.advance(LeaderLocator.TIMEOUT.minusMillis(1));
        assertThat(known).isNotDone();

        loop.advance(Duration.ofMillis(1));
        assertThat(known).isCompletedWithValue(Leadership.unknown(1));
    }

    @Test
    void onlyAMemberWaitsForALeader() {
        follower.know(Leadership.unknown(1));
        LeaderLocator leader = LeaderLocator.start(replica, new FakePlatform(loop));

        replica.members(List.of(OTHER, SELF));
        assertThat(leader.await()).isNotDone();
        replica.members(List.of(OTHER));
        assertThat(leader.await()).isCompleted();
    }
}
