// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static dev.muster.tests.languages.Drivers.OVER_HTTP;
import static dev.muster.tests.languages.JavaDriver.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.MusterClient;
import dev.muster.testing.TestCluster;
import dev.muster.tests.upgrade.EarlierRelease;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The packages with a node of 0.3.0, which has no calls for locks, and tells neither instances in renewals nor ages in heartbeats. */
@Tag("nightly")
@Timeout(600)
final class EarlierNodesTest {
    @Test
    void everythingButLocksWorks() throws IOException, InterruptedException {
        try (TestCluster cluster = TestCluster.named("earlier-languages")
                .nodes(1)
                .release(EarlierRelease.named("0.3.0"))
                .start()) {
            MusterClient operator = cluster.client();
            operator.keyspaces().create(KeyspaceSpec.of("invoice"));
            Drivers clients = Drivers.start(cluster, OVER_HTTP, Map.of());
            clients.execute("view idle");
            clients.execute("register orders @");
            assertThat(clients.numbers("number invoice").values()).doesNotHaveDuplicates();
            clients.expect("lock @ 10 0", "UNSUPPORTED");

            OVER_HTTP.forEach(id -> operator.writeDirect(Change.deregister(InstanceKey.of("orders", id))));
            clients.eventually("lookup orders", "nodejs,python");
            OVER_HTTP.forEach(id -> operator.register(instance("orders", id)));
            clients.eventually("state", "FENCED");

            await("idle views are confirmed")
                    .until(() -> Collections.max(clients.numbers("age").values()) < 4_000);
            operator.register(instance("idle", "added"));
            clients.eventually("list", "added");
        }
    }
}
