// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.keyspace.Ceiling;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.KeyspaceSpec;
import dev.muster.core.keyspace.Uint128;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.v1.NumberRange;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Rates, shares and the history of keyspaces, where transcripts would need several backups or too many lines. */
final class KeyspaceRateTest {
    private RegistryState state = Commands.cluster(Limits.defaultSettings());
    private long now = Commands.START_MILLIS;

    @Test
    void backupsThatAreRestoredInAnyOrderRepeatNoNumber() {
        Random random = new Random(1);
        accept("keyspace invoice rate=37 burst=100");
        List<RegistryState> backups = new ArrayList<>();
        long highest = -1;
        for (int epoch = 2; epoch < 200; epoch++) {
            backups.add(state);
            now += 2 * Ceiling.CLOCK_MARGIN_MILLIS + random.nextInt(9_000);
            NumberRange all = accept("next invoice " + keyspace("invoice").available(now))
                    .getNextKeySet()
                    .getKeys();
            assertThat(all.getFirst().getLow()).isGreaterThan(highest);
            highest = all.getLast().getLow();
            backups.add(state);

            state = backups.get(random.nextInt(backups.size()));
            now -= Ceiling.CLOCK_MARGIN_MILLIS;
            accept("term 1 node-1 cluster=c" + epoch + " epoch=" + epoch);
            assertThat(apply("next invoice 1").getError().getReason()).isEqualTo(Reason.REASON_LIMIT);
        }
    }

    @Test
    void aRequestPassesExactlyAfterTheStatedTimeAlsoInAnIdleCluster() {
        accept("keyspace invoice rate=7 burst=1");
        int wait = apply("next invoice 100000").getError().getRetryAfterMillis();
        assertThat((long) wait).isGreaterThan(Limits.MAX_CLOCK_STEP_MILLIS);

        now += wait - 1;
        assertThat(apply("next invoice 100000").getError().getRetryAfterMillis())
                .isOne();
        now++;
        accept("next invoice 100000");
    }

    @Test
    void aChangedCeilingIsNeverBelowTheFormerOne() {
        accept("keyspace invoice rate=3 burst=100");
        Keyspace before = keyspace("invoice");
        now += 333;
        accept("update-keys invoice rate=4 burst=1");

        for (long time = now - 2_000; time < now + 2_000; time++) {
            assertThat(keyspace("invoice").available(time)).isGreaterThanOrEqualTo(before.available(time));
        }
    }

    @Test
    void anUpdateRefillsTheBurstAndRepairsACeilingFromTheFuture() {
        now += 1_000_000;
        accept("keyspace invoice rate=10 burst=100");
        accept("next invoice 100");
        now -= 1_000_000;

        accept("update-keys invoice rate=10 burst=100");

        assertThat(keyspace("invoice").available(now + 1_000)).isEqualTo(110);
    }

    @Test
    void theHighestRateDoesNotOverflow() {
        accept("keyspace invoice width=95 rate=" + Limits.MAX_KEY_RATE + " burst=" + Limits.MAX_KEY_BURST);
        now = Limits.MAX_CLOCK_MILLIS;
        accept("term 1 node-1 cluster=later epoch=2");

        assertThat(keyspace("invoice").counts().lost()).isGreaterThan(6_000_000_000_000_000_000L);
        RegistryInvariants.check(state);
    }

    @Test
    void sharesCoverTheRangeWithoutOverlap() {
        for (int width : new int[] {31, 63, 64, 95, 128}) {
            KeyspaceSpec whole = new KeyspaceSpec("a", width, Uint128.of(5), KeyspaceSpec.highest(width));
            BigInteger size =
                    new BigInteger(whole.max().minus(Uint128.of(4)).toString()).divide(BigInteger.valueOf(1_000));
            Uint128 next = whole.start();
            for (int part = 1; part <= 1_000; part++) {
                KeyspaceSpec share = whole.share(part, 1_000);
                assertThat(share.start()).isEqualTo(next);
                next = share.max().plus(1);
                assertThat(new BigInteger(next.minus(share.start()).toString()))
                        .isBetween(size, size.add(BigInteger.ONE));
            }
            assertThat(next).isEqualTo(whole.max().plus(1));
        }
    }

    @Test
    void sitesWithBothDefaultStartsDoNotOverlap() {
        accept("keyspace a start=1 max=1000 share=1 shares=4");
        accept("keyspace b start=0 max=1000 share=2 shares=4");

        assertThat(keyspace("b").spec().start())
                .isEqualTo(keyspace("a").spec().max().plus(1));
    }

    @Test
    void retiredKeyspacesLeaveRoomForOthers() {
        for (int day = 0; day < Limits.MAX_KEYSPACES; day++) {
            accept("keyspace day-" + day);
        }
        assertThat(apply("keyspace today").getError().getMessage()).contains("muster keys retire");

        accept("retire-keys day-0");
        accept("keyspace today");
        assertThat(apply("resume-keys day-0 0").getError().getReason()).isEqualTo(Reason.REASON_LIMIT);
    }

    @Test
    void ledgersGiveWayToInstances() {
        accept("quota " + Quota.MIN_BYTES + " source=OPERATOR");
        for (int day = 0; day < 6; day++) {
            accept("keyspace day-" + day);
            for (int i = 0; i < Limits.MAX_LEDGER_RANGES; i++) {
                accept("next day-" + day + " 1");
            }
        }
        assertThat(state.keyspaces().historyBytes(state.featureLevel())).isGreaterThan(Quota.MIN_BYTES / 2);

        for (int i = 0; state.usedBytes() < Quota.MIN_BYTES - 5_000; i++) {
            accept("register web/i" + i + " meta.k=" + "v".repeat(1_000));
        }

        assertThat(state.keyspaces().historyBytes(state.featureLevel())).isLessThan(Quota.MIN_BYTES / 32);
        assertThat(keyspace("day-0").counts().issued()).isEqualTo(Limits.MAX_LEDGER_RANGES);
        RegistryInvariants.check(state);
    }

    @Test
    void snapshotsKeepEverything() throws IOException {
        for (String line : List.of(
                "keyspace a rate=5 share=1 shares=2",
                "update-keys a max=9000000",
                "keyspace b",
                "next b 3",
                "retire-keys b",
                "term 1 node-1 cluster=later epoch=2")) {
            accept(line);
        }

        ByteArrayOutputStream file = new ByteArrayOutputStream();
        SnapshotCodec.write(state, new SnapshotCodec.Position("group", 1, 1), file);
        RegistryState copy =
                SnapshotCodec.read(new ByteArrayInputStream(file.toByteArray())).state();

        assertThat(copy.contentHash()).isEqualTo(state.contentHash());
        assertThat(copy.keyspaces().closesNewOnes()).isTrue();
        assertThat(copy.keyspaces().all())
                .extracting(Keyspace::spec)
                .containsExactly(keyspace("a").spec());
        assertThat(copy.keyspaces().retired())
                .extracting(Keyspace::spec)
                .containsExactly(keyspace("b").spec());
    }

    private Keyspace keyspace(String name) {
        return Objects.requireNonNull(state.keyspaces().get(name));
    }

    private Result accept(String line) {
        Result result = apply(line);
        assertThat(result.getError().getMessage()).as(line).isEmpty();
        return result;
    }

    private Result apply(String line) {
        var command = TranscriptLanguage.parse(state, line).toBuilder();
        command.getStampBuilder().setTimeMillis(now);
        Outcome outcome = Registry.apply(state, command.build());
        state = outcome.state();
        return outcome.result();
    }
}
