// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Maintenance and drains in the console. The setting gives it a cluster of its own, in which nothing else is in trouble. */
@ClusterTest(embedded = true, nodes = 1, settings = "http.hosts=maintenance.example.com")
@Tag("nightly")
final class ConsoleMaintenanceTest {
    private static final String REASON = "<b>new</b> kernel";
    private static final String TROUBLE =
            ".page :is(.bad, .warn, .strip .dropped, .strip .outage, .span.lost, .span.draining)";

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @Test
    void aHostIsMaintainedWithoutTrouble(TestCluster cluster) throws Exception {
        TestNode node = cluster.node(1);
        register(cluster, "orders", "b", "10.0.0.2");
        register(cluster, "ledger", "a", "10.0.0.1");
        Browser browser;
        try (MortalHost host = new MortalHost(node, "10.0.0.1", Duration.ofSeconds(8))) {
            host.register("default", "orders", "a", "east", "1.0");
            browser = BROWSER.open(node, "hosts?host=10.0.0.1");
            browser.click("Start maintenance");
            browser.awaitTexts(".caution", "1 service would have no instance left: ledger.");
            browser.fill("reason", REASON);
            browser.select("minutes", "120");
            assertThat(Barriers.of(browser)).isEmpty();
            browser.click("Start anyway");
            browser.awaitTexts("td.state", "maintenance", "maintenance");
            assertThat(cluster.client().lookup("ledger").instances()).isEmpty();
            host.die();
        }
        browser.awaitText("Lost here");
        assertThat(browser.texts(".notice")).singleElement().asString().contains(REASON, "By 127.0.0.1", "ends at");

        for (String page : List.of(
                "hosts?host=10.0.0.1",
                "",
                "hosts",
                "services",
                "services/default/orders",
                "services/default/orders/a",
                "services/default/ledger/a",
                "events?types=maintenance-started,instance-expired,instance-updated&host=10.0.0.1")) {
            browser.go(page);
            browser.awaitTrue("document.querySelector('.page .planned, .strip .paused')");
            assertThat(browser.texts(TROUBLE)).as(page).isEmpty();
            assertNoBarrier(browser, page);
        }
        browser.go("events?types=maintenance-started");
        browser.awaitText(REASON + ", until ");
        browser.go("");
        browser.awaitText("1 service is in maintenance. The others are healthy.");
        browser.clickAndConfirm("End maintenance");
        browser.awaitTexts(".plan");
        assertThat(cluster.client().lookup("ledger").instances()).hasSize(1);

        browser.go("services/default/orders");
        browser.awaitTexts("td.state", "lost", "serves");
        browser.clickAndConfirm("Acknowledge");
        browser.awaitText("1 loss is acknowledged.");
    }

    @Test
    void servicesAndInstancesHaveMaintenanceOfTheirOwn(TestCluster cluster) {
        register(cluster, "search", "a", "10.0.1.1");
        register(cluster, "search", "b", "10.0.1.2");
        Browser browser = BROWSER.open(cluster.node(1), "services/default/search/a");
        start(browser, "Start maintenance");
        browser.awaitTexts(".notice .level", "Maintenance of instance search/a: " + REASON);
        browser.clickAndConfirm("End maintenance");
        browser.awaitTexts(".verdict .badge", "serves");

        browser.go("services/default/search");
        start(browser, "Start anyway");
        browser.awaitTexts(".badge", "maintenance", "maintenance", "maintenance");
        browser.clickAndConfirm("End maintenance");
        browser.awaitTexts(".badge", "healthy", "serves", "serves");
    }

    @Test
    void aServiceThatLosesItsOtherInstanceMeanwhileIsNamed(TestCluster cluster) throws Exception {
        register(cluster, "mail", "a", "10.0.2.1");
        register(cluster, "mail", "b", "10.0.2.2");
        Browser browser = BROWSER.open(cluster.node(1), "hosts?host=10.0.2.1");
        browser.click("Start maintenance");
        browser.fill("reason", REASON);
        ConsoleTest.send(cluster.node(1), "DELETE", "/v1/services/mail/b", "");
        browser.click("Start maintenance");

        browser.awaitText("Nothing was changed. Now 1 service would have no instance left: mail.");
        assertThat(cluster.client().lookup("mail").instances()).hasSize(1);
    }

    @Test
    void theEndOfADrainLeavesAFailingInstanceDown(TestCluster cluster) throws Exception {
        TestNode node = cluster.node(1);
        try (MortalHost host = new MortalHost(node, "10.0.3.1", Duration.ofMinutes(5))) {
            host.register("default", "sick", "a", "east", "1.0");
            ConsoleTest.send(node, "PATCH", "/v1/services/sick/a", "{\"status\":\"down\"}");
            Browser browser = BROWSER.open(node, "services/default/sick/a");
            browser.clickAndConfirm("Drain");
            browser.awaitText("it was drained by 127.0.0.1");
            browser.clickAndConfirm("Undo draining");
            browser.awaitTexts(".verdict .badge", "down");
        } finally {
            ConsoleTest.send(node, "DELETE", "/v1/services/sick/a", "");
        }
    }

    private static void start(Browser browser, String confirmation) {
        browser.click("Start maintenance");
        browser.fill("reason", REASON);
        browser.click(confirmation);
    }

    private static void assertNoBarrier(Browser browser, String page) throws IOException {
        browser.resize(360, 800);
        browser.preferColors("dark");
        assertThat(Barriers.of(browser)).as("%s, dark", page).isEmpty();
        browser.resize(1_440, 900);
        browser.preferColors("light");
        assertThat(Barriers.of(browser)).as("%s, light", page).isEmpty();
    }

    private static void register(TestCluster cluster, String service, String id, String host) {
        cluster.client()
                .writeDirect(Change.register(ServiceInstance.of(service, id).endpoint("http", host, 8080)));
    }
}
