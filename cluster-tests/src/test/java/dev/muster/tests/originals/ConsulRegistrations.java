// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Compares the calls with which clients register at an agent, and their effects. Consul would run each check without a TTL, so all of
 * them are for its own port.
 */
final class ConsulRegistrations {
    private static final String AGENT = "/v1/agent/";
    private static final String PASSING = "/v1/health/service/shop?passing";
    private static final List<String> EFFECTS = List.of(
            AGENT + "services",
            AGENT + "checks",
            "/v1/health/service/shop",
            PASSING,
            "/v1/health/checks/shop",
            "/v1/catalog/service/shop");
    private static final String USUAL =
            "'Name': 'shop', 'Address': '192.0.2.1', 'Port': 80, 'Weights': {'Passing': 5, 'Warning': 1}";
    private static final String CHECK = "'Check': {'TTL': '10m', 'Status': 'passing'}";
    private static final List<String> HEARTBEATS = List.of("pass", "warn", "fail");
    private static final int RANDOM_STEPS = 100;

    private final Comparison both;
    private final URI consul;
    private final URI muster;

    ConsulRegistrations(Comparison both, URI consul, URI muster) {
        this.both = both;
        this.consul = consul;
        this.muster = muster;
    }

    /** The names of all steps begin with "agent". */
    void compare(Random random) {
        registrations();
        refusedRegistrations();
        heartbeats();
        maintenance();
        unknownIds();
        missedTtl();
        randomCalls(random);
    }

    private void registrations() {
        live(
                "usual",
                "s1",
                "'ID': 's1', 'Tags': ['v1', 'list=a,b', 'c\\\\'], 'Meta': {'team': 'red'}, %s, %s"
                        .formatted(USUAL, CHECK));
        live("no id", "shop", USUAL + ", " + CHECK);
        live("no status", "s1", "'ID': 's1', %s, 'Check': {'TTL': '10m'}".formatted(USUAL));
        live("no weights", "s1", "'ID': 's1', 'Name': 'shop', 'Address': '192.0.2.1', 'Port': 80, " + CHECK);
        live(
                "no address",
                "s1",
                "'ID': 's1', 'Name': 'shop', 'Port': 80, 'Weights': {'Passing': 5, 'Warning': 1}, " + CHECK);
        live("host name", "s1", "'ID': 's1', %s, %s".formatted(USUAL.replace("192.0.2.1", "s1.invalid"), CHECK));
        live("capitals", "s1", "'ID': 's1', %s, %s".formatted(USUAL.replace("shop", "Shop"), CHECK));
        live("small letters", "s1", "'id': 's1', %s, %s".formatted(USUAL, CHECK).toLowerCase(Locale.ROOT));
        live("nulls", "s1", "'ID': 's1', 'Tags': null, 'Meta': null, 'Checks': null, %s, %s".formatted(USUAL, CHECK));
        live("unusual id", "a:b/c%20d", "'ID': 'a:b/c d', %s, %s".formatted(USUAL, CHECK));
        live("spaces in tags", "s1", "'ID': 's1', 'Tags': [' a', ''], %s, %s".formatted(USUAL, CHECK));
        live(
                "addresses",
                "s1",
                "'ID': 's1', 'TaggedAddresses': {'grpc': {'Address': 'grpc://a', 'Port': 90}}, %s, %s"
                        .formatted(USUAL, CHECK));
        live(
                "own check",
                "s1",
                "'ID': 's1', %s, 'Checks': [{'CheckID': 'ttl', 'TTL': '10m', 'Status': 'warning'}]".formatted(USUAL));
        live(
                "warning weight",
                "s1",
                "'ID': 's1', %s, %s".formatted(USUAL.replace("'Warning': 1", "'Warning': 2"), CHECK));
    }

    /** The whole life of an instance. */
    private void live(String step, String id, String fields) {
        assertThat(change(step, register(fields)).original().status()).as(step).isEqualTo(200);
        both.send("agent " + step, Request.of("GET", AGENT + "service/" + id));
        change(step, put("service/deregister/" + id));
    }

    private void refusedRegistrations() {
        String tcp = "{'TCP': '%s', 'Interval': '1h'}".formatted(consul.getAuthority());
        for (String fields : List.of(
                USUAL,
                USUAL + ", 'Check': " + tcp,
                USUAL + ", 'Checks': [{'TTL': '10m'}, {'TTL': '10m'}]",
                USUAL + ", 'Check': {'TTL': '2h'}",
                "'Name': 'shop', " + CHECK,
                USUAL.replace("shop", "my shop") + ", " + CHECK,
                USUAL + ", 'Meta': {'tags': 'a'}, " + CHECK)) {
            offer("unsupported", fields);
        }
        for (String fields : List.of(
                "'Port': 80, " + CHECK,
                USUAL.replace("192.0.2.1", "0.0.0.0") + ", " + CHECK,
                USUAL + ", 'Check': {'TTL': 'soon'}",
                USUAL + ", 'Check': {'TTL': '10m', 'Status': 'fine'}",
                USUAL + ", {")) {
            offer("invalid", fields);
        }
        offer("port as text", USUAL.replace("80", "'80'") + ", " + CHECK);
        both.send("agent invalid method", Request.of("GET", AGENT + "service/register"));
    }

