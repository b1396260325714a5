// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
    void largeRequestsKeepNoSmallRequestAndNoConnectionOut() {
        assertThat(budget.forClient(60 * MB)).isNotNull();
        assertThat(budget.forRequest(96 * MB)).isNotNull();

        assertThat(budget.forRequest(MB)).isNull();
        assertThat(budget.forRequest(MemoryBudget.SMALL_REQUEST_BYTES)).isNotNull();
        assertThat(budget.forClient(MB)).isNotNull();
    }

    @ParameterizedTest
    @EnumSource
    void eachKindOfRefusalIsCountedAndEvictsOverdueRequests(BudgetCategory use) {
        List<String> evicted = new ArrayList<>();
        assertThat(budget.forAnswer(500 * MB)).isNotNull();
        assertThat(budget.forRequest(MB, () -> evicted.add("waiting"))).isNotNull();
        Objects.requireNonNull(budget.forRequest(MB, () -> evicted.add("answered")))
                .close();
        nanos.addAndGet(MemoryBudget.STALL_TIMEOUT.toNanos());

        boolean isAdmitted = switch (use) {
            case CLIENTS -> budget.forClient(500 * MB) != null;
            case REQUESTS -> budget.forRequest(500 * MB) != null;
            case ANSWERS -> budget.hasRoomFor(500 * MB);
            case CACHES -> budget.derived().reserve(500 * MB);
        };

        assertThat(isAdmitted).isFalse();
        assertThat(evicted).containsExactly("waiting");
        assertThat(budget.shortages().refusals(use)).isOne();
    }

    @Test
    void theStatusHasAWarningForAMinuteAfterARefusal() {
        assertThat(budget.forRequest(90 * MB)).isNotNull();
        assertThat(budget.warning()).isEmpty();

        assertThat(budget.forRequest(90 * MB)).isNull();
        assertThat(budget.warning().orElseThrow()).contains("of a budget of 192 MiB", "requests have 90 MiB");

        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(budget.warning()).isEmpty();
    }

    @Test
    void onlyFailuresForLackOfMemoryCountAsFailedAllocations() {
        budget.shortages().onFailure(new IllegalStateException("closed"));
        budget.shortages().onFailure(new IllegalStateException(new OutOfMemoryError("direct")));

        assertThat(budget.shortages().failedAllocations()).isOne();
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
