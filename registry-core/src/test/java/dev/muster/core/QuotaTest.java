// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster with the smallest quota, which registrations have filled. */
final class QuotaTest {
    private static final long QUOTA = Quota.MIN_BYTES;
    private static final String LARGE = "x".repeat(3000);

    private RegistryState state = RegistryState.empty();
    private int instances;

    @BeforeEach
    void fill() {
        accept("term 1 node-1 quota=" + QUOTA);
        accept("register web/gone");
        accept("deregister web/gone");
        instances = untilRefused(i -> "register large/i" + i + " meta.k=" + LARGE);
        untilRefused(i -> "register small/i" + i);
    }

    @Test
    void growthIsRefusedWithTheNameOfTheQuotaAndChangesNothing() {
        RegistryState before = state;
        Error refusal = apply("register web/new");

        assertThat(refusal.getReason()).isEqualTo(Reason.REASON_LIMIT);
        assertThat(refusal.getQuota()).isEqualTo("memory");
        assertThat(refusal.getMessage()).contains("1 MiB", "muster quota get", "MUSTER_HEAP");
        assertThat(state.revision()).isEqualTo(before.revision());
        assertThat(state.usedBytes()).isEqualTo(before.usedBytes()).isBetween(QUOTA - 1000, QUOTA);
        refuse("update large/i0 meta.k=" + LARGE + " meta.more=" + "y".repeat(900));
        refuse("batch update large/i0 status=DOWN ; register web/new");
    }

    @Test
    void afterRemovalsRegistrationsAreAcceptedAgain() {
        IntStream.range(0, instances).forEach(i -> accept("deregister large/i" + i));

        assertThat(untilRefused(i -> "register other/i" + i + " meta.k=" + LARGE))
                .isGreaterThanOrEqualTo(instances - 1);
    }

    @Test
    void reserveAdmitsWhatKeepsTheRegistryRight() {
        accept("open client");
        accept("grant ttl=9000");
        accept("register web/gone meta.k=" + LARGE);
        accept("register web/forgotten supersedes=2 meta.k=" + LARGE);
        accept("register large/i0 version=2.0.1 meta.k=" + LARGE);
        accept("update large/i1 status=DOWN meta.k=" + LARGE + " meta.muster.result=" + "r".repeat(500));
        accept("register muster/backup/a meta.k=" + LARGE);
        accept("acquire jobs ann");
        accept("keyspace invoice");

        assertThat(state.usedBytes()).isGreaterThan(QUOTA);
        refuse("register web/new");
    }

    @Test
    void leakedLocksLeaveRoomForSessionsAndSessionsLeaveRoomForRecovery() {
        untilRefused(i -> "acquire lock" + i + " ann");
        assertThat(untilRefused(i -> "open client")).isGreaterThan(20);
        assertThat(state.usedBytes()).isLessThanOrEqualTo(QUOTA + QUOTA / 8);

        accept("update large/i0 status=DRAINING weight=60000");
        accept("release lock0 contender=contender-named-ann");
        accept("deregister large/i1");
        accept("quota " + 2 * QUOTA + " source=OPERATOR");
        accept("register web/new");
    }

    @Test
    void resultsThatASessionNeverAcknowledgesAreBounded() {
        accept("open client");
        String write = "deregister web/none session=" + state.revision() + " seq=";
        int sequence = 1;
        while (apply(write + sequence).getReason() == Reason.REASON_NOT_FOUND) {
            sequence++;
        }

        assertThat(apply(write + sequence).getReason()).isEqualTo(Reason.REASON_UNAVAILABLE);
        assertThat(state.usedBytes()).isLessThan(QUOTA + QUOTA / 8 + 1000);
        assertThat(apply(write + sequence + " ack=" + sequence).getReason()).isEqualTo(Reason.REASON_NOT_FOUND);
    }

    @Test
    void historyOfEndlessChangesStaysWithinItsShare() {
        accept("deregister large/i0");
        accept("deregister large/i1");
        for (int i = 0; i < 2000; i++) {
            accept("register s" + i + "/a meta.k=" + LARGE);
            accept("deregister s" + i + "/a");
        }

        assertThat(state.catalog().tombstoneCount()).isBetween(50, 100);
        assertThat(state.events().size()).isBetween(10, 100);
        assertThat(ObjectSizes.of(state)).isLessThan(QUOTA * 5 / 4);
        RegistryInvariants.check(state);
    }

    @Test
    void lowerQuotaRemovesNothingAndKeepsAReserveAboveTheUse() {
        accept("quota " + 4 * QUOTA + " source=OPERATOR");
        int added = untilRefused(i -> "register more/i" + i + " meta.k=" + LARGE);
        accept("quota " + QUOTA + " source=OPERATOR");

        assertThat(state.catalog().instanceCount()).isGreaterThanOrEqualTo(instances + added);
        refuse("register web/new");
        accept("open client");
    }

    @Test
    void defaultNeverFallsBelowTheUseAndNeverRisesWithIt() {
        accept("quota " + 4 * QUOTA);
        IntStream.range(0, 100).forEach(i -> accept("register more/i" + i + " meta.k=" + LARGE));
        accept("quota " + QUOTA);
        long lowered = state.usedBytes();
        assertThat(state.quota().bytes()).isEqualTo(lowered).isGreaterThan(QUOTA);

        accept("open client");
        accept("quota " + QUOTA);
        assertThat(state.quota().bytes()).isEqualTo(lowered);
    }

    /** Returns how many commands were accepted before the quota refused one. */
    private int untilRefused(IntFunction<String> line) {
        for (int i = 0; i < 10_000; i++) {
            Error error = apply(line.apply(i));
            if (!error.getMessage().isEmpty()) {
                assertThat(error.getQuota()).as(error.getMessage()).isEqualTo(Quota.NAME);
                return i;
            }
        }
        throw new AssertionError("nothing was refused");
    }

    private void accept(String line) {
        assertThat(apply(line).getMessage()).isEmpty();
    }

    private void refuse(String line) {
        assertThat(apply(line).getQuota()).isEqualTo(Quota.NAME);
    }

    private Error apply(String line) {
        Outcome outcome = Registry.apply(state, TranscriptLanguage.parse(state, line));
        state = outcome.state();
        return outcome.result().getError();
    }
}