    /** Compares only the answers, and leaves no instance behind. */
    private void offer(String step, String fields) {
        both.send("agent " + step + " " + fields, register("'ID': 'r1', " + fields));
        List.of(consul, muster).forEach(put("service/deregister/r1")::sendTo);
    }

    private void heartbeats() {
        change("heartbeat", register("'ID': 's1', %s, %s".formatted(USUAL, CHECK)));
        for (String call : List.of("warn", "fail", "pass", "pass")) {
            change("heartbeat " + call, put("check/" + call + "/service:s1"));
        }
        for (String status : List.of("critical", "warning", "passing")) {
            change("update", put("check/update/service:s1", "{'Status': '" + status + "'}"));
        }
        change("invalid update", put("check/update/service:s1", "{'Status': 'fine'}"));
        change("heartbeat fail", put("check/fail/service:s1"));
        change("again", register("'ID': 's1', 'Tags': ['v2'], %s, %s".formatted(USUAL, CHECK)));
        change("note", put("check/pass/service:s1?note=fine"));
        change("heartbeat", put("service/deregister/s1"));
    }

    private void maintenance() {
        change("maintenance", register("'ID': 's1', %s, %s".formatted(USUAL, CHECK)));
        for (String call : List.of(
                "service/maintenance/s1?enable=true&reason=deployment",
                "check/pass/service:s1",
                "service/maintenance/s1?enable=false",
                "service/maintenance/s1?enable=false",
                "service/maintenance/s1?enable=true",
                "check/fail/service:s1",
                "service/maintenance/s1?enable=false")) {
            change("maintenance", put(call));
        }
        change("invalid maintenance", put("service/maintenance/s1"));
        change("maintenance", put("service/maintenance/s1?enable=true"));
        change("maintenance", register("'ID': 's1', 'Tags': ['v2'], %s, %s".formatted(USUAL, CHECK)));
        change("maintenance", put("service/deregister/s1"));
    }

    private void unknownIds() {
        for (String call : List.of("service/deregister/x", "service/maintenance/x?enable=true", "check/pass/x")) {
            change("unknown", put(call));
        }
        both.send("agent unknown", Request.of("GET", AGENT + "service/x"));
    }

    /** The effects of the next heartbeat are awaited and not compared, because they last only as long as the TTL. */
    private void missedTtl() {
        both.send(
                "agent missed",
                register("'ID': 's1', %s, 'Check': {'TTL': '3s', 'Status': 'passing'}".formatted(USUAL)));
        for (URI server : List.of(consul, muster)) {
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> Request.of("GET", PASSING).sendTo(server).body(), "[]"::equals);
        }
        effects("missed");
        for (URI server : List.of(consul, muster)) {
            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                assertThat(put("check/pass/service:s1").sendTo(server).status()).isEqualTo(200);
                assertThat(Request.of("GET", PASSING).sendTo(server).body()).contains("\"s1\"");
            });
        }
        change("missed", put("service/deregister/s1"));
    }

    private void randomCalls(Random random) {
        for (int step = 0; step < RANDOM_STEPS; step++) {
            String id = "r" + random.nextInt(3);
            Request request = switch (random.nextInt(8)) {
                case 0, 1 ->
                    register("'ID': '%s', 'Tags': ['v%d'], %s, 'Check': {'TTL': '10m', 'Status': '%s'}"
                            .formatted(id, random.nextInt(2), USUAL, random.nextBoolean() ? "passing" : "critical"));
                case 2 -> put("service/deregister/" + id);
                case 3, 4 -> put("service/maintenance/" + id + "?enable=" + (random.nextInt(3) == 0));
                default -> put("check/" + HEARTBEATS.get(random.nextInt(HEARTBEATS.size())) + "/service:" + id);
            };
            change("random " + step, request);
        }
    }

    private Comparison.Answers change(String step, Request request) {
        Comparison.Answers answers = both.send("agent " + step, request);
        effects(step);
        return answers;
    }

    private void effects(String step) {
        EFFECTS.forEach(target -> both.send("agent " + step, Request.of("GET", target)));
    }

    private static Request register(String fields) {
        return put("service/register", "{" + fields + "}");
    }

    private static Request put(String call, String json) {
        return put(call).withBody("application/json", json.replace('\'', '"'));
    }

    private static Request put(String call) {
        return Request.of("PUT", AGENT + call);
    }
}
