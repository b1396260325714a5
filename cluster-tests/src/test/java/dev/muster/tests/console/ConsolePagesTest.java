// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.tests.console.ConsolePages.Page;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
@ClusterTest(nodes = 1)
@Timeout(180)
@Tag("long")
final class ConsolePagesTest {
    private static final Logger LOG = LoggerFactory.getLogger(ConsolePagesTest.class);

    private static final int SERVICES = 20_000;
    private static final int INSTANCES = 2_000;
    private static final int BATCH = 128;

    private static final int PHONE_WIDTH = 360;
    private static final int MAX_ROWS = 200;
    private static final int MAX_REQUESTS = 30;
    private static final int MAX_BYTES = 200_000;

    /** Rules of WCAG 2.2 and good practice, by Deque. */
    private static final String AXE = "/axe.min.js";

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @Test
    void aLargeRegistryNeedsFewRequestsAndFitsOnAPhone(TestCluster cluster) throws Exception {
        register(cluster.client());
        ConsolePages.fill(cluster);
        List<Page> pages = Stream.concat(
                        ConsolePages.ALL.stream(),
                        Stream.of(
                                new Page("services?name=many-19", "1,111 services"),
                                new Page("services/default/huge", "2,000 of 2,000 rows"),
                                new Page("services/default/huge/huge-1", "Drain"),
                                new Page("hosts?host=10.1.0.1", "1,000 instances are registered here, and maybe more")))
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
        }
    }

    @Test
    void noPageHasABarrier(TestCluster cluster) throws Exception {
        ConsolePages.fill(cluster);
        String axe = read(AXE);
        for (Page page : ConsolePages.ALL) {
            Browser browser = open(cluster, page, PHONE_WIDTH);
            browser.evaluate(axe);
            browser.preferColors("light");
            assertThat(violations(browser)).as("%s, light", page.address()).isEmpty();
            browser.resize(1_440, 900);
            browser.preferColors("dark");
            assertThat(violations(browser)).as("%s, dark", page.address()).isEmpty();
        }
    }

    /** The page asks for a token when a node refuses a request. Here the answers of the node are replaced. */
    @Test
    void theQuestionForATokenHasNoBarrier(TestCluster cluster) throws Exception {
        ConsolePages.fill(cluster);
        Browser browser = open(cluster, ConsolePages.ALL.get(0), PHONE_WIDTH);
        browser.evaluate("""
            (() => {
              const refusal = '{"code":"UNAUTHENTICATED","message":"the token is unknown"}';
              window.fetch = () => Promise.resolve(new Response(refusal, { status: 401 }));
              location.hash = '#/services';
              return true;
            })()\
            """);
        browser.awaitText("This cluster needs a token");
        browser.evaluate(read(AXE));
        browser.preferColors("light");
        assertThat(violations(browser)).as("light").isEmpty();
        browser.preferColors("dark");
        assertThat(violations(browser)).as("dark").isEmpty();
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

    private static List<String> violations(Browser browser) {
        return browser.evaluate("""
                    axe.run({ resultTypes: ['violations'] }).then(({ violations }) =>
                      violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)))\
                    """).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    private static String read(String resource) throws IOException {
        try (InputStream file = ConsolePagesTest.class.getResourceAsStream(resource)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
