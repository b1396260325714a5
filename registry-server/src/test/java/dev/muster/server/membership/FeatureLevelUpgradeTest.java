// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.v1.Result;
import dev.muster.v1.StatusResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class FeatureLevelUpgradeTest {
    private final ScriptedReplica leader = new ScriptedReplica(Replicas.atFeatureLevel(1));
    private final Map<String, CompletableFuture<StatusResponse>> statuses = new HashMap<>();

    FeatureLevelUpgradeTest() {
        leader.members(List.of(
                new Peer("node-1", "disk-1", "h1:2", "h1:1"),
                new Peer("node-2", "disk-2", "h2:2", "h2:1"),
                new Peer("node-3", "disk-3", "h3:2", "h3:1")));
        answers("h2:1", "0.2.0", Limits.FEATURE_LEVEL);
        answers("h3:1", "0.2.0", Limits.FEATURE_LEVEL);
    }

    @Test
    void levelIsRaisedWhenEveryMemberSupportsIt() {
        assertThat(raise(0).hasError()).isFalse();
        assertThat(leader.state().featureLevel()).isEqualTo(Limits.FEATURE_LEVEL);

        long revision = leader.state().revision();
        assertThat(raise(0).hasError()).isFalse();
        assertThat(leader.state().revision()).as("raised once").isEqualTo(revision);
    }

    @Test
    void memberThatDoesNotAnswerPreventsIt() {
        statuses.put("h3:1", CompletableFuture.failedFuture(new IllegalStateException("connection refused")));

        assertThatThrownBy(() -> raise(0))
                .hasMessageContaining("node node-3 (h3:1) does not answer")
                .hasMessageContaining("nothing was changed");
        assertThat(leader.state().featureLevel()).isEqualTo(1);
        assertThat(leader.submitted()).isEmpty();
    }

    @Test
    void levelsOutsideOfWhatTheLeaderSupportsAreRefused() {
        assertThatThrownBy(() -> raise(Limits.FEATURE_LEVEL + 1))
                .isInstanceOf(Rejection.class)
                .hasMessageContaining("level: 7 (expected: 1, the active one, to 6)");
        raise(0);
        assertThatThrownBy(() -> raise(1)).isInstanceOf(Rejection.class);
    }

    private Result raise(int level) {
        return new FeatureLevelUpgrade(leader, statuses::get)
                .raise(level, Stamp.newBuilder().setPrincipal("alice").build())
                .join();
    }

    private void answers(String address, String version, int supported) {
        statuses.put(
                address,
                CompletableFuture.completedFuture(StatusResponse.newBuilder()
                        .setVersion(version)
                        .setSupportedFeatureLevel(supported)
                        .build()));
    }
}
