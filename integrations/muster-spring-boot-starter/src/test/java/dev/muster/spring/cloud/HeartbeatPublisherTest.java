// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.HeartbeatMonitor;

/** Merges changes into events, with a clock that the test moves. */
final class HeartbeatPublisherTest {
    private record Task(long millis, Runnable work) {}

    private final Queue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::millis));
    /** The times of the events that a gateway would act on. */
    private final List<Long> events = new ArrayList<>();

    private final HeartbeatMonitor gateway = new HeartbeatMonitor();
    private Runnable duringFirstEvent = () -> {};
    private long now;
    private long rebuildsUntil;
    private final HeartbeatPublisher heartbeats =
            new HeartbeatPublisher(this::receive, () -> now < rebuildsUntil, this::schedule);

    @Test
    void aBurstIsOneEvent() {
        for (int i = 0; i < 100; i++) {
            heartbeats.changed();
            pass(5);
        }
        pass(60_000);
        assertThat(events).containsExactly(1_000L);
    }

    @Test
    void changesWithoutEndAreOneEventEachSecond() {
        for (int i = 0; i < 25; i++) {
            heartbeats.changed();
            pass(100);
        }
        pass(60_000);
        assertThat(events).containsExactly(1_000L, 2_000L, 3_000L);
    }

    @Test
    void aChangeDuringASlowEventGetsTheNextOneASecondAfterItsEnd() {
        duringFirstEvent = () -> {
            heartbeats.changed();
            now += 5_000;
        };
        heartbeats.changed();
        pass(60_000);
        assertThat(events).containsExactly(1_000L, 7_000L);
    }

    @Test
    void anEventWaitsForTheRebuildOfRoutesButNotForEver() {
        rebuildsUntil = 3_500;
        heartbeats.changed();
        pass(10_000);
        rebuildsUntil = Long.MAX_VALUE;
        heartbeats.changed();
        pass(60_000);
        assertThat(events).containsExactly(4_000L, 40_000L);
    }

    @Test
    void eventsGoOnAfterAListenerHasFailed() {
        duringFirstEvent = () -> {
            throw new IllegalStateException("a route is invalid");
        };
        heartbeats.changed();
        pass(10_000);
        heartbeats.changed();
        pass(10_000);
        assertThat(events).containsExactly(1_000L, 11_000L);
    }

    private void receive(Object event) {
        if (gateway.update(((HeartbeatEvent) event).getValue())) {
            events.add(now);
        }
        if (events.size() == 1) {
            duringFirstEvent.run();
        }
    }

    private void schedule(Duration delay, Runnable work) {
        tasks.add(new Task(now + delay.toMillis(), work));
    }

    private void pass(long millis) {
        long end = now + millis;
        while (!tasks.isEmpty() && tasks.element().millis() <= end) {
            Task next = tasks.remove();
            now = Math.max(now, next.millis());
            next.work().run();
        }
        now = end;
    }
}
