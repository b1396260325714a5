// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.reserved.IncidentFields;
import dev.muster.reserved.IncidentType;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The web console in Chromium, on a cluster with its own services. Skipped if Chromium is not installed. */
@ClusterTest(embedded = true, settings = "expiry.budget-percent=100")
final class ConsoleTest {
    private static final Duration RETRIES = Duration.ofSeconds(60);

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Test
    void incidentOfAUnitIsOneItemWhoseNamesStayText(TestCluster cluster) throws IOException {
        String markup = "<img src=x onerror=alert(1)>";
        report(
                cluster,
                IncidentType.MEMORY_ERROR_WITH_RESTART_BEFORE,
                Map.of("kind", "HEAP", "early", "true", "size", "67108864", "course", "60:20,0:80"));
        report(cluster, IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER, Map.of("outcome", "replaced"));
        report(
                cluster,
                IncidentType.MEMORY_DIAGNOSED,
                Map.of("heap", "4096", "held", "2048", "holder", markup, "path", "50,1," + markup + ",Map,1;0,0,,"));
        Browser browser = BROWSER.open(cluster.node(1), "services/default/leaky");

        browser.awaitText("Was about to fill its heap of 64.0 MiB, and was replaced.");
        browser.click("leaky-1");

        browser.awaitTexts(".incident .holder", markup + " holds 50% of the live data (2.0 KiB).");
        browser.awaitTexts(".path .name", markup + ": Map", "…");
        browser.awaitTexts(".course .hint span", "20%, 1 min earlier", "80% at the incident");
        assertThat(browser.texts(".incident img")).isEmpty();
        assertThat(Barriers.of(browser)).isEmpty();
    }

    private static void report(TestCluster cluster, IncidentType type, Map<String, String> fields) {
        String text = "leaky-1: a text" + IncidentFields.format(fields) + " [2027-01-01T00:00:00Z leaky-1.m1 ab#1]";
        cluster.client().events().append(type.eventKind(), text, Optional.of(InstanceKey.of("leaky", "a")));
    }

    @Test
    @Tag("system")
    void metadataIsShownLiterally(TestCluster cluster) {
        Map<String, String> metadata = new TreeMap<>(Map.of(
                "<script>throw 1</script>",
                "</dd><img src=x onerror='throw 1'>\"&amp;",
                "mixed",
                "\u05d0\u05d1 a\u200bb \\u003c",
                "long",
                "x ".repeat(1_900)));
        ServiceInstance instance = instance("literal", 1).metadata(metadata);
        cluster.client().writeDirect(Change.register(instance));

        Browser browser = open(cluster.node(1), "services/default/literal/literal-1");
        browser.awaitText("Metadata");
        Map<String, String> shown = new TreeMap<>();
        for (JsonElement row : browser.evaluate("[...document.querySelectorAll('.metadata > div')]"
                        + ".map(row => [...row.children].map(cell => cell.textContent))")
                .getAsJsonArray()) {
            shown.put(
                    row.getAsJsonArray().get(0).getAsString(),
                    row.getAsJsonArray().get(1).getAsString());
        }
        assertThat(shown).isEqualTo(metadata);
    }

    @Test
    @Tag("system")
    void failingCheckIsShownAndThatNobodyRunsIt(TestCluster cluster) {
        ServiceInstance instance = instance("checked", 1)
                .status(InstanceStatus.DOWN)
                .metadata(
                        CheckResult.METADATA_KEY,
                        CheckResult.of(CheckProblem.REFUSED, "alpha").toJson());
        Check check = Check.of(Map.of("tcp", instance.endpoints().get(0).name()));
        MusterClient client = cluster.client();
        client.writeDirect(Change.register(instance.metadata(Check.METADATA_KEY, check.toJson())));

        Browser browser = open(cluster.node(1), "services/default/checked");

        browser.awaitText("its check fails (refused, seen by alpha); no checker of the group default runs its check");
        browser.awaitText("Next: Start muster checker for its group");
        browser.awaitText("1 health check does not run");
        browser.go("checks");
        browser.awaitTexts("td[data-title='Not run']", "1");
        browser.awaitText("checked-1: its check fails (refused, seen by alpha)");
        client.writeDirect(Change.deregister(instance.key()));
        await().until(browser::text, text -> !text.contains("does not run"));
    }

    @Test
    @Tag("system")
    void locksAreNoServices(TestCluster cluster) {
        String owner = "<b>report</b> on host-1";
        MusterLock lock = cluster.client().lock(LockRequest.of("nightly-report").owner(owner));
        open(cluster.node(1), "services?name=nightly").awaitText("0 services");

        Browser browser = open(cluster.node(1), "locks");
        browser.awaitText("nightly-report");
        browser.awaitTexts("td[data-title=Holder]", owner);
        browser.awaitTexts("td[data-title=Token]", Long.toString(lock.token()));
        browser.awaitTexts("td[data-title=Waiters]", "0");

        MusterClient other = cluster.client();
        CompletableFuture<Void> waiter = CompletableFuture.runAsync(() ->
                other.lock(LockRequest.of("nightly-report").maxWait(RETRIES)).close());
        browser.awaitTexts("td[data-title=Waiters]", "1");

        lock.close();
        waiter.join();
        await().until(browser::text, text -> !text.contains("nightly-report"));
    }

