// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.internal.v1.Command;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Several teams in a cluster with a quota of 2 MiB. The namespace prod has more than half of it. */
@Tag("integration")
final class NamespaceSharesTest {
    private static final long QUOTA = 2 * Quota.MIN_BYTES;
    private static final long OWN = NamespaceShares.MIN_QUOTA_BYTES;
    private static final String DATA = " meta.k=" + "x".repeat(3000);
    private static final int PODS = 400;

    private RegistryState state = RegistryState.empty();
    private int leaked;

    @BeforeEach
    void start() {
        startAt(Limits.FEATURE_LEVEL);
    }

    @Test
    void theLargestNamespaceDeploysWhileASmallerOneKeepsLeaking() {
        leak("test");
        assertThat(size("prod")).isGreaterThan(size("test"));

        for (int i = 0; i < PODS; i++) {
            accept("deregister prod/pay/old-" + i);
            leak("test");
            accept("register prod/pay/new-" + i + DATA);
        }

        accept("register prod/pay/surge" + DATA);
        accept("register newcomer/web/a" + DATA);
        othersCanCoordinate();
        assertThat(leak("test")).isZero();
        RegistryInvariants.check(state);
    }

    @Test
    void aLeakOfLeasesSessionsOrLocksStopsOnlyItsPrincipal() {
        RegistryState before = state;
        for (String line : List.of("grant ttl=9000", "open client", "acquire lock# ann")) {
            state = before;
            int held = untilRefused(i -> line.replace("#", "-" + i) + " as=test", Quota.NAME);
            assertThat(apply(line.replace("#", "-refused") + " as=test").getMessage())
                    .contains(
                            "the principal test has " + held, line.contains("lock") ? "locks ls" : "leases ls --empty");

            accept("register prod/pay/surge" + DATA);
            othersCanCoordinate();
            RegistryInvariants.check(state);
        }
    }

    @Test
    void anonymousLeakOfLeasesLeavesRoomForAllElse() {
        untilRefused(i -> "grant ttl=9000", Quota.NAME);

        List.of(
                        "open client",
                        "register prod/pay/surge" + DATA,
                        "acquire nightly ann",
                        "keyspace invoice",
                        "next invoice 5")
                .forEach(this::accept);
    }

    @Test
    void aSecondLeakGetsOnlyAModestShare() {
        leak("test");
        leak("second");

        assertThat(size("second")).isBetween(QUOTA / 128, QUOTA / 64);
        assertThat(apply("register test/leak/more" + DATA).getMessage())
                .matches("the memory quota of 2 MiB has no room .* namespace test would have grown by 1\\d\\d KiB .*");
        accept("register prod/pay/surge" + DATA);
    }

    @Test
    void aLeakIntoManyNamespacesLeavesRoomForReplacements() {
        IntFunction<String> job = i -> "register job-" + leaked++ + "/web/a";
        untilRefused(job, Quota.NAME);
        assertThat(apply("register newcomer/web/a" + DATA).getMessage()).contains("'muster quota get --by namespace'");
        IntStream.range(0, 5).forEach(i -> accept("deregister prod/pay/old-" + (100 + i)));
        untilRefused(job, Quota.NAME);

        IntStream.range(0, 5).forEach(i -> accept("register prod/pay/n" + i + DATA));
        othersCanCoordinate();
    }

    @Test
    void aBatchIsJudgedByEachNamespaceThatItEnlarges() {
        leak("test");
        accept("register prod/pay/surge" + DATA);

        assertThat(apply("batch register prod/pay/a ; register test/leak/a").getQuota())
                .isEqualTo(Quota.NAME);
        accept("batch register prod/pay/a" + DATA + " ; register prod/pay/b" + DATA + " ; deregister test/leak/i0");
    }

    @Test
    void growthIsForgottenWhenThereIsRoomAgain() {
        leak("test");
        IntStream.range(0, 100).forEach(i -> accept("deregister prod/pay/old-" + i));
        leak("second");

        accept("register test/web/a" + DATA);
    }

    @Test
    void oneNamespaceHoldsAsMuchAsAtLevelFive() {
        int fitting = leak("prod");
        startAt(5);

        assertThat(leak("prod")).isEqualTo(fitting);
    }

    @Test
    void levelFiveHasOnePool() {
        startAt(5);
        leak("test");

        assertThat(apply("register newcomer/web/a" + DATA).getQuota()).isEqualTo(Quota.NAME);
        assertThat(apply("register test/web/a" + DATA).getMessage())
                .contains("executed; remove what is not needed ('muster quota get' names the largest services), or ");
        assertThat(state.shares().isEmpty()).isTrue();
        long used = state.usedBytes();
        apply(keyed("update prod/pay/old-0 weight=100", 0));
        assertThat(state.usedBytes())
                .isEqualTo(used + state.results().heapBytes())
                .isGreaterThan(used);
    }

