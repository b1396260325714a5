// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.host.job.Supervisor.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The decisions about a job, with a lock of 12 s. All times are milliseconds of a clock that only waiting advances. */
final class SupervisorTest {
    private static final long NEVER = Duration.ofDays(1).toMillis();
    private static final long HELD = 8_000;
    private static final long GRACE = 2_000;
    private static final long POLL = 250;

    private final List<String> messages = new ArrayList<>();
    private long now;

    // What happens.
    private long firstEnds = NEVER;
    private long lastEnds = NEVER;
    private long lastRenewal = NEVER;
    private long takenAway = NEVER;
    private long wrapperPauses = NEVER;
    private long wrapperResumes = NEVER;
    private long wrapperEnds = NEVER;
    private long guardKills = NEVER;
    private long cleanUp = NEVER;
    private long dying;

    // What the supervisor does.
    private long terminated = NEVER;
    private long killed = NEVER;
    private long deadline;

    @Test
    void jobLastsUntilItsLastProcessHasEnded() {
        firstEnds = 100;
        lastEnds = 60_000;

        assertThat(supervise()).isEqualTo(Outcome.FINISHED);
        assertThat(now).isBetween(lastEnds, lastEnds + POLL);
        assertThat(List.of(terminated, killed)).containsOnly(NEVER);
        assertThat(messages).singleElement().asString().contains("the command has ended", "7 (gzip)");
    }

    @Test
    void endOfAShortJobIsNoticedSoonAndWithoutAMessage() {
        firstEnds = 20;
        lastEnds = 50;

        assertThat(supervise()).isEqualTo(Outcome.FINISHED);
        assertThat(now).isBetween(50L, 70L);
        assertThat(messages).isEmpty();
    }

    @Test
    void withoutRenewalsTheJobIsKilledBeforeTheLockIsFree() {
        lastRenewal = 5_000;

        assertThat(supervise()).isEqualTo(Outcome.LOST);
        assertThat(terminated).isEqualTo(lastRenewal + HELD);
        assertThat(List.of(killed, deadline)).containsOnly(lastRenewal + HELD + GRACE);
        assertThat(messages).containsExactly("the lock job is lost; stopping the command");
    }

    @Test
    void jobWhoseLockIsTakenAwayMayCleanUp() {
        takenAway = 5_000;
        cleanUp = 1_500;

        assertThat(supervise()).isEqualTo(Outcome.LOST);
        assertThat(terminated).isBetween(takenAway, takenAway + POLL);
        assertThat(killed).isBetween(terminated + cleanUp, terminated + GRACE - 1);
    }

    @Test
    void supervisionOutlastsProcessesThatCannotBeKilled() {
        takenAway = 5_000;
        dying = 30_000;

        assertThat(supervise()).isEqualTo(Outcome.LOST);
        assertThat(now).isGreaterThanOrEqualTo(killed + dying);
        assertThat(messages).hasSize(2).last().asString().contains("cannot be killed");
    }

    @Test
    void jobOfAKilledWrapperIsKilledAtOnce() {
        wrapperEnds = 5_000;

        assertThat(supervise()).isEqualTo(Outcome.ABANDONED);
        assertThat(killed).isBetween(wrapperEnds, wrapperEnds + POLL);
    }

    @Test
    void wrapperThatStaysPausedLosesTheLock() {
        wrapperPauses = 5_000;

        assertThat(supervise()).isEqualTo(Outcome.LOST);
        assertThat(terminated).isBetween(wrapperPauses + HELD - POLL, wrapperPauses + HELD);
    }

    @Test
    void shortPauseOfTheWrapperHasNoEffect() {
        wrapperPauses = 5_000;
        wrapperResumes = 12_000;
        lastEnds = 30_000;

        assertThat(supervise()).isEqualTo(Outcome.FINISHED);
        assertThat(terminated).isEqualTo(NEVER);
    }

    @Test
    void jobThatTheGuardHasKilledHasNotFinished() {
        guardKills = 5_000;
        lastEnds = 5_000;

        assertThat(supervise()).isEqualTo(Outcome.LOST);
    }

    private Outcome supervise() {
        return new Supervisor("job", this::remainingTime, Duration.ofSeconds(12), () -> now * 1_000_000, messages::add)
                .supervise(new Processes());
    }

    private final class Processes implements Job {
        @Override
        public boolean poll() {
            return now < lastEnds && now < terminated + cleanUp && now < killed + dying;
        }

        @Override
        public List<String> leftBehind() {
            return now < firstEnds ? List.of() : List.of("7 (gzip)");
        }

        @Override
        public Wrapper wrapper() {
            if (now >= wrapperEnds) {
                return Wrapper.ENDED;
            }
            return now >= wrapperPauses && now < wrapperResumes ? Wrapper.PAUSED : Wrapper.RUNS;
        }

        @Override
        public void killAfter(Duration limit) {
            deadline = now + limit.toMillis();
        }

        @Override
        public boolean wasKilled() {
            return now >= guardKills;
        }

        @Override
        public void terminate() {
            terminated = Math.min(terminated, now);
        }

        @Override
        public void kill() {
            killed = Math.min(killed, now);
        }

        @Override
        public void await(Duration time) {
            now += time.toMillis();
        }
    }

    private Duration remainingTime() {
        return Duration.ofMillis(now >= takenAway ? 0 : Math.max(0, Math.min(now, lastRenewal) + HELD - now));
    }
}
