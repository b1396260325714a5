// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Refused writes do not reduce the number of writes that a session can have in flight. */
@ClusterTest(embedded = true)
final class RefusedWritesTest {
    /** More writes than a session can have in flight. */
    private static final int REFUSED = 10_000;

    @Test
    @Tag("system")
    void refusedWritesDoNotBlockLaterWrites(TestCluster cluster) {
        MusterClient client = cluster.client();
        Change invalid = Change.register(ServiceInstance.of("web", "w0"));
        List<CompletableFuture<Reason>> refusals = new ArrayList<>();
        for (int i = 0; i < REFUSED; i++) {
            refusals.add(client.writeAsync(invalid).handle(RefusedWritesTest::reason));
        }
        assertThat(refusals).allSatisfy(refusal -> assertThat(refusal.join()).isEqualTo(Reason.INVALID));

        Change valid = Change.register(ServiceInstance.of("web", "w0").endpoint("http", "10.0.0.1", 80));
        assertThat(client.write(valid).incarnations()).hasSize(1);
    }

    private static Reason reason(WriteResult result, Throwable failure) {
        return failure instanceof MusterException refusal ? refusal.reason() : Reason.INTERNAL;
    }
}
