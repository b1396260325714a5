// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.internal.v1.Command;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.Reason;
import org.junit.jupiter.api.Test;

final class RequestKeyTest {
    private RegistryState state = Registry.apply(
                    Commands.cluster(Limits.defaultSettings()),
                    Commands.on(Commands.cluster(Limits.defaultSettings()))
                            .setCreateKeyspace(
                                    CreateKeyspaceRequest.newBuilder().setName("invoice"))
                            .build())
            .state();

    @Test
    void aRepeatedRequestIsNotExecutedAgain() {
        Outcome first = apply(next("a", 5).build());
        long revision = state.revision();
        Outcome again = apply(next("a", 5).build());
        assertThat(again.result()).isEqualTo(first.result());
        assertThat(state.revision()).isEqualTo(revision);
        assertThat(apply(next("b", 5).build()).result()).isNotEqualTo(first.result());
    }

    @Test
    void aKeyBelongsToItsCallerAndRequest() {
        Outcome first = apply(next("a", 5).build());
        Command.Builder other = next("a", 5);
        other.getStampBuilder().setIdentity("bob");
        assertThat(apply(other.build()).result()).isNotEqualTo(first.result());
        assertThat(apply(next("a", 6).build()).result().getError().getReason()).isEqualTo(Reason.REASON_CONFLICT);
    }

    @Test
    void aRejectedRequestIsExecutedAgain() {
        Command.Builder unknown = next("a", 5);
        unknown.getNextKeySetBuilder().setKeyspace("order");
        assertThat(apply(unknown.build()).result().getError().getReason()).isEqualTo(Reason.REASON_NOT_FOUND);
        assertThat(apply(next("a", 5).build()).result().hasNextKeySet()).isTrue();
    }

    @Test
    void theOldestResultsAreForgotten() {
        Outcome first = apply(next("first", 1).build());
        for (int i = 1; i < Limits.MAX_KEYED_RESULTS; i++) {
            apply(next("key-" + i, 1).build());
        }
        assertThat(apply(next("first", 1).build()).result()).isEqualTo(first.result());
        apply(next("one more", 1).build());
        assertThat(state.results().size()).isEqualTo(Limits.MAX_KEYED_RESULTS);
        assertThat(apply(next("first", 1).build()).result()).isNotEqualTo(first.result());
    }

    private Command.Builder next(String key, int size) {
        return Commands.on(state)
                .setRequestKey(key)
                .setDigest(size)
                .setNextKeySet(
                        NextKeySetRequest.newBuilder().setKeyspace("invoice").setSize(size));
    }

    private Outcome apply(Command command) {
        Outcome outcome = Registry.apply(state, command);
        state = outcome.state();
        return outcome;
    }
}
