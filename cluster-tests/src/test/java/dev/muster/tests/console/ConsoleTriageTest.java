// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.CheckerNames;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How an operator finds what matters: the order, the colours, the search and the next steps. Shares no cluster. */
@ClusterTest(embedded = true, nodes = 1, settings = "http.hosts=triage.example.com")
@Tag("nightly")
final class ConsoleTriageTest {
    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @Test
    @ClusterTest(embedded = true, nodes = 1, settings = "http.hosts=worst.example.com")
    void oneLossOfFortyIsNoIncidentAndOneServingOfTwentyComesFirst(TestCluster cluster) throws Exception {
        register(cluster, "cache", 37, 37);
        // Before the first loss, which a new instance would replace.
        MortalHost second =
                cluster.closedWithCluster(new MortalHost(cluster.node(1), "10.0.9.1", Duration.ofSeconds(2)));
        second.register("default", "cache", "z-2", "", "");
        second.register("default", "cache", "z-3", "", "");
        lose(cluster, "10.0.8.1", "z-1");
        Browser browser = BROWSER.open(cluster.node(1), "");
        browser.awaitText("1 service is slightly degraded.");
        browser.awaitText("was not renewed within 2 s");
        assertThat(browser.texts(".health.warn, .health.bad, .level.warn, .level.bad, [data-failed]"))
                .isEmpty();
        check(browser, "minor");

        second.die();
        browser.awaitTexts(
                ".health.warn .level.warn", "1 service is slightly degraded. 1 host has lost several instances.");
        browser.awaitTexts(".loss .level.bad, .tile .level.bad", "Host 10.0.9.1: 2 instances", "10.0.9.1");

        register(cluster, "payments", 20, 1);
        browser.awaitTexts("td.name", "payments", "cache");
        browser.awaitText("1 service is degraded, 1 slightly degraded.");
        check(browser, "worst");

        browser.go("services/default/cache");
        check(browser, "lanes");
        assertThat(browser.texts(".lane-names bdi")).startsWith("z-1", "z-2", "z-3", "cache-1");
        assertThat(browser.evaluate("document.querySelector('td.name').getBoundingClientRect().bottom < innerHeight")
                        .getAsBoolean())
                .as("the table begins on the first screen")
                .isTrue();
    }

    @Test
    void searchFindsInstancesByIdAddressVersionAndMetadata(TestCluster cluster) throws IOException {
        register(cluster, "mail", 5, 5);
        cluster.client()
                .writeDirect(Change.register(ServiceInstance.of("orders", "k7f2")
                        .endpoint("http", "10.0.0.5", 8443)
                        .version("2.1")
                        .metadata("team", "Pay")));
        Browser browser = BROWSER.open(cluster.node(1), "services");
        for (String text : new String[] {"k7f", "10.0.0.5:8443", "2.1", "team=Pay"}) {
            browser.fill("name", "nothing");
            browser.awaitText("No service was found");
            browser.fill("name", text);
            browser.awaitTexts("td.name, td[data-title=Found]", "orders", "k7f2");
        }
        browser.fill("name", "mail-");
        browser.awaitTexts("td[data-title=Found]", "mail-1 mail-2 mail-3 +2");
        check(browser, "search");
        browser.click("mail-2");
        browser.awaitTexts("h1", "mail-2");
    }

    @Test
    void checkThatDoesNotRunHasItsOwnNextStep(TestCluster cluster) {
        cluster.client()
                .writeDirect(Change.register(ServiceInstance.of("db", "a")
                        .endpoint("sql", "10.0.0.7", 5432)
                        .status(InstanceStatus.DOWN)
                        .metadata(Map.of(
                                Check.METADATA_KEY,
                                "{\"type\":\"unknown\"}",
                                CheckResult.METADATA_KEY,
                                CheckResult.of(CheckProblem.INVALID, "alpha").toJson()))));
        Browser browser = BROWSER.open(cluster.node(1), "services/default/db");
        browser.awaitText("Next: Start muster checker for its group.");

        cluster.client()
                .register(ServiceInstance.of(CheckerNames.service(Check.groupOf("{}")), "alpha")
                        .namespace("muster")
                        .endpoint("http", "10.0.0.8", 80));
        browser.awaitText("Next: Correct its check");
    }

    @Test
    @ClusterTest(embedded = true, settings = "http.hosts=majority.example.com")
    void nodesKeepTheirColoursWithoutAMajority(TestCluster cluster) throws IOException {
        register(cluster, "web", 1, 1);
        TestNode survivor = cluster.awaitLeader();
        Browser browser = BROWSER.open(survivor, "");
        browser.awaitText("All 3 nodes serve");
        cluster.nodes().stream().filter(node -> !node.equals(survivor)).forEach(TestNode::kill);

        browser.awaitTrue("document.querySelector('.stale')");
        assertThat(
                        browser.strings(
                                Browser.all(".card")
                                        + ".filter(card => getComputedStyle(card).filter === 'none').map(card => card.querySelector('h2').innerText)"))
                .containsExactly("Nodes");
        check(browser, "no-majority");

        await().atMost(Duration.ofMinutes(1)).until(() -> cluster.leader().isEmpty());
        browser.go("services/default/web/web-1");
        browser.clickAndConfirm("Drain");
        browser.awaitTexts(
                "dialog .error", "Nothing was changed. No leader is known. Next: try again when the nodes serve.");
    }

    private static void register(TestCluster cluster, String service, int all, int serving) {
        cluster.client()
                .writeAll(IntStream.rangeClosed(1, all)
                        .<Change>mapToObj(i -> Change.register(ServiceInstance.of(service, service + "-" + i)
                                .endpoint("http", service.equals("cache") ? "10.0.0.1" : "10.0.0.2", 8080)
                                .status(i <= serving ? InstanceStatus.UP : InstanceStatus.DOWN)))
                        .toList());
    }

    private static void lose(TestCluster cluster, String address, String... ids)
            throws IOException, InterruptedException {
        try (MortalHost host = new MortalHost(cluster.node(1), address, Duration.ofSeconds(2))) {
            for (String id : ids) {
                host.register("default", "cache", id, "", "");
            }
            host.die();
        }
    }

    /** Looks for barriers, and leaves a picture for a review. */
    private static void check(Browser browser, String name) throws IOException {
        assertThat(Barriers.of(browser)).as(name).isEmpty();
        browser.screenshot(Files.createDirectories(Path.of("target", "console")).resolve("triage-" + name + ".png"));
    }
}
