// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.console.ConsolePages.Page;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Each page of the console with a large registry, on a phone and for people who see badly. */
@ClusterTest(embedded = true, nodes = 1)
@Timeout(180)
@Tag("system")
final class ConsolePagesTest {
    private static final Logger LOG = LoggerFactory.getLogger(ConsolePagesTest.class);

    private static final int SERVICES = 20_000;
    private static final int INSTANCES = 2_000;
    private static final int BATCH = 128;

    private static final int PHONE_WIDTH = 360;
    private static final int MAX_ROWS = 200;
    private static final int MAX_REQUESTS = 30;
    private static final int MAX_BYTES = 200_000;

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @Test
    void aLargeRegistryNeedsFewRequestsAndFitsOnAPhone(TestCluster cluster) throws Exception {
        register(cluster.client());
        ConsolePages.fill(cluster);
        List<Page> pages = Stream.concat(
                        ConsolePages.ALL.stream(),
                        Stream.of(
                                new Page("services?name=many-19", "50 of 1,111 services"),
                                new Page("services/default/huge", "1,600, which are not shown"),
                                new Page("services/default/huge/huge-1", "Drain"),
                                new Page("hosts?host=10.1.0.1", "only 1,000 of 2,000 instances")))
                .toList();
        for (Page page : pages) {
            Browser browser = open(cluster, page, PHONE_WIDTH);
            JsonObject size = browser.evaluate("""
                (() => {
                  const calls = performance.getEntriesByType('resource').filter(({ name }) => name.includes('/v1/'));
                  return {
                    requests: calls.length,
                    bytes: calls.reduce((sum, { transferSize }) => sum + transferSize, 0),
                    rows: document.querySelectorAll('tbody tr').length,
                    width: document.documentElement.scrollWidth,
                  };
                })()\
                """).getAsJsonObject();
            LOG.info("#/{}: {}", page.address(), size);
            assertThat(size.get("requests").getAsInt()).as(page.address()).isLessThanOrEqualTo(MAX_REQUESTS);
            assertThat(size.get("bytes").getAsInt()).as(page.address()).isLessThanOrEqualTo(MAX_BYTES);
            assertThat(size.get("rows").getAsInt()).as(page.address()).isLessThanOrEqualTo(MAX_ROWS);
            assertThat(size.get("width").getAsInt()).as(page.address()).isLessThanOrEqualTo(PHONE_WIDTH);
            assertThat(Barriers.of(browser)).as(page.address()).isEmpty();
        }
    }

    @Test
    void noPageHasABarrier(TestCluster cluster) throws Exception {
        ConsolePages.fill(cluster);
        Browser browser = open(cluster, ConsolePages.ALL.get(0), PHONE_WIDTH);
        for (Page page : ConsolePages.ALL) {
            browser.go(page.address());
            browser.awaitText(page.text());
            assertNoBarrier(browser, page.address());
        }
        browser.go("services/default/shown/shown-1");
        browser.click("Add entry");
        browser.awaitText("The other entries stay");
        assertNoBarrier(browser, "a dialog");
    }

    private static void assertNoBarrier(Browser browser, String name) throws IOException {
        browser.resize(PHONE_WIDTH, 800);
        browser.preferColors("light");
        assertThat(Barriers.of(browser)).as("%s, light", name).isEmpty();
        browser.resize(1_440, 900);
        browser.preferColors("dark");
        assertThat(Barriers.of(browser)).as("%s, dark", name).isEmpty();
    }

    @Test
    void backAndForwardWorkWithTextInEachField(TestCluster cluster) throws Exception {
        ConsolePages.fill(cluster);
        Browser browser = open(cluster, ConsolePages.ALL.get(0), 1_440);
        List<String> tried = new ArrayList<>();
        for (Page page : ConsolePages.ALL) {
            browser.go(page.address());
            for (String name : browser.strings(Browser.all("input") + ".map(({ name }) => name)")) {
                tried.add(name);
                String field = "document.querySelector('input[name=" + name + "]')";
                browser.go("nodes");
                browser.go(page.address());
                // A time counts when it is submitted, a text at once.
                boolean isTime = name.equals("at");
                if (isTime) {
                    browser.evaluate(field + ".focus(); " + field + ".value = '2026-01-31T12:00'");
                } else {
                    browser.fill(name, "orders");
                }

                browser.navigate("history.back()");
                assertThat(browser.evaluate("location.hash").getAsString()).isEqualTo("#/nodes");
                browser.awaitText("Write a snapshot");

                browser.navigate("history.forward()");
                assertThat(browser.evaluate(field + ".value").getAsString())
                        .as("%s of %s", name, page.address())
                        .isEqualTo(isTime ? "" : "orders");
            }
        }
        assertThat(tried).contains("name", "namespace", "service", "id", "host", "find", "at");
    }

    @Test
    void theChosenThemeStays(TestCluster cluster) {
        String background = "getComputedStyle(document.querySelector('.card')).backgroundColor";
        Page nodes = new Page("nodes", "Members");
        Browser browser = open(cluster, nodes, PHONE_WIDTH);
        browser.preferColors("light");
        JsonElement light = browser.evaluate(background);
        browser.select("theme", "dark");
        assertThat(open(cluster, nodes, PHONE_WIDTH).evaluate(background)).isNotEqualTo(light);
        browser.select("theme", "");
        assertThat(browser.evaluate(background)).isEqualTo(light);
    }