    @Test
    @Tag("system")
    void oneClickShowsWhyAnInstanceIsMissing(TestCluster cluster) throws IOException, InterruptedException {
        MusterClient client = cluster.client();
        for (int i = 1; i <= 4; i++) {
            client.writeDirect(Change.register(instance("missing", i)));
        }
        client.writeDirect(Change.deregister(instance("missing", 2).key()));
        client.writeDirect(Change.update(
                instance("missing", 3).key(), InstanceUpdate.none().status(InstanceStatus.DRAINING)));
        registerForOneSecond(cluster.node(1), "missing", "missing-5");

        Browser browser = open(cluster.node(1), "");
        browser.awaitText("1 lost");
        browser.click("missing");
        browser.awaitText("It expired: lease ");
        browser.awaitText("10.0.0.9:8080");
        browser.evaluate("document.querySelector('.card details').open = true");

        Map<String, String> shown = new TreeMap<>();
        for (JsonElement row : browser.evaluate("[...document.querySelectorAll('tr.note')]"
                        + ".map(row => [row.previousSibling.querySelector('a').innerText,"
                        + " row.querySelector('.sentence').textContent])")
                .getAsJsonArray()) {
            shown.put(
                    row.getAsJsonArray().get(0).getAsString(),
                    row.getAsJsonArray().get(1).getAsString());
        }
        assertThat(shown).as("healthy rows say nothing").containsOnlyKeys("missing-2", "missing-3", "missing-5");
        Map<String, String> words = explained(cluster, "missing");
        words.replaceAll((id, text) -> text.replaceAll("in its (\\d+)000 ms", "within $1 s"));
        assertThat(words).as("the words of the command").containsAllEntriesOf(shown);
    }

    @Test
    @Tag("system")
    void instancesCanBeSearchedAndSorted(TestCluster cluster) {
        List<Change> changes = new ArrayList<>();
        for (int i = 1; i <= 30; i++) {
            changes.add(Change.register(instance("large", i).zone(i % 2 == 0 ? "even" : "odd")));
        }
        cluster.client().writeAll(changes);
        Browser browser = open(cluster.node(1), "services/default/large");
        browser.awaitText("30 of 30 rows");
        assertThat(browser.texts("td.name")).startsWith("large-1", "large-2", "large-3");
        browser.awaitText("8 of 30 lanes");
        browser.fill("find", "even 10.0.0.1");
        browser.awaitText("5 of 30 rows");
        browser.click("Instance");
        browser.click("Instance ↑");
        browser.awaitText("Instance ↓");
        assertThat(browser.evaluate("[...document.querySelectorAll('td.name a')].map(link => link.innerText).join()")
                        .getAsString())
                .isEqualTo("large-18,large-16,large-14,large-12,large-10");
    }

    @Test
    @Tag("system")
    void aLeaderThatChangesAllTheTimeIsAProblem(TestCluster cluster) {
        for (int i = 0; i < 4; i++) {
            TestNode next = cluster.followers().get(0);
            // On a busy machine, an election can follow the transfer at once.
            await("the follower leads").atMost(RETRIES).untilAsserted(() -> {
                send(next, "POST", "/v1/leader", "{\"node\":\"" + next + "\"}");
                assertThat(cluster.awaitLeader()).isEqualTo(next);
            });
        }
        Browser browser = open(cluster.node(1), "");
        browser.awaitText("The nodes have elected a leader");
        assertThat(browser.text()).doesNotContain("nodes serve");
    }

    @Test
    @Tag("system")
    void aKilledServiceIsShownUntilItsKeeperHasStartedItAgain(TestCluster cluster) throws IOException {
        Path ready = Files.createFile(host.folder().resolve("ready"));
        host.manifest("kept", """
            argv: [/bin/sleep, 1000]
            register: {service: kept, endpoints: {http: {host: 127.0.0.1, port: 8080}}}
            ready: {exec: [/usr/bin/test, -e, %s], every: 100ms}
            """.formatted(ready));
        host.manifest("broken", """
            argv: [/bin/false]
            register: {service: broken, endpoints: {http: {host: 127.0.0.1, port: 8081}}}
            ready: {exec: [/bin/false]}
            restart: {budget: 0}
            """);
        host.keeper(cluster);
        Browser browser = open(cluster.node(1), "services/default/kept");
        browser.awaitText("Lookups return 1 instance");

        Files.delete(ready);
        ProcessHandle.of(host.pid("kept")).orElseThrow().destroyForcibly();
        browser.awaitText("restarting");
        assertThat(browser.text())
                .contains("Lookups return 0 instances", "Its process ended, and its keeper restarts it");

        Files.createFile(ready);
        browser.awaitText("Lookups return 1 instance");
        browser.click("Keepers");
        browser.awaitText("ended, is restarted");
        browser.awaitTexts("td.state .bad", "failed");
        assertThat(browser.texts("tr")).anySatisfy(row -> assertThat(row).contains("broken", "failed", "is given up"));
        assertThat(browser.text()).doesNotContainPattern("#\\d+]");
    }

