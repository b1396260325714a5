// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Links, Back, and answers that are late or odd. */
@ClusterTest(embedded = true, nodes = 1, settings = "http.hosts=navigation.example.com")
@Tag("nightly")
final class ConsoleNavigationTest {
    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @Test
    void backReturnsToTheScrollPosition(TestCluster cluster) {
        Browser browser = open(cluster, "services");
        browser.evaluate("scrollTo(0, 700); true");
        browser.go("events");
        browser.awaitTrue("scrollY === 0");
        browser.evaluate("scrollTo(0, 300); true");

        browser.navigate("history.back()");
        browser.awaitTrue("scrollY === 700");
        browser.navigate("history.forward()");
        browser.awaitTrue("scrollY === 300");
        browser.go("services");
        browser.awaitTrue("scrollY === 0");
    }

    @Test
    void linksKeepTheirFilter(TestCluster cluster) {
        cluster.client().writeDirect(Change.register(instance("sick").status(InstanceStatus.DOWN)));
        Browser browser = open(cluster, "services?show=down,degraded");
        browser.awaitTexts("[aria-pressed=true], td.name", "Trouble 1", "sick");
        browser.click("All 61");
        browser.awaitText("50 of 61 services");
    }

    @Test
    void linksKeepTheirPlaceInALedger(TestCluster cluster) throws Exception {
        ConsoleTest.send(cluster.node(1), "PUT", "/v1/keyspaces/old", "{\"width\":64}");
        for (int i = 0; i < 2; i++) {
            ConsoleTest.send(cluster.node(1), "POST", "/v1/keyspaces/old/next", "{\"size\":10}");
        }
        Browser browser = open(cluster, "keyspaces/old?pageToken=9");
        browser.awaitTexts("td.name", "10 to 19");
        browser.click("First page");
        browser.awaitTexts("td.name", "0 to 9", "10 to 19");
    }

    @Test
    void theTopLineLeadsToAKeyspaceThatIsNearlyUsedUp(TestCluster cluster) throws Exception {
        ConsoleTest.send(cluster.node(1), "PUT", "/v1/keyspaces/ticket", "{\"start\":\"900\",\"max\":\"999\"}");
        ConsoleTest.send(cluster.node(1), "POST", "/v1/keyspaces/ticket/advance", "{\"to\":\"999\"}");
        Browser browser = open(cluster, "events?types=keyspace-changed");
        browser.awaitTrue("document.querySelector('tbody')?.innerText.includes('keyspace changed')");
        browser.awaitTrue("document.querySelector('.health:not(.ok)')?.innerText.includes('Keyspace ticket')");
        browser.click("Keyspace ticket: nearly used up.");
        browser.awaitTrue("/ticket.*nearly used up.*99%/s.test(document.querySelector('tbody tr')?.innerText)");
        cluster.client().keyspaces().retire("ticket");
    }

    @Test
    void lanesEnlargeTheChosenMoment(TestCluster cluster) {
        Instant moment = Instant.now().minus(Duration.ofMinutes(20));
        Browser browser = open(cluster, "services/default/app-1?at=" + moment);
        assertThat(browser.texts(".track")).hasSize(1);
        browser.click("2 min");
        browser.awaitTrue("document.querySelector('.cursor')?.style.left === '50%'");
        assertThat(browser.texts(".track")).as("not registered yet").isEmpty();
        assertThat(browser.text()).contains("These lanes end at");
    }

    @Test
    void backLeavesThePast(TestCluster cluster) {
        Browser browser = open(cluster, "nodes");
        browser.go("services/default/app-1");
        browser.click("←");
        browser.awaitText("lookups returned");
        browser.navigate("history.back()");
        assertThat(browser.text()).contains("Lookups return 1 instance");
    }

    @Test
    void eachRedHasOneMeaning(TestCluster cluster) {
        String colours = ".map((kind) => getComputedStyle(document.querySelector('.swatch.' + kind)).backgroundColor)";
        assertThat(open(cluster, "services").strings("['dropped', 'outage']" + colours))
                .doesNotHaveDuplicates()
                .isEqualTo(open(cluster, "services/default/app-1").strings("['lost', 'down']" + colours));
    }

    @Test
    void anEmptyHostDoesNotSelectAllHosts(TestCluster cluster) {
        assertThat(open(cluster, "hosts?host=[]").texts(".total")).isEmpty();
    }

    @Test
    void aSlowNodeGetsOneSearchAtATime(TestCluster cluster) {
        Browser browser = open(cluster, "services");
        browser.evaluate("""
            const original = fetch;
            const gate = Promise.withResolvers();
            let searches = 0, polls = 0;
            window.fetch = (url, options) => {
              polls += url === 'v1/cluster';
              searches += url.includes('search=');
              return url.includes('search=') ? gate.promise.then(() => original(url, options)) : original(url, options);
            };
            true\
            """);
        browser.fill("name", "app-");
        browser.awaitTrue("searches === 1");
        browser.type("42");
        browser.evaluate("polls = 0");
        browser.awaitTrue("polls >= 2");
        assertThat(browser.evaluate("searches").getAsInt()).isOne();
        assertThat(browser.text()).doesNotContain("Next page");

        browser.evaluate("gate.resolve(); true");
        browser.awaitTexts("td.name", "app-42");
    }

    @Test
    void aNodeThatLagsDoesNotRepeatEvents(TestCluster cluster) {
        assertThat(open(cluster, "nodes").strings("""
            import('./data/event-log.js').then(async ({ newestEvents }) => {
              const search = () => newestEvents({ service: 'app-2' });
              const { epochId } = await search();
              const original = fetch;
              window.fetch = async (url, options) =>
                url.includes('app-2') ? Response.json({ epochId, events: [], newestSequence: 1 }) : original(url, options);
              await search();
              window.fetch = original;
              return (await search()).events.map(({ sequence }) => sequence);
            })\
            """)).isNotEmpty().doesNotHaveDuplicates();
    }

    @Test
    void loadingGoesOnAfterAFault(TestCluster cluster) {
        Browser browser = open(cluster, "nodes");
        browser.evaluate("""
            let faults = 0;
            window.reportError = () => faults++;
            addEventListener('unhandledrejection', (event) => event.preventDefault());
            import('./base/refresher.js').then(({ Refresher }) => Boolean(new Refresher(() => Promise.reject(), 10)))\
            """);
        browser.awaitTrue("faults > 1");
    }

    /** Shows a view of a registry with more services than one page has. */
    private static Browser open(TestCluster cluster, String view) {
        cluster.client()
                .writeAll(IntStream.rangeClosed(1, 60)
                        .<Change>mapToObj(i -> Change.register(instance("app-" + i)))
                        .toList());
        Browser browser = BROWSER.open(cluster.node(1), view);
        browser.awaitLoaded();
        return browser;
    }

    private static ServiceInstance instance(String service) {
        return ServiceInstance.of(service, "a").endpoint("http", "10.0.0.1", 8080);
    }
}
