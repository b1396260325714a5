// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import dev.muster.client.Change;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.TestCluster;
import dev.muster.testing.Timed;
import dev.muster.tests.DoomedHost;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The web console in a large incident, in Chromium. Skipped if Chromium is not installed. */
@Tag("system")
@Timed
@Timeout(180)
final class LargeFleetTest {
    private static final int SERVICES = 20_000;
    private static final int LOST = 300;

    /** These have no instance on another host. They fill several pages, and are the last ones by name. */
    private static final int DOWN = 240;

    private static final Duration MAX_DELAY = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_REQUESTS = 40;

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @Test
    void eachServiceOfADeadHostIsRedFoundAndCountedWithinThreeSeconds() {
        try (TestCluster cluster =
                TestCluster.named("large-fleet").nodes(1).embedded(true).start()) {
            MusterClient client = cluster.client();
            registerSurvivors(client);
            Browser browser = BROWSER.open(cluster.node(1), "");
            awaitTotal(browser, "services", SERVICES - DOWN);
            browser.evaluate("performance.setResourceTimingBufferSize(100000)");
            DoomedHost.register(cluster, "10.0.9.1", last(LOST), Duration.ofSeconds(3));

            awaitTotal(browser, "down", DOWN);
            awaitTotal(browser, "lost", LOST);
            awaitTotal(browser, "services", SERVICES);
            browser.awaitText("10.0.9.1");
            browser.evaluate("location.hash = '#/services?name=" + name(SERVICES) + "'");
            awaitRed(browser, List.of(name(SERVICES))::equals);
            Instant shown = Instant.now();

            Instant removed = client.events()
                    .list(EventQuery.all().types(EventType.INSTANCE_EXPIRED).newestFirst(true))
                    .findFirst()
                    .orElseThrow()
                    .time();
            int requests = requestsSince(browser, removed);
            System.out.println(
                    "shown after " + Duration.between(removed, shown).toMillis() + " ms and " + requests + " requests");
            assertThat(Duration.between(removed, shown)).isLessThan(MAX_DELAY);
            assertThat(requests).isBetween(1, MAX_REQUESTS);
            assertThat(redOnAllPages(BROWSER.open(cluster.node(1), "services"))).containsExactlyElementsOf(last(DOWN));

            DoomedHost.register(cluster, "10.0.9.2", Collections.nCopies(4, "silent"), Duration.ofSeconds(1));
            BROWSER.open(cluster.node(1), "services?name=silent").awaitText("4 held");
            assertThat(red(browser)).isEmpty();
        }
    }

    private static void registerSurvivors(MusterClient client) {
        List<Change> batch = new ArrayList<>();
        for (int i = 1; i <= SERVICES - DOWN; i++) {
            batch.add(
                    Change.register(ServiceInstance.of(name(i), "a").endpoint("http", "10.0.1." + (1 + i % 200), 80)));
            if (batch.size() == 128 || i == SERVICES - DOWN) {
                client.writeAllDirect(batch);
                batch.clear();
            }
        }
    }

    private static Set<String> redOnAllPages(Browser browser) {
        Set<String> all = new LinkedHashSet<>();
        while (true) {
            all.addAll(awaitRed(browser, page -> !all.containsAll(page)));
            if (all.size() >= DOWN) {
                return all;
            }
            browser.click("Next page");
        }
    }

    private static List<String> awaitRed(Browser browser, Predicate<List<String>> isExpected) {
        return await("red rows").atMost(TIMEOUT).until(() -> red(browser), isExpected);
    }

    private static List<String> red(Browser browser) {
        return browser
                .evaluate(
                        "[...document.querySelectorAll('tbody tr:has(.level.bad)')].map(row => row.querySelector('a').innerText)")
                .getAsJsonArray()
                .asList()
                .stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    private static void awaitTotal(Browser browser, String total, int expected) {
        String figure = "document.querySelector('[data-total=" + total + "] .figure')?.innerText ?? ''";
        await("the total of " + total)
                .atMost(TIMEOUT)
                .until(
                        () -> browser.evaluate(figure).getAsString().replaceAll("\\D", ""),
                        Integer.toString(expected)::equals);
    }

    private static int requestsSince(Browser browser, Instant time) {
        return browser.evaluate("performance.getEntriesByType('resource').filter(each => each.name.includes('/v1/')"
                        + " && performance.timeOrigin + each.responseEnd >= " + time.toEpochMilli() + ").length")
                .getAsInt();
    }

    private static List<String> last(int count) {
        return IntStream.rangeClosed(SERVICES - count + 1, SERVICES)
                .mapToObj(LargeFleetTest::name)
                .toList();
    }

    private static String name(int number) {
        return "service-" + number;
    }
}