    @Test
    @Tag("system")
    void theLastChangeOfTheLeaderHasItsReason(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        Browser browser = open(cluster.followers().get(0), "");
        cluster.admin().transferLeadership(cluster.followers().get(0).name());
        browser.awaitText("replaced " + leader + " as the leader");
        browser.awaitText("Reason: operator request.");
    }

    @Test
    @Tag("system")
    void lostNodesAndTheNewLeaderAppearWithoutAReload(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers = cluster.followers();
        Browser browser = open(followers.get(0), "");
        browser.awaitText("Last change of the leader");
        leader.kill();
        browser.awaitText("replaced " + leader + " as the leader");
        browser.awaitText("The election began after");
        browser.awaitText(leader + " does not answer");
        browser.awaitTrue("document.querySelector('.diagram .node.bad .name').textContent === '" + leader + "'");
        browser.awaitTrue("/ leads;.* lag 0/.test(document.querySelector('.diagram').ariaLabel)");

        followers.get(1).kill();
        browser.awaitText("this node reaches 1 of 3 nodes, and 2 are needed");
        browser.click("Events");
        browser.awaitText("leader changed");
    }

    @Test
    @Tag("system")
    void oneOfAThousandServicesWithManyChangesIsFound(TestCluster cluster) {
        registerAThousandServices(cluster.client());
        cluster.startSteadyWrites(20).awaitMore(20);
        Browser browser = open(cluster.node(1), "services");
        browser.awaitText("many-1");
        browser.evaluate("document.querySelector('input').focus()");
        browser.type("many-777");
        await().until(browser::text, text -> text.contains("All 1\n") && text.contains("many-777"));
        assertThat(browser.evaluate("location.hash").getAsString()).isEqualTo("#/services?name=many-777");
    }

    static void registerAThousandServices(MusterClient client) {
        List<Change> changes = new ArrayList<>();
        for (int i = 1; i <= 1_000; i++) {
            changes.add(Change.register(instance("many-" + i, 1)));
            if (changes.size() == 100) {
                client.writeAll(changes);
                changes.clear();
            }
        }
    }

    private static Browser open(TestNode node, String view) {
        return BROWSER.open(node, view);
    }

    private static int httpPort(TestNode node) {
        return node.port() + 2;
    }

    private static ServiceInstance instance(String service, int number) {
        return ServiceInstance.of(service, service + "-" + number).endpoint("http", "10.0.0." + number, 8080);
    }

    /** Registers an instance whose lease nobody renews. Tries again if the lease ends before the registration arrives. */
    static void registerForOneSecond(TestNode node, String service, String id) {
        await().atMost(RETRIES).pollDelay(Duration.ZERO).untilAsserted(() -> registerWithNewLease(node, service, id));
    }

    private static void registerWithNewLease(TestNode node, String service, String id)
            throws IOException, InterruptedException {
        String lease = JsonParser.parseString(send(node, "POST", "/v1/leases", "{\"ttlMillis\":1000}"))
                .getAsJsonObject()
                .get("lease")
                .getAsString();
        send(node, "PUT", "/v1/services/" + service + "/" + id, """
            {"lease":%s,"endpoints":[{"name":"http","protocol":"http","host":"10.0.0.9","port":8080}]}\
            """.formatted(lease));
    }

    static String send(TestNode node, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort(node) + path))
                .method(method, BodyPublishers.ofString(body))
                .build();
        var response = HTTP.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    /** Returns what "muster explain" says about each instance of the service. */
    private static Map<String, String> explained(TestCluster cluster, String service) {
        String endpoints = String.join(",", cluster.endpoints());
        InProcessCli.Result result =
                InProcessCli.run(Map.of(), "explain", service, "--write-out=json", "--endpoints=" + endpoints);
        assertThat(result.exitCode()).as(result.err()).isZero();
        Map<String, String> texts = new TreeMap<>();
        JsonParser.parseString(result.out())
                .getAsJsonObject()
                .getAsJsonArray("instances")
                .forEach(line -> texts.put(
                        line.getAsJsonObject().get("id").getAsString(),
                        line.getAsJsonObject().get("explanation").getAsString()));
        return texts;
    }
}
