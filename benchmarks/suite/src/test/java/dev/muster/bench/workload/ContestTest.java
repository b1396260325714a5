// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.muster.bench.report.Figure;
import dev.muster.bench.system.LockClient.Contender;
import dev.muster.bench.system.LockClient.Grant;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ContestTest {
    @Test
    void countGoesOnUntilEachContenderCouldHaveWon() throws InterruptedException {
        List<Semaphore> turns = List.of(new Semaphore(1), new Semaphore(0), new Semaphore(0));
        AtomicLong tokens = new AtomicLong();
        List<Contender> inTurn = IntStream.range(0, turns.size())
                .<Contender>mapToObj(number -> () -> {
                    turns.get(number).acquire();
                    return new Grant(tokens.incrementAndGet(), turns.get((number + 1) % turns.size())::release);
                })
                .toList();

        try (Contest contest = Contest.start(inTurn)) {
            Wins wins = contest.measure(Duration.ZERO);

            assertThat(wins.handOvers()).isEqualTo(3);
            assertThat(wins.figures().all()).containsEntry(Figure.SPREAD_PERCENT, 0.0);
        }
    }

    @Test
    void lockThatExcludesNobodyFails() {
        AtomicLong tokens = new AtomicLong();
        Contender unhindered = () -> new Grant(tokens.incrementAndGet(), () -> {});

        try (Contest contest = Contest.start(List.of(unhindered, unhindered))) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> contest.warmUp(Duration.ofSeconds(10)))
                    .withMessageMatching(".*(hold the lock at once|got the token).*");
        }
    }

    @Test
    void failedCallFailsTheMeasurement() {
        Contender refused = () -> {
            throw new IOException("refused");
        };

        try (Contest contest = Contest.start(List.of(refused))) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> contest.measure(Duration.ofSeconds(10)))
                    .withCauseInstanceOf(IOException.class);
        }
    }
}
