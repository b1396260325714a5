// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.internal.v1.Command;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RestorationTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final String LOCK = "register locks/billing/holder absent=true";

    private RegistryState state = Commands.cluster(Limits.defaultSettings());
    private int restores;

    /** Restores follow each other within seconds, around midnight and after days, each of any earlier state. */
    @Test
    void fencingTokensRiseAcrossAnySequenceOfRestores() {
        for (long seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            List<RegistryState> backups = new ArrayList<>(List.of(Commands.cluster(Limits.defaultSettings())));
            long now = Commands.START_MILLIS;
            long highest = 0;
            for (int i = 0; i < 20; i++) {
                now = switch (random.nextInt(4)) {
                    case 0 -> (now / DAY_MILLIS + 2) * DAY_MILLIS - random.nextInt(4_000);
                    case 1 -> now + random.nextLong(3 * DAY_MILLIS);
                    default -> now + random.nextInt(100);
                };
                state = backups.get(random.nextInt(backups.size()));
                restore(now + (random.nextBoolean() ? 1_000 : -1_000));
                long lease = apply("grant ttl=10000").getGrantLease().getLease();
                apply("register web/" + i + " lease=" + lease);
                RegistryInvariants.check(state);
                backups.add(state);
                if (random.nextInt(3) > 0) {
                    now += Limits.MIN_LOCK_PAUSE_MILLIS;
                    apply("expire " + LockInstanceNames.PAUSE_LEASE);
                    long incarnation = apply(LOCK).getRegister().getIncarnation();
                    long token = (state.epochOrdinal() << 48) + incarnation;
                    assertThat(incarnation).isBetween(1L, 999_999_999_999L);
                    assertThat(token).as("seed %d, restore %d", seed, i).isGreaterThan(highest);
                    highest = token;
                    backups.add(state);
                }
            }
        }
    }

    @Test
    void locksOfTheBackupAndTheirLeasesDoNotComeBack() {
        long lease = apply("grant ttl=3600000").getGrantLease().getLease();
        apply(LOCK + " lease=" + lease);

        restore(Commands.START_MILLIS);

        assertThat(state.catalog().services()).extracting(ServiceEntry::name).isEmpty();
        assertThat(state.leases().get(lease)).isNull();
    }

    @Test
    void noLockIsGrantedUntilThePauseHasExpired() {
        restore(Commands.START_MILLIS);
        apply("term 2 node-2 at=+1m");

        assertThat(apply(LOCK).getError().getReason()).isEqualTo(Reason.REASON_CONFLICT);
        apply("expire " + LockInstanceNames.PAUSE_LEASE);
        assertThat(apply(LOCK).hasRegister()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1970-01-02T00:00:00Z", "2049-08-23T00:00:00Z", "9999-12-31T00:00:00Z"})
    void clockOutOfRangeGivesTheNextPositionAndIsReported(String time) {
        Outcome restored = restore(Instant.parse(time).toEpochMilli());

        assertThat(EpochPosition.of(state)).isEqualTo(new EpochPosition(2, 2));
        assertThat(restored.events().get(0).toEvent().getCause())
                .contains("fencing tokens may repeat, because the leader's clock shows "
                        + Instant.parse(time).toEpochMilli());
    }

    @Test
    void ordinalNeverPassesItsBound() {
        restore(Instant.parse("2049-08-22T23:59:59.999Z").toEpochMilli());
        assertThat(EpochPosition.of(state)).isEqualTo(new EpochPosition(8_999, 96_399_999_000L));

        restore(Commands.START_MILLIS);
        assertThat(EpochPosition.of(state)).isEqualTo(new EpochPosition(8_999, 96_399_999_001L));
    }

    private Outcome restore(long timeMillis) {
        restores++;
        Command.Builder command =
                TranscriptLanguage.parse(state, "term 1 node-1 cluster=c" + restores + " epoch=" + restores)
                        .toBuilder();
        command.getStampBuilder().setTimeMillis(timeMillis);
        Outcome outcome = Registry.apply(state, command.build());
        state = outcome.state();
        return outcome;
    }

    private Result apply(String line) {
        Outcome outcome = Registry.apply(state, TranscriptLanguage.parse(state, line));
        state = outcome.state();
        return outcome.result();
    }
}
