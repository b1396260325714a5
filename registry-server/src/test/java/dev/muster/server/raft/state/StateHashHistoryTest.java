// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.RegistryState;
import dev.muster.server.replica.StateHashAt;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class StateHashHistoryTest {
    private final StateHashHistory history = new StateHashHistory();

    @Test
    void statesAreNotedAtTheSameIndexesByAllNodes() {
        record(0, 600);
        assertThat(history.hashes()).containsExactly(hash(256), hash(512));
    }

    @Test
    void newestAreKept() {
        record(1, 100L * StateHashHistory.INTERVAL);

        assertThat(history.hashes())
                .hasSize(StateHashHistory.CAPACITY)
                .startsWith(hash((101L - StateHashHistory.CAPACITY) * StateHashHistory.INTERVAL))
                .endsWith(hash(100L * StateHashHistory.INTERVAL));
    }

    @Test
    void whatWasBeforeTheStateOfAnotherNodeIsForgotten() {
        record(1, 1_000);
        history.clear();
        assertThat(history.hashes()).isEmpty();

        record(1_001, 1_024);
        assertThat(history.hashes()).containsExactly(hash(1_024));
    }

    private void record(long first, long last) {
        LongStream.rangeClosed(first, last).forEach(index -> history.record(index, state(index)));
    }

    private static StateHashAt hash(long index) {
        return new StateHashAt(index, state(index).contentHash());
    }

    private static RegistryState state(long revision) {
        return RegistryState.empty().toBuilder().revision(revision).build();
    }
}
