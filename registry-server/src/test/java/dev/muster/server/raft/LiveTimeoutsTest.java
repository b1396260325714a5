// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.timeout.LiveTimeouts;
import dev.muster.server.raft.timeout.PauseTolerance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LiveTimeoutsTest {
    private long nanos;

    @Test
    void ratisFollowsTimeoutsThatChange(@TempDir Path folder) throws IOException {
        ElectionTimeouts timeouts = new ElectionTimeouts(Duration.ofMillis(300), Duration.ofMillis(600), () -> nanos);
        try (RaftGroupFixture group = new RaftGroupFixture(folder, 1, RaftGroupFixture.options())) {
            RaftServer.Division division = group.replica(group.awaitLeader()).division();

            LiveTimeouts.install(division, timeouts);
            assertThat(division.properties().minRpcTimeoutMs()).isEqualTo(300);
            for (int term = 1; !timeouts.areLonger(); term++) {
                timeouts.check(term, 0, 0);
            }

            assertThat(division.properties().minRpcTimeoutMs()).isEqualTo(1200);
            assertThat(division.properties().maxRpcTimeoutMs()).isEqualTo(2400);
        }
    }

    @Test
    void leaderStepsDownOnlyAfterAPauseBeyondTheLongerTimeout(@TempDir Path folder) throws Exception {
        // The longer timeout is 12 s, so that no real pause of this process ends the leadership.
        ElectionTimeouts timeouts = new ElectionTimeouts(Duration.ofMillis(1500), Duration.ofSeconds(3), () -> nanos);
        try (RaftGroupFixture group = new RaftGroupFixture(folder, 1, RaftGroupFixture.options())) {
            RaftServer.Division division = group.replica(group.awaitLeader()).division();
            DivisionInfo node = division.getInfo();
            for (int election = 1; !timeouts.areLonger(); election++) {
                timeouts.check(election, 0, 0);
            }
            LiveTimeouts.install(division, timeouts);
            group.awaitLeader();
            long term = node.getCurrentTerm();

            PauseTolerance.handler(division.getRaftServer()).accept(TimeDuration.valueOf(11, TimeUnit.SECONDS));
            await().during(Duration.ofMillis(500)).until(() -> node.isLeader() && node.getCurrentTerm() == term);

            PauseTolerance.handler(division.getRaftServer()).accept(TimeDuration.valueOf(13, TimeUnit.SECONDS));
            await().until(() -> !node.isLeader() || node.getCurrentTerm() > term);
        }
    }
}
