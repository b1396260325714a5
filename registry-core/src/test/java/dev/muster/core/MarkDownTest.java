// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.name.InstanceName;
import dev.muster.internal.v1.MarkDown;
import dev.muster.v1.EventType;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Reason;
import dev.muster.v1.Status;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class MarkDownTest {
    private static final InstanceKey KEY = Commands.instance("web", "w1").getKey();

    @Test
    void instanceIsDownAndTheEventSaysWhy() {
        RegistryState state = registered(4);

        Outcome outcome = mark(state, state.revision());

        assertThat(status(outcome.state())).isEqualTo(Status.STATUS_DOWN);
        assertThat(outcome.events()).singleElement().satisfies(event -> {
            assertThat(event.toEvent().getType()).isEqualTo(EventType.EVENT_TYPE_INSTANCE_UPDATED);
            assertThat(event.toEvent().getCause()).isEqualTo("its check had no heartbeat in 30000 ms");
        });
        RegistryInvariants.check(outcome.state());
    }

    @Test
    void instanceThatHasChangedSinceKeepsItsStatus() {
        RegistryState state = registered(4);

        for (long revision : new long[] {0, state.revision() - 1}) {
            Outcome outcome = mark(state, revision);

            assertThat(outcome.result().getError().getReason()).isEqualTo(Reason.REASON_CONFLICT);
            assertThat(status(outcome.state())).isEqualTo(Status.STATUS_UP);
        }
    }

    @Test
    void lowerLevelDoesNotKnowTheCommand() {
        RegistryState state = registered(3);

        assertThat(mark(state, state.revision()).result().getError().getMessage())
                .startsWith("field 50 of command");
    }

    private static RegistryState registered(int level) {
        RegistryState state = Registry.apply(RegistryState.empty(), Commands.genesis(Limits.defaultSettings(), level))
                .state();
        return Registry.apply(state, Commands.register(state, "web", "w1")).state();
    }

    private static Outcome mark(RegistryState state, long revision) {
        MarkDown.Builder mark =
                MarkDown.newBuilder().setKey(KEY).setModifyRevision(revision).setTtlMillis(30_000);
        return Registry.apply(state, Commands.on(state).setMarkDown(mark).build());
    }

    private static Status status(RegistryState state) {
        return Objects.requireNonNull(state.catalog().instance(InstanceName.of(KEY)))
                .status();
    }
}