    /** Here the warnings are added to the answers of the node. */
    @Test
    void similarWarningsAreOneMessage(TestCluster cluster) throws Exception {
        ConsolePages.fill(cluster);
        Browser browser = open(cluster, ConsolePages.ALL.get(0), PHONE_WIDTH);
        browser.evaluate("""
            (() => {
              const late = (i) => `many answers to n1 from n${i} at host-${i}:7441 (Raft) have been late for ${i} s`;
              const warnings = [...[2, 3, 4, 5, 6, 7].map(late), 'the certificate expires in 3 days'];
              const original = window.fetch;
              window.fetch = async (url, options) => {
                const response = await original(url, options);
                if (!String(url).includes('v1/cluster')) {
                  return response;
                }
                const answer = await response.json();
                answer.nodes[0].status.warnings = warnings;
                return Response.json(answer);
              };
              return true;
            })()\
            """);
        browser.awaitText("5 similar messages");
        assertThat(browser.text()).containsOnlyOnce("have been late").contains("the certificate expires");
        browser.evaluate("document.querySelector('.finding details').open = true");
        browser.awaitText("from n7 at host-7:7441");
        assertThat(Barriers.of(browser)).isEmpty();
    }

    @Test
    void aQuotaThatIsNearlyFullColoursTheTopLine() throws Exception {
        try (TestCluster full =
                TestCluster.named("console-quota").nodes(1).embedded(true).start()) {
            await().ignoreExceptions()
                    .until(() -> full.admin().setQuota(1 << 20).setByOperator());
            MusterClient client = full.client();
            IntStream.range(0, 200)
                    .forEach(i -> client.register(ServiceInstance.of("large", "i" + i)
                            .endpoint("http", "127.0.0.1", 80)
                            .metadata("data", "d".repeat(3_800))));

            Browser browser = open(full, new Page("", "the memory quota is"), PHONE_WIDTH);

            // The list of problems has a request of its own, and can show the text one poll before the top line does.
            browser.awaitTrue("document.querySelector('.health.warn')?.innerText.includes('the memory quota is')");

            full.admin().setNamespaceQuota("test", 2 << 20);
            browser.evaluate("location.hash = '#/quota'");
            browser.awaitText("2.0 MiB, 0 % used");
            assertThat(browser.text()).contains("default", "large", "instances", "without credentials");
            assertThat(Barriers.of(browser)).isEmpty();
        }
    }

    @Test
    void updatesSayWhatTheyChanged(TestCluster cluster) throws Exception {
        TestNode node = cluster.node(1);
        String path = "/v1/services/changed/a";
        String instance = "{\"endpoints\":[{\"name\":\"http\",\"protocol\":\"http\",\"host\":\"%s\",\"port\":80}]%s}";
        String registered = ConsoleTest.send(node, "PUT", path, instance.formatted("10.0.0.1", ""));
        JsonElement incarnation =
                JsonParser.parseString(registered).getAsJsonObject().get("incarnation");
        ConsoleTest.send(node, "PUT", path, instance.formatted("10.0.0.2", ",\"supersedes\":" + incarnation));
        ConsoleTest.send(node, "PATCH", path, "{\"weight\":50}");
        ConsoleTest.send(node, "PATCH", path, "{\"metadata\":{\"team\":\"orders\"}}");
        ConsoleTest.send(node, "PATCH", path, "{\"status\":\"draining\"}");

        Browser browser = open(cluster, new Page("events?service=changed", "status: up → draining"), PHONE_WIDTH);
        browser.awaitText("metadata team: none → orders");
        browser.awaitText("weight: 100 → 50");
        browser.click("What changed?");
        browser.awaitText("endpoint http: http://10.0.0.1:80 → http://10.0.0.2:80");
        assertThat(Barriers.of(browser)).isEmpty();
    }

    @Test
    void theDiagramOfTheNodesLeadsToTheirDetails(TestCluster cluster) throws Exception {
        ConsolePages.fill(cluster);
        Browser browser = open(cluster, ConsolePages.ALL.get(0), PHONE_WIDTH);
        browser.click("Details");
        browser.awaitText(cluster.node(1).endpoint());
        browser.awaitText("Open its console");
    }

    @Test
    void theMenuNamesNoOtherPage(TestCluster cluster) throws Exception {
        ConsolePages.fill(cluster);
        Browser browser = open(cluster, ConsolePages.ALL.get(0), PHONE_WIDTH);
        List<String> addresses = browser
                .evaluate("[...document.querySelectorAll('nav a')].map(({ hash }) => hash.replace('#/', ''))")
                .getAsJsonArray()
                .asList()
                .stream()
                .map(JsonElement::getAsString)
                .toList();
        assertThat(ConsolePages.ALL).extracting(Page::address).containsAll(addresses);
    }

    private static Browser open(TestCluster cluster, Page page, int width) {
        Browser browser = BROWSER.get();
        browser.resize(width, 800);
        browser.open("http://127.0.0.1:" + (cluster.node(1).port() + 2) + "/#/" + page.address());
        browser.awaitText(page.text());
        return browser;
    }

    private static void register(MusterClient client) {
        List<Change> changes = new ArrayList<>();
        IntStream.rangeClosed(1, SERVICES)
                .mapToObj(i -> ServiceInstance.of("many-" + i, "a").endpoint("http", "10.0.1.1", 80))
                .forEach(instance -> changes.add(Change.register(instance)));
        IntStream.rangeClosed(1, INSTANCES)
                .mapToObj(i -> ServiceInstance.of("huge", "huge-" + i)
                        .endpoint("http", "10.1.0.1", 1_000 + i)
                        .zone("eu-1")
                        .version("2.4.1"))
                .forEach(instance -> changes.add(Change.register(instance)));
        for (int i = 0; i < changes.size(); i += BATCH) {
            client.writeAll(changes.subList(i, Math.min(i + BATCH, changes.size())));
        }
    }
}
