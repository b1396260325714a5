// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.DoomedHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Changes of instances in the console. The setting gives it a cluster of its own, whose access it can restrict. */
@ClusterTest(embedded = true, nodes = 1, settings = "http.hosts=changes.example.com")
@Tag("nightly")
final class ConsoleChangesTest {
    private static final Duration TTL = Duration.ofSeconds(3);

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @Test
    void changesNeedAConfirmation(TestCluster cluster) {
        MusterClient client = cluster.client();
        Browser browser = registerAndOpen(cluster, "edited");
        browser.click("Deregister");
        browser.awaitText("It is the last instance of edited that gets calls");
        browser.click("Cancel");

        browser.click("Set weight");
        browser.fill("weight", "7");
        browser.click("Set weight");
        browser.awaitText("weight: 100 → 7");

        browser.click("Add entry");
        browser.fill("name", "team");
        browser.click("Save");
        browser.awaitText("The entry team exists");
        browser.fill("name", "muster.check");
        browser.click("Save");
        browser.awaitText("are reserved");
        browser.fill("name", "tier");
        browser.fill("value", "gold");
        browser.click("Save");
        browser.awaitTexts(".metadata dt", "muster.owner", "team", "tier");
        browser.clickAndConfirm("Remove");
        browser.awaitTexts(".metadata dt", "muster.owner", "tier");
        assertThat(client.lookup("edited").instances().get(0).metadata())
                .isEqualTo(Map.of("muster.owner", "files", "tier", "gold"));

        browser.clickAndConfirm("Drain");
        browser.awaitText("a is draining.");
        assertThat(client.lookup("edited").instances()).isEmpty();
        browser.clickAndConfirm("Undo draining");
        browser.awaitTexts(".verdict .badge", "serves");
        browser.clickAndConfirm("Deregister");
        browser.awaitTexts(".verdict .badge", "removed");
    }

    @Test
    void aConfirmationDoesNotHitTheNextProcess(TestCluster cluster) {
        Browser browser = registerAndOpen(cluster, "replaced");
        browser.click("Deregister");
        cluster.client().writeDirect(Change.register(instance("replaced").version("successor")));
        browser.awaitText("successor");

        browser.click("Deregister");

        browser.awaitTrue("document.querySelector('dialog .error, .messages p')");
        assertThat(browser.text()).contains("Nothing was changed.", "another process has taken its name");
        assertThat(cluster.client().lookup("replaced").instances()).hasSize(1);
    }

    @Test
    void aChangeWithoutAnAnswerIsNotReportedAsFailed(TestCluster cluster) {
        Browser browser = registerAndOpen(cluster, "unanswered");
        browser.evaluate("""
            const original = fetch;
            window.fetch = (url, options) =>
              original(url, options).then((response) => (options.method === 'GET' ? response : Promise.reject(new Error())));
            true\
            """);
        browser.clickAndConfirm("Drain");
        browser.awaitText("It is not known whether the change was made");
        browser.awaitTexts(".verdict .badge", "draining");
        browser.awaitTexts("dialog button", "Close");
        browser.click("Close");
        browser.awaitTexts("dialog");
    }

    @Test
    void aFailureIsReportedAfterItsDialogWasClosed(TestCluster cluster) {
        Browser browser = registerAndOpen(cluster, "impatient");
        browser.evaluate("""
            const original = fetch;
            window.fetch = (url, options) =>
              options.method === 'GET' ? original(url, options) : new Promise((done, fail) => (window.fail = fail));
            true\
            """);
        browser.clickAndConfirm("Drain");
        browser.click("Close");
        browser.awaitTexts("dialog");
        browser.evaluate("fail(); true");
        browser.awaitTrue("/Drain a.*not known/s.test(document.querySelector('dialog')?.innerText)");
    }

    @Test
    void aRequestThatArrivesTwiceIsNotReportedAsRefused(TestCluster cluster) {
        Browser browser = registerAndOpen(cluster, "repeated");
        browser.evaluate("""
            const original = fetch;
            window.fetch = (url, options) =>
              original(url, options).then((response) => (options.method === 'GET' ? response : original(url, options)));
            true\
            """);
        browser.clickAndConfirm("Remove");
        browser.awaitText("The metadata of a has changed.");
        browser.go("nodes");
        browser.clickAndConfirm("Write a snapshot");
        browser.awaitText("is durable");
    }

