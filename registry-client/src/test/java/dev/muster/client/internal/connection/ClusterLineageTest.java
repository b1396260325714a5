// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.internal.connection.ClusterLineage.Origin;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Restore;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterLineageTest {
    @Test
    void ancestorsComeFromOldTextsAndFromFields() {
        Event old = Event.newBuilder()
                .setType(EventType.EVENT_TYPE_RESTORED)
                .setCause("epoch 2 begins with revision 5 of epoch 1 of cluster a; sessions that ended with that: 1")
                .build();
        Event own = old.toBuilder()
                .setCause("other words")
                .setTimeMillis(9)
                .setRestore(Restore.newBuilder().setEpochOrdinal(700).setBackupClusterId("b"))
                .build();

        assertThat(Origin.of(List.of(old, own), 700)).contains(new Origin(List.of("b", "a"), 9));
        assertThat(Origin.of(List.of(old, own), 2)).isEmpty();
    }
}
