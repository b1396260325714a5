// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ElectionTimeoutsTest {
    private static final Duration MIN = Duration.ofMillis(500);
    private static final Duration MAX = Duration.ofSeconds(1);
    private static final int CHECK_MILLIS = 50;

    /** The largest power of two times the maximum that is not above {@link ElectionTimeouts#LONGEST}. */
    private static final Duration LONGEST = Duration.ofSeconds(8);

    private long millis = 1_000_000;
    private long term = 7;
    private final ElectionTimeouts timeouts =
            new ElectionTimeouts(MIN, MAX, () -> TimeUnit.MILLISECONDS.toNanos(millis));

    @Test
    void aFewElectionsChangeNothing() {
        // Each node of five was restarted, and had to be elected twice.
        elections(10, Duration.ofSeconds(2));

        assertThat(timeouts.areLonger()).isFalse();
        assertThat(timeouts.max()).isEqualTo(MAX);
    }

    @Test
    void electionsWithoutEndLengthenTheTimeoutsUpToALimit() {
        elections(11, Duration.ofSeconds(2));
        assertThat(timeouts.min()).isEqualTo(MIN.multipliedBy(4));
        assertThat(timeouts.max()).isEqualTo(MAX.multipliedBy(4));

        elections(20, Duration.ofSeconds(2));
        assertThat(timeouts.max()).isEqualTo(LONGEST);
    }

    @Test
    void aProcessThatIsStoppedAgainAndAgainLengthensItsTimeouts() {
        stops(5);
        assertThat(timeouts.areLonger()).isFalse();

        stops(1);
        assertThat(timeouts.max()).isEqualTo(MAX.multipliedBy(4));
    }

    @Test
    void theTimeoutsReturnStepByStepWhileTheLeaderIsHeard() {
        elections(40, Duration.ofSeconds(1));

        run(ElectionTimeouts.CALM.plusSeconds(1), 0);
        assertThat(timeouts.max()).isEqualTo(LONGEST.dividedBy(2));

        run(ElectionTimeouts.CALM.multipliedBy(4), 0);
        assertThat(timeouts.areLonger()).isFalse();
    }

    @Test
    void theTimeoutsStayLongWhileTheLeaderIsOftenSilent() {
        elections(40, Duration.ofSeconds(1));

        run(ElectionTimeouts.CALM.multipliedBy(4), 2_000);

        assertThat(timeouts.max()).isEqualTo(LONGEST);
    }

    /** A node that was away for long learns of a high term at once. */
    @Test
    void manyTermsAtOnceAreOneElection() {
        term += 500;
        run(Duration.ofSeconds(1), 0);

        assertThat(timeouts.areLonger()).isFalse();
    }

    private void elections(int count, Duration distance) {
        for (int i = 0; i < count; i++) {
            term++;
            run(distance, 0);
        }
    }

    private void stops(int count) {
        for (int i = 0; i < count; i++) {
            millis += 700;
            timeouts.check(term, 0, TimeUnit.MILLISECONDS.toNanos(700));
            run(Duration.ofMillis(200), 0);
        }
    }

    /** Checks periodically, with a leader that was heard this long ago. */
    private void run(Duration time, long silenceMillis) {
        for (long end = millis + time.toMillis(); millis < end; millis += CHECK_MILLIS) {
            timeouts.check(
                    term, TimeUnit.MILLISECONDS.toNanos(silenceMillis), TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
        }
    }
}
