// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.RegistryState;
import dev.muster.core.event.EventRecord;
import dev.muster.v1.AccessRole;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AccessRevisionTest {
    private static final int RETAINED_EVENTS = 10;

    private final AccessRevision running = new AccessRevision();
    private RegistryState state = RegistryState.empty();

    @Test
    void itNeverFallsAndRarelyRisesWhenTheEventsOfAChangeAreGone() {
        assertThat(next(EventType.EVENT_TYPE_CLUSTER_CREATED)).isZero();
        assertThat(changeRules()).isEqualTo(2);

        List<Long> revisions = new ArrayList<>();
        while (state.revision() < 35) {
            revisions.add(next(EventType.EVENT_TYPE_INSTANCE_REGISTERED));
        }

        assertThat(revisions).isSorted().containsOnly(2L, 10L, 20L, 30L);
        assertThat(changeRules()).isEqualTo(36);
    }

    @Test
    void withoutRulesItStaysZero() {
        while (state.revision() < 35) {
            assertThat(next(EventType.EVENT_TYPE_INSTANCE_REGISTERED)).isZero();
        }
    }

    @Test
    void aChangeBeforeARestoreDoesNotCount() {
        state = state.toBuilder().revision(1_000).build();
        assertThat(changeRules()).isEqualTo(1_001);

        state = state.toBuilder().revision(50).build();
        append(EventType.EVENT_TYPE_RESTORED);

        assertThat(new AccessRevision().of(state)).isEqualTo(51);
    }

    private long changeRules() {
        AccessRole role =
                AccessRole.newBuilder().setName("r" + state.revision()).build();
        state = state.toBuilder().access(state.access().with(role)).build();
        return next(EventType.EVENT_TYPE_ACCESS_CHANGED);
    }

    private long next(EventType type) {
        append(type);
        long revision = running.of(state);
        assertThat(new AccessRevision().of(state))
                .as("a node that has just started")
                .isEqualTo(revision);
        return revision;
    }

    private void append(EventType type) {
        Event event = Event.newBuilder()
                .setSequence(state.events().lastSequence() + 1)
                .setRevision(state.revision() + 1)
                .setType(type)
                .build();
        state = state.toBuilder()
                .revision(event.getRevision())
                .events(state.events().append(List.of(EventRecord.of(event)), RETAINED_EVENTS))
                .build();
    }
}
