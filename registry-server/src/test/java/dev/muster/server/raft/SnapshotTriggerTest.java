// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.raft.snapshot.SnapshotTrigger;
import dev.muster.server.raft.snapshot.SnapshotTrigger.Turn;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SnapshotTriggerTest {
    private static final long MIB = 1 << 20;
    private static final RaftOptions OPTIONS = RaftGroupFixture.options();

    private long now;
    private long newestIndex;
    private long newestBytes;
    private final SnapshotTrigger trigger = trigger(new Turn(0, 1));

    private SnapshotTrigger trigger(Turn turn) {
        return new SnapshotTrigger(OPTIONS, () -> turn, () -> now, () -> newestIndex, () -> newestBytes);
    }

    @Test
    void dueAfterSoManyEntries() {
        assertThat(trigger.isDue(19_999, 0)).isFalse();
        assertThat(trigger.isDue(20_000, 0)).isTrue();
        trigger.onSnapshotStarted(20_000, 0);
        assertThat(trigger.isDue(39_999, 0)).isFalse();
        assertThat(trigger.isDue(40_000, 0)).isTrue();
    }

    @Test
    void entriesBeforeARestartCount() {
        newestIndex = 100;
        assertThat(trigger.isDue(20_099, 0)).isFalse();
        assertThat(trigger.isDue(20_100, 0)).isTrue();
    }

    @Test
    void snapshotThatCameFromTheLeaderNeedsNoOtherOne() {
        newestIndex = 1_000_000;
        assertThat(trigger.isDue(1_000_001, 0)).isFalse();
    }

    @Test
    void dueWhenTheLogIsLongerThanTheSnapshotByFar() {
        assertThat(trigger.isDue(1, 4 * MIB - 1)).isFalse();
        assertThat(trigger.isDue(1, 4 * MIB)).isTrue();
        trigger.onSnapshotStarted(1, 4 * MIB);
        newestBytes = 10 * MIB;
        assertThat(trigger.isDue(2, 44 * MIB - 1)).isFalse();
        assertThat(trigger.isDue(2, 44 * MIB)).isTrue();
        trigger.onSnapshotStarted(2, 44 * MIB);
        newestBytes = 20 * MIB;
        assertThat(trigger.isDue(3, 108 * MIB - 1)).isFalse();
        assertThat(trigger.isDue(3, 108 * MIB)).isTrue();
    }

    @Test
    void dueWhenTheLogIsAsLongAsALargeSnapshot() {
        newestBytes = 640 * MIB;
        assertThat(trigger.isDue(1, 640 * MIB - 1)).isFalse();
        assertThat(trigger.isDue(1, 640 * MIB)).isTrue();
        assertThat(trigger.isDue(199_999, 0)).isFalse();
        assertThat(trigger.isDue(200_000, 0)).isTrue();
    }

    @Test
    void nodesTakeTurns() {
        SnapshotTrigger first = trigger(new Turn(0, 4));
        assertThat(first.isDue(1, MIB - 1)).isFalse();
        assertThat(first.isDue(1, MIB)).isTrue();
        first.onSnapshotStarted(1, MIB);
        assertThat(first.isDue(2, 5 * MIB - 1)).isFalse();
        assertThat(first.isDue(2, 5 * MIB)).isTrue();
    }

    @Test
    void dueAfterAWhileIfAnythingChanged() {
        newestIndex = 7;
        now = OPTIONS.snapshotInterval().toNanos() - 1;
        assertThat(trigger.isDue(8, 0)).isFalse();
        now++;
        assertThat(trigger.isDue(7, 0)).isFalse();
        assertThat(trigger.isDue(8, 0)).isTrue();
        trigger.onSnapshotStarted(8, 0);
        assertThat(trigger.isDue(9, 0)).isFalse();
    }

    @Test
    void shortLogIsDueWhenTheWritesPause() {
        for (int second = 0; second < 10; second++) {
            now = TimeUnit.SECONDS.toNanos(second);
            assertThat(trigger.isDue(second, second * MIB / 10)).isFalse();
        }
        assertThat(trigger.isDue(10, MIB)).isFalse();

        now += TimeUnit.SECONDS.toNanos(4);
        assertThat(trigger.isDue(11, MIB + 100)).isTrue();

        trigger.onSnapshotStarted(11, MIB + 100);
        assertThat(trigger.isDue(12, MIB + 200)).isFalse();
    }

    /** A snapshot of 20 MiB takes 10 s. */
    @ParameterizedTest
    @CsvSource({"0, 2", "1, 12", "2, 22"})
    void calmNodeWaitsForTheSnapshotsOfTheNodesBeforeIt(int position, int dueSecond) {
        SnapshotTrigger node = trigger(new Turn(position, 3));
        node.onSnapshotStarted(1, MIB);
        newestBytes = 10 * MIB;

        int second = 0;
        while (!node.isDue(2, 11 * MIB)) {
            now = TimeUnit.SECONDS.toNanos(++second);
        }

        assertThat(second).isEqualTo(dueSecond);
    }

    @Test
    void fewWritesDoNotKeepANodeFromItsTurn() {
        SnapshotTrigger last = trigger(new Turn(2, 3));
        last.onSnapshotStarted(1, MIB);
        newestBytes = 10 * MIB;

        for (int second = 0; second < 20; second++) {
            now = TimeUnit.SECONDS.toNanos(second);
            assertThat(last.isDue(2 + second, 11 * MIB + second * 10_000L)).isFalse();
        }
        now = TimeUnit.SECONDS.toNanos(23);

        assertThat(last.isDue(23, 11 * MIB + 200_000)).isTrue();
    }

    @Test
    void turnFollowsTheCurrentMembers() {
        assertThat(Turn.of("delta", List.of("alpha", "delta", "echo"))).isEqualTo(new Turn(1, 3));
        assertThat(Turn.of("joining", List.of("alpha", "delta", "echo"))).isEqualTo(new Turn(3, 4));
        assertThat(Turn.of("joining", List.of())).isEqualTo(new Turn(0, 1));
    }

    @Test
    void snapshotBecomesUrgentWhenItsStateIsOutdated() {
        newestBytes = 100 * MIB;
        trigger.onSnapshotStarted(1, MIB);

        assertThat(trigger.isUrgent(2, 5 * MIB - 1)).isFalse();
        assertThat(trigger.isUrgent(2, 5 * MIB)).isTrue();
    }

    @Test
    void snapshotBecomesUrgentWhenTheNextOneIsDue() {
        trigger.onSnapshotStarted(1, MIB);

        assertThat(trigger.isUrgent(20_000, MIB)).isFalse();
        assertThat(trigger.isUrgent(20_001, MIB)).isTrue();
    }

    @Test
    void snapshotBecomesUrgentWhenTheLeaderHasSentANewerOne() {
        newestIndex = 5;
        trigger.onSnapshotStarted(10, MIB);
        assertThat(trigger.isUrgent(10, MIB)).isFalse();

        newestIndex = 1_000_000;

        assertThat(trigger.isUrgent(1_000_000, MIB)).isTrue();
    }

    @Test
    void logThatIsShortBesideTheStateDoesNotDelayAStart() {
        assertThat(trigger.shortensStart(1, MIB / 4 - 1)).isFalse();
        assertThat(trigger.shortensStart(1, MIB / 4)).isTrue();

        newestBytes = 40 * MIB;
        assertThat(trigger.shortensStart(1, 10 * MIB - 1)).isFalse();
        assertThat(trigger.shortensStart(1, 10 * MIB)).isTrue();
    }
}
