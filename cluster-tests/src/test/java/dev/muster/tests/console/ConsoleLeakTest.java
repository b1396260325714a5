// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import dev.muster.tests.keeper.LeakingSpring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** From the leaks of real Spring Boot applications to their fields in the console. Takes the pictures of a unit for the manual. */
@ClusterTest(embedded = true, nodes = 1, settings = "http.hosts=leaks.example.com")
@Tag("system")
@Tag("timed")
final class ConsoleLeakTest {
    private record Leak(String unit, String place, String field) {}

    private static final int PHONE_WIDTH = 360;
    private static final List<Leak> LEAKS = List.of(
            new Leak("orders", "bean", "dev.muster.leaking.Orders.kept"),
            new Leak("catalog", "static", "dev.muster.leaking.Orders.BY_NUMBER"),
            new Leak("sessions", "thread", "dev.muster.leaking.Orders.OF_THREAD"));

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Test
    @Timeout(400)
    void readerSeesTheLeakingFieldOneClickFromTheOverview(TestCluster cluster) throws Exception {
        for (Leak leak : LEAKS) {
            LeakingSpring.define(host, leak.unit(), leak.place());
        }
        host.keeperWithReadableAnalysis(cluster, "--host=app-7");
        MusterClient client = cluster.client();
        LeakingSpring.leakUntil(
                host,
                client,
                LEAKS.stream().map(Leak::unit).toList(),
                () -> await("three dumps are analysed")
                        .atMost(Duration.ofMinutes(4))
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> client.events()
                                        .list(EventQuery.all().types(EventType.CLIENT))
                                        .filter(event -> event.kind().equals("memory_diagnosed"))
                                        .count()
                                == LEAKS.size()));
        Browser browser = BROWSER.open(cluster.node(1), "keepers/app-7/orders");
        assertFitsOnAPhone(browser);
        takePictures(browser);

        signInAsReader(cluster);
        for (Leak leak : LEAKS) {
            browser.go("");
            browser.click(leak.unit() + " on app-7");

            browser.awaitTrue("document.querySelector('.holder')");
            assertThat(browser.texts(".holder")).singleElement().asString().startsWith(leak.field() + " holds ");
            assertThat(browser.texts(".path .suspect .name"))
                    .singleElement()
                    .asString()
                    .contains(leak.field().substring(leak.field().lastIndexOf('.') + 1));
            assertThat(browser.texts(".course figcaption")).containsExactly("Heap after collections maximum 96.0 MiB");
        }
    }

    private static void assertFitsOnAPhone(Browser browser) {
        browser.awaitText("Path to the holder");
        browser.resize(PHONE_WIDTH, 800);
        assertThat(browser.evaluate("document.documentElement.scrollWidth").getAsInt())
                .isLessThanOrEqualTo(PHONE_WIDTH);
    }

    private static void takePictures(Browser browser) throws IOException {
        Path folder = Path.of(System.getProperty("muster.screenshots", "target"));
        for (String theme : List.of("dark", "light")) {
            browser.preferColors(theme);
            browser.resize(1_280, 640, 1.5);
            browser.screenshot(folder.resolve(theme.equals("dark") ? "console-unit-dark.png" : "console-unit.png"));
            assertThat(Barriers.of(browser)).as(theme).isEmpty();
        }
        browser.resize(1_440, 900);
        browser.go("");
        browser.screenshot(Path.of("target", "console-incidents.png"));
    }

    private static void signInAsReader(TestCluster cluster) throws IOException {
        Path token = cluster.folder().resolve("alice.token");
        for (String command : List.of(
                "grant admin operator",
                "token admin",
                "grant alice reader",
                "token alice --out=" + token,
                "restrict")) {
            InProcessCli.Result result = InProcessCli.run(
                    Map.of(
                            "MUSTER_ENDPOINTS", cluster.node(1).endpoint(),
                            "MUSTER_TOKEN_FILE",
                                    cluster.node(1)
                                            .data()
                                            .resolve("operator-token")
                                            .toString()),
                    Stream.concat(Stream.of("access"), Stream.of(command.split(" ", 3)))
                            .toArray(String[]::new));
            assertThat(result.exitCode()).as(result.err()).isZero();
        }
        Browser browser = BROWSER.open(cluster.node(1), "");
        browser.fill("token", Files.readString(token).strip());
        browser.click("Continue");
    }
}