    @Test
    void aRefusalDoesNotDenyAnEarlierAttempt(TestCluster cluster) {
        Browser browser = registerAndOpen(cluster, "undecided");
        browser.evaluate("""
            const original = fetch;
            const statuses = [504, 503];
            const error = { code: 'x', message: 'no majority', hint: 'see Retry-After' };
            window.fetch = async (url, options) =>
              options.method === 'GET' ? original(url, options) : Response.json(error, { status: statuses.shift() });
            true\
            """);
        browser.clickAndConfirm("Drain");
        browser.awaitText("It is not known whether");
        browser.click("Close");
        browser.awaitTexts("dialog");
        browser.clickAndConfirm("Drain");
        browser.awaitText("No majority.");
        assertThat(browser.texts("dialog").get(0))
                .contains("An earlier one may still take effect")
                .doesNotContain("Nothing was changed", "Retry-After");
    }

    @Test
    void aNodeWithoutAMajorityShowsGreyDataAndLinksToTheOthers(TestCluster cluster) {
        Browser browser = registerAndOpen(cluster, "cut-off");
        editNodes(browser, "nodes.push(...[2, 3].map((i) => ({ node: 'n' + i, address: `127.0.0.${i}:7440` })))");
        browser.awaitText("reaches 1 of 3 nodes");
        assertThat(browser.texts(".stale h1, .health .hint a")).hasSize(3).startsWith("n2", "n3");
    }

    @Test
    void theFirstElectionIsNoSignOfTrouble(TestCluster cluster) {
        Browser browser = registerAndOpen(cluster, "founded");
        String counted = """
            import('./data/leader-changes.js').then(async ({ leaderEvents, recentLeaderChanges }) => {
              recentLeaderChanges([]);
              const events = await leaderEvents();
              return `${recentLeaderChanges([])} of ${events.length}`;
            })\
            """;
        assertThat(browser.evaluate(counted).getAsString()).isEqualTo("0 of 1");
    }

    @Test
    void failingWritesAreTheFirstFindingAndNoOtherSaysThatTheRegistryWorks(TestCluster cluster) {
        Browser browser = BROWSER.open(cluster.node(1), "nodes");
        String findings = """
            import('./frame/node-findings.js').then(({ nodeFindings }) => {
              const follower = { role: 'follower', ready: true, warnings: [], urgentWarnings: [], unreachablePorts: [] };
              const leader = { ...follower, role: 'leader', grey: 'writes fail', leaderFaults: ['stalled commits'] };
              const nodes = [{ node: 'n1' }, { node: 'n2', status: leader }, { node: 'n3', status: follower }];
              return nodeFindings(nodes, 0).map(({ level, text }) => `${level}: ${text}`).join('\\n');
            })\
            """;
        assertThat(browser.evaluate(findings).getAsString().lines())
                .containsExactly("bad: Writes fail, because the leader n2 cannot commit.", "warn: n1 does not answer.");
    }

    @Test
    void weightZeroIsNotHealthy(TestCluster cluster) throws Exception {
        cluster.client().writeDirect(Change.register(instance("weightless")));
        ConsoleTest.send(cluster.node(1), "PATCH", "/v1/services/weightless/a", "{\"weight\":0}");
        Browser browser = BROWSER.open(cluster.node(1), "services?name=weightless");
        browser.awaitTexts("td.state, td[data-title=Serving]", "down", "1 of 1 1 with weight 0");
        assertThat(run(cluster, "services", "ls", "--troubled").out()).contains("weightless", "WEIGHT 0");
    }

    @Test
    void anInterruptedAcknowledgementSaysHowFarItGot(TestCluster cluster) {
        List<String> services = IntStream.range(0, 130).mapToObj(i -> "s-" + i).toList();
        DoomedHost.register(cluster, "10.0.9.3", services, TTL);
        Browser browser = BROWSER.open(cluster.node(1), "hosts?host=10.0.9.3");
        browser.click("Acknowledge");
        browser.evaluate("window.original = fetch; window.fetch = () => Promise.reject(new Error()); true");
        browser.click("Acknowledge");
        browser.awaitTexts("dialog strong", "Nothing was changed.");

        browser.evaluate("""
            let posts = 0;
            window.fetch = async (url, options) =>
              options.method === 'POST' && posts++ ? Response.json({}, { status: 429 }) : original(url, options);
            true\
            """);
        browser.click("Acknowledge");
        browser.awaitTexts("dialog strong", "128 losses are acknowledged. Nothing else was changed.");
    }

