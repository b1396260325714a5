// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.TestCluster;
import dev.muster.tests.sites.TestSite;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A mirror with nodes of the previous release. */
@Tag("nightly")
@ExtendWith(ProcessLock.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class EarlierSitesTest {
    private static final String SETTINGS = "return-after: 1s\nfailover: {orders: {below: 1}}";

    @AutoClose
    private final TestSite home = TestSite.embedded("earlier-home");

    @Test
    void siteOfThePreviousReleaseGivesAndTakesCopies() throws Exception {
        try (TestSite old = new TestSite(TestCluster.named("earlier-old").release(EarlierRelease.previous()))) {
            old.add("orders", "o1");
            home.startMirror(home.sitesFile(SETTINGS, old.export("old", old.link(), "home", "*")));
            old.startMirror(old.sitesFile(SETTINGS, home.export("home", home.link(), "old", "*")));
            home.awaitIds("default/orders", "old.o1");

            home.add("orders", "h1");
            old.client.writeDirect(Change.deregister(InstanceKey.of("orders", "o1")));

            old.awaitIds("default/orders", "home.h1");
            home.awaitIds("old/orders");
        }
    }
}
