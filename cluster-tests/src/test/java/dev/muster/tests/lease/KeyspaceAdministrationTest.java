// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceRate;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.KeyspaceUpdate;
import dev.muster.client.Keyspaces;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.RegistryEvent;
import dev.muster.server.testing.MusterTestServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The life cycle of keyspaces through the Java client. */
final class KeyspaceAdministrationTest {
    private final MusterTestServer registry = MusterTestServer.start();
    private final MusterClient muster = MusterClient.connect(registry.endpoint());
    private final Keyspaces keyspaces = muster.keyspaces();

    @AfterEach
    void close() {
        muster.close();
        registry.close();
    }

    @Test
    void aKeyspaceIsCreatedAdvancedUpdatedAndRetired() {
        KeyspaceDetails created = keyspaces.create(KeyspaceSpec.of("invoice")
                .max(Key.of(4_000_000))
                .rate(10)
                .burst(500)
                .share(2, 4));
        KeyspaceRate rate = created.rate().orElseThrow();
        assertThat(created.share()).isTrue();
        assertThat(created.warning()).isEmpty();
        assertThat(rate.ceiling()).isEqualTo(Key.of(1_000_501));
        assertThat(rate.safePoint()).contains(Key.of(1_000_551));
        assertThat(rate.lastsUntil()).isPresent();

        assertThat(keyspaces.advance("invoice", Key.of(1_250_001)).usedShare()).isEqualTo(0.25);
        KeyspaceDetails updated = keyspaces.update(
                "invoice", KeyspaceUpdate.none().max(Key.of(1_500_000)).rate(20).burst(9_000));
        assertThat(updated.usedShare()).isEqualTo(0.5);
        assertThat(updated.rate().orElseThrow().ceiling()).isEqualTo(Key.of(1_259_001));
        assertThatThrownBy(
                        () -> keyspaces.update("invoice", KeyspaceUpdate.none().rate(19)))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("20 to 1000000000");

        keyspaces.retire("invoice");
        keyspaces.allowNew();
        assertThat(keyspaces.overview().keyspaces()).isEmpty();
        assertThat(keyspaces.details("invoice").warning().orElseThrow()).contains("is retired");
        assertThat(muster.events()
                        .list(EventQuery.all())
                        .filter(event -> event.kind().equals("KEYSPACE_CHANGED")))
                .hasSize(4)
                .extracting(RegistryEvent::type)
                .containsOnly(EventType.UNKNOWN);
    }

    @Test
    void theUsedShareCountsFromTheStart() {
        keyspaces.create(KeyspaceSpec.of("ticket").start(Key.of(9_900)).max(Key.of(9_999)));

        assertThat(keyspaces.advance("ticket", Key.of(9_989)).warning()).isEmpty();
        assertThat(keyspaces.advance("ticket", Key.of(9_990)).warning().orElseThrow())
                .contains("has used 90 %");
        muster.keyspace("ticket").nextSet(10);
        assertThat(keyspaces.details("ticket").warning().orElseThrow()).contains("is exhausted");
    }

    @Test
    void aCeilingNearTheMaximumIsAWarningAlthoughNothingIsUsed() {
        KeyspaceDetails near = keyspaces.create(
                KeyspaceSpec.of("near").max(Key.of(1_000)).rate(1).burst(920));
        KeyspaceDetails past =
                keyspaces.create(KeyspaceSpec.of("past").max(Key.of(1_000)).rate(1_000));

        assertThat(near.warning().orElseThrow()).contains("would have used 92 %");
        assertThat(past.warning().orElseThrow()).contains("would be closed by a restore");
    }
}
