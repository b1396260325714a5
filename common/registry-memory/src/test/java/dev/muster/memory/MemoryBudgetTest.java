// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private static final long MB = 1 << 20;

    private final AtomicLong nanos = new AtomicLong();
    private final MemoryBudget budget = new MemoryBudget(256 * MB, nanos::get);

    @Test
    void theBudgetFollowsTheState() {
        AtomicLong state = new AtomicLong();
        budget.follow(state::get);
        assertThat(budget.capacity()).isEqualTo(192 * MB);

        state.set(80 * MB);
        assertThat(budget.capacity()).isEqualTo(72 * MB);

        state.set(250 * MB);
        assertThat(budget.capacity()).isEqualTo(16 * MB);
    }

    @Test
    void oneAnswerAtATimeMayBeLargerThanTheBudget() {
        MemoryBudget.Share first = Objects.requireNonNull(budget.forAnswer(500 * MB));

        assertThat(budget.forAnswer(500 * MB)).isNull();
        assertThat(budget.hasRoomFor(100 * MB)).isTrue();
        assertThat(budget.forClient(100 * MB)).isNotNull();

        first.close();
        first.close();
        assertThat(budget.used()).isEqualTo(100 * MB);
        assertThat(budget.hasRoomFor(500 * MB)).isTrue();
    }

    @Test
    void callsAndSmallAnswersGoOnWhenClientsAndLargeAnswersAreRefused() {
        assertThat(budget.forClient(144 * MB)).isNotNull();
        assertThat(budget.forAnswer(36 * MB)).isNotNull();
        assertThat(budget.forAnswer(36 * MB)).isNotNull();

        assertThat(budget.forClient(1)).isNull();
        assertThat(budget.forAnswer(MB)).isNull();
        assertThat(budget.forCall(MB)).isNotNull();
        assertThat(budget.forAnswer(MemoryBudget.SMALL_ANSWER_BYTES)).isNotNull();
    }

    @Test
    void anOverdueAnswerIsEndedOnceAndOnlyIfAnotherNeedsItsMemory() {
        List<String> ended = new ArrayList<>();
        assertThat(budget.forAnswer(500 * MB, () -> ended.add("old"))).isNotNull();
        nanos.addAndGet(MemoryBudget.STALL_TIMEOUT.toNanos());
        assertThat(budget.forAnswer(MB, () -> ended.add("new"))).isNotNull();
        assertThat(ended).isEmpty();

        assertThat(budget.hasRoomFor(500 * MB)).isFalse();
        assertThat(budget.hasRoomFor(500 * MB)).isFalse();

        assertThat(ended).containsExactly("old");
    }
}
