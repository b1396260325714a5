// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.leadership.Evidence;
import dev.muster.server.storage.DiskSpace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DiskSpaceMonitorTest {
    private static final long RESERVE = 400L << 20;

    private final List<String> done = new ArrayList<>();
    private long free = RESERVE;
    private Optional<Evidence> evidence = Optional.empty();
    private final DiskSpaceMonitor monitor = new DiskSpaceMonitor(
            new DiskSpace(Path.of("/data"), RESERVE, () -> free),
            new DiskSpaceMonitor.Node() {
                @Override
                public void rejectWrites(Optional<String> reason) {
                    done.add(reason.isPresent() ? "reject writes" : "accept writes");
                }

                @Override
                public void report(String text) {
                    done.add("report");
                }

                @Override
                public void end(String reason) {
                    done.add("end");
                }
            },
            newest -> evidence = newest);

    @Test
    void nothingIsDoneWhileThereIsRoom() {
        monitor.check();
        assertThat(done).isEmpty();
    }

    @Test
    void writesAreRefusedOnceAndTakenAgainWhenThereIsRoom() {
        free = RESERVE - 1;
        monitor.check();
        monitor.check();
        assertThat(done).containsExactly("reject writes", "report");
        free = RESERVE;
        monitor.check();
        assertThat(done).as("a little more is not enough").hasSize(2);
        free = RESERVE + RESERVE / 8;
        monitor.check();
        monitor.check();
        assertThat(done).containsExactly("reject writes", "report", "accept writes", "report");
    }

    @Test
    void nodeIsUnfitToLeadAsLongAsItRefusesWrites() {
        free = RESERVE - 1;
        monitor.check();
        assertThat(evidence.orElseThrow().description()).contains("disk.reserve");
        free = RESERVE;
        monitor.check();
        assertThat(evidence).isPresent();
        free = RESERVE + RESERVE / 8;
        monitor.check();
        assertThat(evidence).isEmpty();
    }

    @Test
    void nodeEndsBeforeItsDiskIsFull() {
        free = RESERVE / 4 - 1;
        monitor.check();
        assertThat(done).containsExactly("end");
    }
}
