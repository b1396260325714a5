// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The setting gives it a cluster of its own, whose warning disturbs no other test. */
@ClusterTest(embedded = true, nodes = 1, settings = "http.hosts=quota.example.com")
@Tag("nightly")
final class ConsoleQuotaTest {

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @Test
    void onlyANearlyFullQuotaIsHighlighted(TestCluster cluster) throws Exception {
        MusterClient client = cluster.client();
        for (int i = 0; i < 20; i++) {
            client.writeDirect(Change.register(ServiceInstance.of("leak", "i" + i)
                    .endpoint("http", "127.0.0.1", 80)
                    .metadata("note", "x".repeat(4000))));
        }
        long used = client.cluster().setNamespaceQuota("default", 0);
        client.cluster().setNamespaceQuota("default", used + 1);

        Browser browser = BROWSER.open(cluster.node(1), "quota");
        browser.awaitText("Largest namespaces");

        assertThat(browser.texts(".card .badge.bad")).singleElement().asString().endsWith("99 % used");
    }
}
