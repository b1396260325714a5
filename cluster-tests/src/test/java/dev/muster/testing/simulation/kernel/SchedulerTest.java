// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SchedulerTest {
    private final Scheduler scheduler = new Scheduler(1);
    private final Host host = scheduler.newHost("a");
    private final List<String> ran = new ArrayList<>();

    @Test
    void tasksRunByTimeAndThenInTheOrderOfSubmission() {
        host.schedule(Duration.ofSeconds(2), note("last"));
        host.schedule(Duration.ofSeconds(1), () -> host.execute(note("third")));
        host.schedule(Duration.ofSeconds(1), note("second"));
        host.schedule(Duration.ofSeconds(1), note("cancelled")).cancel();
        host.execute(note("first"));
        scheduler.runFor(Duration.ofSeconds(2));

        assertThat(ran).containsExactly("first at 0", "second at 1", "third at 1", "last at 2");
    }

    @Test
    void tasksOfAPausedHostWaitAndThoseOfAKilledOneAreDropped() {
        host.schedule(Duration.ofSeconds(1), note("waited"));
        host.schedule(Duration.ofSeconds(4), note("dropped"));
        host.pause();
        scheduler.schedule(Duration.ofSeconds(2), host::resume);
        scheduler.schedule(Duration.ofSeconds(3), host::kill);
        scheduler.runFor(Duration.ofSeconds(5));

        assertThat(ran).containsExactly("waited at 2");
    }

    @Test
    void busyLoopEndsTheRun() {
        spin();

        assertThatIllegalStateException()
                .isThrownBy(() -> scheduler.runFor(Duration.ofSeconds(1)))
                .withMessageContaining("a busy loop at a");
    }

    private void spin() {
        host.execute(this::spin);
    }

    private Runnable note(String name) {
        return () ->
                ran.add(name + " at " + Duration.ofNanos(scheduler.nanoTime()).toSeconds());
    }
}
