// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Timed;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How fast the web console reacts, in Chromium. Skipped if Chromium is not installed. */
@Tag("system")
@Timed
@ClusterTest(embedded = true)
final class ConsoleTimesTest {
    private static final Duration MAX_FAILOVER = Duration.ofSeconds(2);
    private static final int MAX_PAUSE_MILLIS = 200;

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @Test
    void newLeaderAppearsWithinTwoSeconds(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        Browser browser = BROWSER.open(cluster.followers().get(0), "");
        browser.awaitText("Last change of the leader");

        long killed = System.nanoTime();
        leader.kill();

        browser.awaitText("replaced " + leader + " as the leader");
        browser.awaitText(leader + " does not answer");
        assertThat(Duration.ofNanos(System.nanoTime() - killed)).isLessThan(MAX_FAILOVER);
    }

    @Test
    void aThousandServicesWithManyChangesStayResponsive(TestCluster cluster) {
        ConsoleTest.registerAThousandServices(cluster.client());
        cluster.startSteadyWrites(20).awaitMore(20);
        Browser browser = BROWSER.open(cluster.node(1), "services");
        browser.awaitText("many-1");

        int pause = browser.evaluate("""
            new Promise((done) => {
              const start = performance.now();
              let last = start, longest = 0;
              const tick = () => {
                const now = performance.now();
                longest = Math.max(longest, now - last);
                last = now;
                now < start + 2000 ? setTimeout(tick) : done(Math.round(longest));
              };
              tick();
            })\
            """).getAsInt();

        assertThat(pause).as("longest time in which the page was busy, in ms").isLessThan(MAX_PAUSE_MILLIS);
    }
}
