// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.v1.BackupNeed;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CriticalChangesTest {
    private static final int EVENTS = 100;

    private RegistryState state = Registry.apply(
                    RegistryState.empty(),
                    Commands.genesis(
                            Limits.defaultSettings().toBuilder()
                                    .setMaxEvents(EVENTS)
                                    .build(),
                            5))
            .state();

    @Test
    void aNewClusterNeedsNoBackup() {
        accept("register web/a");

        BackupNeed need = CriticalChanges.need(state);

        assertThat(need.getRevision()).isZero();
        assertThat(need.getChanged()).isFalse();
    }

    @Test
    void eachChangeHasItsRevisionAndAnotherFingerprint() {
        for (String change : List.of(
                "level 6",
                "keyspace invoice rate=10 burst=100",
                "advance-keys invoice 5000",
                "update-keys invoice rate=20 burst=100",
                "update-keys invoice rate=20 burst=9000",
                "update-keys invoice max=9000000",
                "retire-keys invoice",
                "resume-keys invoice 5000",
                "keyspace plain",
                "term 1 node-1 cluster=later epoch=2",
                "resume-keys plain 10")) {
            long before = CriticalChanges.fingerprint(state);

            accept(change);

            BackupNeed need = CriticalChanges.need(state);
            assertThat(need.getRevision()).as(change).isEqualTo(state.revision());
            assertThat(need.getExact() && need.getChanged()).as(change).isTrue();
            assertThat(need.getFingerprint()).as(change).isNotEqualTo(before);
        }
        assertThat(CriticalChanges.need(state).getNewKeyspacesClosed()).isTrue();
    }

    @Test
    void anAdvanceWithoutARateIsAChangeToo() {
        accept("level 6", "keyspace plain", "advance-keys plain 5000");

        assertThat(CriticalChanges.need(state).getRevision()).isEqualTo(state.revision());
    }

    @Test
    void issuingNumbersIsNoChangeAlsoAfterARestore() {
        accept("level 6", "keyspace wide width=128", "term 1 node-1 cluster=later epoch=9000000000");
        BackupNeed before = CriticalChanges.need(state);

        accept("next wide 5", "register web/a");

        BackupNeed need = CriticalChanges.need(state);
        assertThat(withoutAccess(need)).isEqualTo(withoutAccess(before));
        assertThat(need.getAccess().getFingerprint())
                .isEqualTo(before.getAccess().getFingerprint());
    }

    /** Programs of release 0.7.0 explain the other fields with keyspaces. */
    @Test
    void aChangeOfAccessShowsOnlyInItsOwnNeed() {
        for (String change : List.of(
                "role payments read:*/*",
                "role payments register:default/pay*",
                "principal api payments",
                "principal api reader")) {
            BackupNeed before = CriticalChanges.need(state);

            accept(change);

            BackupNeed need = CriticalChanges.need(state);
            assertThat(need.getAccess().getRevision())
                    .as(change)
                    .isGreaterThan(before.getAccess().getRevision());
            assertThat(need.getAccess().getFingerprint())
                    .as(change)
                    .isNotEqualTo(before.getAccess().getFingerprint());
            assertThat(withoutAccess(need)).as(change).isEqualTo(withoutAccess(before));
            accept(change);
            assertThat(CriticalChanges.need(state)).as("repeated: " + change).isEqualTo(need);
        }
    }

    private static BackupNeed withoutAccess(BackupNeed need) {
        return need.toBuilder().clearAccess().build();
    }

    @Test
    void theFingerprintOutlastsTheEvents() {
        accept("level 6", "keyspace invoice rate=10 burst=1000");
        BackupNeed before = CriticalChanges.need(state);

        for (int i = 0; i < 2 * EVENTS; i++) {
            accept("next invoice 1");
        }

        BackupNeed need = CriticalChanges.need(state);
        assertThat(need.getExact()).isFalse();
        assertThat(need.getChanged()).isTrue();
        assertThat(need.getRevision()).isEqualTo(state.revision() - EVENTS + 1);
        assertThat(need.getFingerprint()).isEqualTo(before.getFingerprint());
    }

    private void accept(String... lines) {
        for (String line : lines) {
            Outcome outcome = Registry.apply(state, TranscriptLanguage.parse(state, line));
            assertThat(outcome.result().getError().getMessage()).as(line).isEmpty();
            state = outcome.state();
        }
    }
}
