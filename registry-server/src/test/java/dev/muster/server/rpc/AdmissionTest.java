// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static dev.muster.server.rpc.Admission.MAX_STARTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class AdmissionTest {
    private final List<Integer> started = new ArrayList<>();
    private final List<Runnable> reports = new ArrayList<>();
    private final Admission<Integer> admission = new Admission<>((connection, onStarted) -> {
        started.add(connection);
        reports.add(onStarted);
    });

    @Test
    void furtherConnectionsWaitForRoomAndTheNewestGoesFirst() {
        IntStream.rangeClosed(1, 100).forEach(admission::add);
        assertThat(started).hasSize(MAX_STARTING);

        reports.get(0).run();
        admission.add(101);
        reports.get(1).run();

        assertThat(started.subList(MAX_STARTING, started.size())).containsExactly(100, 101);
    }

    @Test
    void eachConnectionStartsOnceUnlessItIsRemoved() {
        IntStream.rangeClosed(1, 100).forEach(admission::add);
        assertThat(admission.removeOldest()).contains(MAX_STARTING + 1);
        for (int i = 0; i < reports.size(); i++) {
            reports.get(i).run();
        }

        assertThat(started).hasSize(99).doesNotHaveDuplicates().doesNotContain(MAX_STARTING + 1);
        assertThat(admission.removeOldest()).isEmpty();
    }
}
