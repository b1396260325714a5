// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EarlierStatesTest {
    private static final long STATE = 64 << 20;
    private static final int MARGIN = 8 << 20;

    private final EarlierStates states = new EarlierStates(STATE, MARGIN, () -> STATE, () -> {});
    private final List<String> ended = new ArrayList<>();

    @Test
    void readersOfOneStateAreNeverEnded() {
        hold("first");
        hold("second");

        states.onReplaced(100 * STATE);

        assertThat(ended).isEmpty();
    }

    @Test
    void theOldestReaderEndsWhenALaterOneNeedsMoreThanTheMargin() {
        hold("first");
        states.onReplaced(STATE);
        hold("second");
        states.onReplaced(MARGIN);
        assertThat(ended).isEmpty();

        states.onReplaced(MARGIN);
        states.onReplaced(100 * STATE);

        assertThat(ended).containsExactly("first");
    }

    @Test
    void quickReadersDoNotEndASlowOne() {
        hold("slow");
        for (int i = 0; i < 100; i++) {
            MemoryBudget.Share quick = hold("quick");
            states.onReplaced(MARGIN);
            quick.close();
        }

        assertThat(ended).isEmpty();
    }

    @Test
    void aStateOfThePastSharesTheBoundWithSlowReaders() {
        EarlierStates.Reader slow = hold("slow");
        states.onReplaced(STATE);
        EarlierStates.Reader past = hold("past");

        assertThat(past.owns(MARGIN)).isTrue();
        assertThat(past.owns(STATE)).isFalse();

        slow.close();
        assertThat(past.owns(2 * STATE)).isTrue();
        states.onReplaced(100 * STATE);
        assertThat(ended).isEmpty();
    }

    private EarlierStates.Reader hold(String name) {
        return states.hold(() -> ended.add(name));
    }
}
