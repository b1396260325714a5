// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.v1.Event;
import dev.muster.v1.EventFilter;
import dev.muster.v1.EventType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CachedEventSearchTest extends EventHistoryFixture {
    private static final EventFilter REGISTRATIONS = EventFilter.newBuilder()
            .addTypes(EventType.EVENT_TYPE_INSTANCE_REGISTERED)
            .build();

    @Test
    void searchFindsEventsInTheRingAndInTheFilesNewestFirst() {
        try (EventHistory history = start(replica, "a")) {
            write(2 * RING);

            assertThat(sequences(newest(history))).isEqualTo(registrations(2 * RING));
        }
    }

    @Test
    void repeatedSearchAddsTheEventsSinceTheLastOne() {
        try (EventHistory history = start(replica, "a")) {
            write(RING);
            List<Event> first = newest(history);
            assertThat(newest(history)).as("without a change").isSameAs(first);

            write(2 * RING);
            assertThat(sequences(newest(history))).isEqualTo(registrations(3 * RING));
            assertThat(first).hasSize(RING);
        }
    }

    @Test
    void searchReturnsTheNewestEventsOnly() {
        try (EventHistory history = start(replica, "a")) {
            write(CachedEventSearch.MAX_EVENTS + 1);
            List<Long> expected =
                    registrations(CachedEventSearch.MAX_EVENTS + 1).subList(0, CachedEventSearch.MAX_EVENTS);
            assertThat(sequences(newest(history))).isEqualTo(expected);

            write(1);
            assertThat(newest(history)).hasSize(CachedEventSearch.MAX_EVENTS);

            write(2 * CachedEventSearch.MAX_EVENTS);
            assertThat(sequences(newest(history))).isEqualTo(registrations(CachedEventSearch.MAX_EVENTS));
        }
    }

    private List<Event> newest(EventHistory history) {
        CompletableFuture<List<Event>> found = history.newest(REGISTRATIONS, Long.MAX_VALUE);
        loop.run();
        return found.join();
    }

    /** Other events precede the first registration. */
    private List<Long> registrations(int count) {
        long last = replica.state().events().lastSequence();
        List<Long> all = new ArrayList<>();
        for (long sequence = last - count + 1; sequence <= last; sequence++) {
            all.add(sequence);
        }
        Collections.reverse(all);
        return all;
    }
}
