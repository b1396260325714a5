// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.internal.v1.Command;
import dev.muster.reserved.AutomaticKey;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** What happens when results are forgotten. The transcript {@code automatic-keys.txt} has the other rules. */
final class AutomaticKeyTest {
    private static final int MANY = 20_000;
    private static final String NEXT = "next invoice 1";

    private RegistryState state = Commands.cluster(Limits.defaultSettings());
    private int keys;

    @Test
    void attemptAfterManyAutomaticKeysIsRefusedAndOtherKeysStay() throws IOException {
        apply("keyspace invoice", "");
        Result ofApplication = apply(NEXT, "order 4711");
        String key = newKey();
        Result first = apply(NEXT, key);
        writeWithNewKeys(Limits.MAX_AUTOMATIC_RESULTS - 1);
        restartFromSnapshot();
        assertThat(apply(NEXT, key)).isEqualTo(first);

        writeWithNewKeys(1);
        assertThat(apply(NEXT, key).getError().getReason()).isEqualTo(Reason.REASON_NOT_RETAINED);
        writeWithNewKeys(MANY - Limits.MAX_AUTOMATIC_RESULTS);
        restartFromSnapshot();
        long revision = state.revision();

        assertThat(apply(NEXT, key).getError().getReason()).isEqualTo(Reason.REASON_NOT_RETAINED);
        assertThat(apply(NEXT, "order 4711")).isEqualTo(ofApplication);
        assertThat(state.revision()).isEqualTo(revision);
    }

    @Test
    void otherWritesDisplaceNoAutomaticKey() {
        apply("keyspace invoice", "");
        String key = newKey();
        Result first = apply(NEXT, key);
        for (int i = 0; i < MANY; i++) {
            apply(NEXT, "key-" + i);
        }

        assertThat(apply(NEXT, key)).isEqualTo(first);
    }

    @Test
    void rejectedWritesUseUpNeitherTheQuotaNorThePositions() {
        apply("quota " + Quota.MIN_BYTES + " source=OPERATOR", "");
        long used = state.usedBytes();
        for (int i = 0; i < 1_000; i++) {
            assertThat(apply("deregister web/a", newKey()).getError().getReason())
                    .isEqualTo(Reason.REASON_NOT_FOUND);
        }

        assertThat(state.usedBytes()).isEqualTo(used);
        assertThat(state.automaticResults().heapBytes()).isBetween(30_000L, Quota.MIN_BYTES / 32);
    }

    private void writeWithNewKeys(int count) {
        for (int i = 0; i < count; i++) {
            assertThat(apply(NEXT, newKey()).hasNextKeySet()).isTrue();
        }
    }

    private String newKey() {
        return new AutomaticKey(state.epochId(), state.revision(), Integer.toString(++keys)).text();
    }

    private void restartFromSnapshot() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        SnapshotCodec.write(state, new SnapshotCodec.Position("group", 1, 1), file);
        state = SnapshotCodec.read(new ByteArrayInputStream(file.toByteArray())).state();
    }

    private Result apply(String line, String key) {
        Command command = TranscriptLanguage.parse(state, line);
        Outcome outcome =
                Registry.apply(state, command.toBuilder().setRequestKey(key).build());
        state = outcome.state();
        return outcome.result();
    }
}
