// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Registry;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.core.catalog.Suspects;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.Instance;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SuspicionTest {
    private RegistryState state = RegistryState.empty();

    @ParameterizedTest
    @CsvSource({"5, STATUS_DOWN", "6, STATUS_UP"})
    void suspectedInstanceThatIsWrittenBackKeepsItsOwnStatus(int level, Status expected) {
        apply("term 1 node-1 level=" + level);
        Instance.Builder read = Commands.instance("web", "a").toBuilder().setStatus(Status.STATUS_DOWN);
        read.getOverridesBuilder().setSuspected(true).setOwnStatus(Status.STATUS_UP);

        RegisterRequest request = RegisterRequest.newBuilder().setInstance(read).build();
        state = Registry.apply(
                        state,
                        Commands.on(state)
                                .setRegister(RegistrationEncoder.of(request))
                                .build())
                .state();

        assertThat(state.catalog().instance(InstanceName.of(read.getKey())).status())
                .isEqualTo(expected);
        assertThat(state.catalog().suspects().size()).isZero();
    }

    @Test
    void numberOfSuspectsIsBounded() {
        apply("term 1 node-1");
        apply("open a ttl=10000 gen=1");
        apply("open b ttl=10000 gen=1");
        for (int i = 1; i <= Suspects.MAX - 1; i++) {
            for (int session = 2; session <= 3; session++) {
                apply("register s%d-%d/fixed".formatted(session, i));
                apply("register s%1$d-%2$d/own session=%1$d seq=%2$d ack=%2$d".formatted(session, i));
            }
        }

        apply("suspect 2");
        apply("suspect 3");
        assertThat(state.catalog().suspects().size()).isEqualTo(Suspects.MAX);

        apply("clear 2");
        assertThat(state.catalog().suspects().size()).isOne();
        RegistryInvariants.check(state);
    }

    private void apply(String line) {
        state = Registry.apply(state, TranscriptLanguage.parse(state, line)).state();
    }
}
