// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.internal.v1.PeerView;
import dev.muster.reserved.FeatureLevels;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FloorVotersTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, FeatureLevels.FLOOR - 1})
    void belowTheFloorOnlyAMemberThatReportsSupportIsAsked(int level) {
        PeerView view = PeerView.newBuilder()
                .setSupportedFeatureLevel(FeatureLevels.FLOOR)
                .build();

        assertThat(FloorVoters.mayAsk(level, _ -> completedFuture(Optional.of(view))))
                .isTrue();
        assertThat(FloorVoters.mayAsk(level, _ -> completedFuture(Optional.empty())))
                .isFalse();
    }

    @Test
    void anElectionAtTheFloorWaitsForNoView() {
        assertThat(FloorVoters.mayAsk(FeatureLevels.FLOOR, _ -> {
                    throw new AssertionError("a view was requested");
                }))
                .isTrue();
    }
}