    @Test
    void buttonsFollowThePermissionsOfTheToken(TestCluster cluster) throws IOException {
        cluster.client().writeDirect(Change.register(instance("mine")));
        cluster.client().writeDirect(Change.register(instance("theirs")));
        DoomedHost.register(cluster, "10.0.9.1", List.of("mine", "other-1"), TTL);
        DoomedHost.register(cluster, "10.0.9.2", List.of("other-2", "mine"), TTL);
        Path token = cluster.folder().resolve("alice.token");
        access(cluster, "grant", "admin", "operator");
        access(cluster, "token", "admin");
        access(cluster, "set-role", "team", "read:default/*", "register:default/mine");
        access(cluster, "grant", "alice", "team");
        access(cluster, "token", "alice", "--out=" + token);
        access(cluster, "restrict");
        try {
            Browser browser = BROWSER.open(cluster.node(1), "services/default/theirs");
            browser.awaitText("This cluster needs a token");
            for (String theme : List.of("dark", "light")) {
                browser.preferColors(theme);
                assertThat(Barriers.of(browser)).as(theme).isEmpty();
            }
            browser.fill("token", Files.readString(token).strip());
            browser.click("Continue");
            browser.awaitTexts(".actions button:disabled", "Drain", "Set weight", "Deregister");

            browser.go("nodes");
            browser.awaitTexts("button:disabled", "Write a snapshot");

            browser.go("hosts?host=10.0.9.1");
            browser.click("Acknowledge");
            browser.awaitText("Acknowledge 1 of 2 losses");
            browser.click("Acknowledge");
            browser.awaitText("1 loss is acknowledged. Others are not");
            browser.awaitTexts("button:disabled", "Start maintenance", "Acknowledge");

            browser.go("hosts?host=10.0.9.2");
            browser.awaitTexts("td.state", "lost", "lost");
            InProcessCli.Result partly =
                    run(cluster, "losses", "acknowledge", "--host=10.0.9.2", "--token-file=" + token);
            assertThat(partly.out()).isEqualTo("acknowledged 1 loss\n");
            assertThat(partly.err()).contains("left 1 loss");
            assertThat(partly.exitCode()).isEqualTo(4);

            browser.go("services/default/mine");
            browser.clickAndConfirm("Drain");
            browser.awaitText("by alice");
            browser.click("Sign out");
            browser.awaitText("This cluster needs a token");
        } finally {
            access(cluster, "open");
        }
    }

    /** Runs a script on the {@code nodes} of each further status that the page reads. */
    private static void editNodes(Browser browser, String script) {
        browser.evaluate("""
            const original = fetch;
            window.fetch = async (url, options) => {
              const response = await original(url, options);
              if (url !== 'v1/cluster') return response;
              const { nodes } = await response.json();
              %s;
              return Response.json({ nodes }, { headers: response.headers });
            };
            true\
            """.formatted(script));
    }

    private static void access(TestCluster cluster, String... arguments) {
        TestNode node = cluster.node(1);
        List<String> command = new ArrayList<>(List.of("access"));
        command.addAll(List.of(arguments));
        command.add("--token-file=" + node.data().resolve("operator-token"));
        InProcessCli.Result result = run(cluster, command.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    private static InProcessCli.Result run(TestCluster cluster, String... arguments) {
        return InProcessCli.run(Map.of("MUSTER_ENDPOINTS", cluster.node(1).endpoint()), arguments);
    }

    private static Browser registerAndOpen(TestCluster cluster, String service) {
        cluster.client().writeDirect(Change.register(instance(service)));
        Browser browser = BROWSER.open(cluster.node(1), "services/default/" + service + "/a");
        browser.awaitLoaded();
        return browser;
    }

    private static ServiceInstance instance(String service) {
        return ServiceInstance.of(service, "a")
                .endpoint("http", "10.0.0.1", 8080)
                .metadata(Map.of("team", "orders", "muster.owner", "files"));
    }
}