    @Test
    void aFullRegistryKeepsAllStoredResultsAndItsReserve() {
        leak("test");
        accept("keyspace orders");
        Result first = apply(keyed("next orders 1", 0));
        for (int i = 1; i < Limits.MAX_KEYED_RESULTS; i++) {
            assertThat(apply(keyed("next orders 1", i)).getError().getMessage()).isEmpty();
        }

        assertThat(apply(keyed("next orders 1", 0))).isEqualTo(first);
        assertThat(state.storedResultBytes()).isBetween(6L << 20, 7L << 20);
        assertThat(state.estimatedBytes()).isGreaterThan(state.usedBytes() + state.storedResultBytes());
        othersCanCoordinate();
    }

    @Test
    void anOwnQuotaLimitsOnlyItsNamespace() {
        accept("namespace-quota test " + OWN);
        untilRefused(i -> "register test/leak/i" + i, NamespaceShares.QUOTA_NAME);

        assertThat(size("test")).isBetween(OWN - 500, OWN);
        assertThat(apply("update test/leak/i0" + DATA).getMessage())
                .contains("namespace test", "quota of 64 KiB", "set-namespace");
        assertThat(apply("batch deregister prod/pay/old-0 ; register test/web/a")
                        .getQuota())
                .isEqualTo(NamespaceShares.QUOTA_NAME);
        accept("register prod/pay/surge" + DATA);
        accept("namespace-quota test 0");
        accept("register test/web/a");
        assertThat(state.shares().isEmpty()).isTrue();
    }

    @Test
    void aNamespaceAboveItsQuotaStaysRight() {
        accept("namespace-quota prod " + OWN);

        accept("deregister prod/pay/old-0");
        assertThat(apply("register prod/pay/new").getQuota()).isEqualTo(NamespaceShares.QUOTA_NAME);
        accept("register prod/pay/old-0 version=2.0.1" + DATA);
        untilRefused(i -> "register prod/pay/returned-" + i + " supersedes=2", NamespaceShares.QUOTA_NAME);
        IntStream.range(0, 50)
                .forEach(i -> accept(
                        "update prod/pay/old-" + i + " status=DOWN" + DATA + " meta.muster.result=" + "r".repeat(500)));
    }

    @Test
    void aQuotaBoundsLeakedLocks() {
        accept("namespace-quota locks " + OWN);

        untilRefused(i -> "acquire lock" + i + " ann", NamespaceShares.QUOTA_NAME);

        assertThat(size("locks")).isBetween(OWN, OWN + OWN / 16);
    }

    @Test
    void theNumberOfQuotasIsBounded() {
        IntStream.range(0, Limits.MAX_NAMESPACE_QUOTAS).forEach(i -> accept("namespace-quota n" + i + " " + OWN));

        assertThat(apply("namespace-quota more " + OWN).getReason()).isEqualTo(Reason.REASON_LIMIT);
        accept("namespace-quota n0 " + 2 * OWN);
    }

    @Test
    void aSnapshotKeepsQuotasAndGrowth() throws IOException {
        accept("namespace-quota test " + QUOTA);
        leak("test");
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        SnapshotCodec.write(state, new SnapshotCodec.Position("group", 1, 1), snapshot);

        state = SnapshotCodec.read(new ByteArrayInputStream(snapshot.toByteArray()))
                .state();

        assertThat(state.shares().quotaOf("test").bytes()).isEqualTo(QUOTA);
        assertThat(leak("test")).isZero();
        accept("register prod/pay/surge" + DATA);
        RegistryInvariants.check(state);
    }

    private void startAt(int level) {
        state = RegistryState.empty();
        leaked = 0;
        accept("term 1 node-1 level=" + level + " quota=" + QUOTA);
        IntStream.range(0, PODS).forEach(i -> accept("register prod/pay/old-" + i + DATA));
    }

    private void othersCanCoordinate() {
        List.of("open client", "grant ttl=9000", "acquire nightly ann", "keyspace invoice", "next invoice 5")
                .forEach(this::accept);
    }

    private long size(String namespace) {
        return state.catalog().namespaces().of(namespace);
    }

    private int leak(String namespace) {
        return untilRefused(i -> "register " + namespace + "/leak/i" + leaked++ + DATA, Quota.NAME);
    }

    /** Returns how many commands were accepted before this quota refused one. */
    private int untilRefused(IntFunction<String> line, String quota) {
        for (int i = 0; i < 10_000; i++) {
            Error error = apply(line.apply(i));
            if (!error.getMessage().isEmpty()) {
                assertThat(error.getQuota()).as(error.getMessage()).isEqualTo(quota);
                return i;
            }
        }
        throw new AssertionError("nothing was refused");
    }

    private Command keyed(String line, int key) {
        return TranscriptLanguage.parse(state, line).toBuilder()
                .setRequestKey(new UUID(0, key).toString())
                .build();
    }

    private void accept(String line) {
        assertThat(apply(line).getMessage()).isEmpty();
    }

    private Error apply(String line) {
        return apply(TranscriptLanguage.parse(state, line)).getError();
    }

    private Result apply(Command command) {
        Outcome outcome = Registry.apply(state, command);
        state = outcome.state();
        return outcome.result();
    }
}
