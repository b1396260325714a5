// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import dev.muster.core.apply.Registry;
import dev.muster.core.snapshot.SnapshotCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutagesTest {
    private RegistryState state = Commands.cluster(Limits.defaultSettings());

    @Test
    void deadJobsOfOneNamespaceStayWithinTheShareAndEndNoOutageOfAnother() {
        state = state.toBuilder().quota(Quota.ofOperator(Quota.MIN_BYTES, 0)).build();
        lose("shop/orders/a");
        for (int i = 100; i < 300; i++) {
            lose("test/job-" + i + "/a");
        }

        assertThat(state.outages().heapBytes()).isLessThanOrEqualTo(Quota.MIN_BYTES / 32);
        assertThat(services()).contains("shop/orders", "test/job-299").doesNotContain("test/job-100");
    }

    @Test
    void outageSurvivesASnapshot() throws IOException {
        lose("web/a");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, new SnapshotCodec.Position("group", 1, 1), out);
        state = SnapshotCodec.read(new ByteArrayInputStream(out.toByteArray())).state();

        assertThat(services()).containsExactly("default/web");
    }

    @Test
    void daemonsAndServicesThatStillServeHaveNone() {
        done("register web/a");
        lose("web/b");
        lose("muster/keeper/h");

        assertThat(services()).isEmpty();
    }

    @Test
    void levelFiveKeepsNone() {
        state = state.toBuilder().featureLevel(5).build();
        lose("web/a");

        assertThat(services()).isEmpty();
    }

    private void lose(String name) {
        done("grant ttl=9000");
        long lease = state.revision();
        done("register " + name + " lease=" + lease);
        done("expire " + lease);
    }

    private void done(String line) {
        long before = state.revision();
        state = Registry.apply(state, TranscriptLanguage.parse(state, line)).state();
        assertThat(state.revision()).as(line).isGreaterThan(before);
    }

    private List<String> services() {
        return Streams.stream(state.outages().all())
                .map(outage -> outage.instance().service().toString())
                .toList();
    }
}
