// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import static dev.muster.tests.originals.EurekaClient.JSON;
import static dev.muster.tests.originals.EurekaClient.XML;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Seeds;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The bridge answers as a real Eureka server does, except for what the manual lists. */
@ClusterTest(nodes = 1, embedded = true, settings = "eureka=on")
@Tag("system")
final class EurekaComparisonTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final int RANDOM_STEPS = 200;
    private static final List<String> STATUSES = List.of("UP", "DOWN", "STARTING", "OUT_OF_SERVICE");

    @Test
    @Timeout(300)
    void theManualListsEachDifference(TestCluster cluster) throws IOException {
        URI eureka =
                cluster.closedWithCluster(new EurekaServer(cluster.folder())).awaitReady();
        URI muster = URI.create("http://127.0.0.1:" + (cluster.awaitLeader().port() + HTTP_PORT_OFFSET));
        Comparison both = new Comparison(new EurekaProtocol(), eureka, muster);

        registrations(both);
        registrationsInXml(both);
        refusedRegistrations(both, eureka, muster);
        statuses(both);
        otherCalls(both);
        expiry(both, List.of(eureka, muster));
        randomCalls(both, eureka, new Random(Seeds.of(ClusterTest.SEED_PROPERTY)));
        lists(both);

        assertThat(listedDifferences().problems(both.differences())).isEmpty();
    }

    private static ListedDifferences listedDifferences() throws IOException {
        return ListedDifferences.of("eureka.md")
                .row("Names", "^unusable: name;.* status: 204 -> 400")
                .row("Ids", "^(host as id|Amazon);.*instanceId: absent -> ")
                .row("Ports", "^unusable: (port 0|no port);.* status: 204 -> 400", "^disabled: .*\\.port\\.")
                .row("Hosts", "^unusable: host;.* status: 204 -> 400")
                .row("VIP addresses", "^(no addresses|XML);.*ipAddress: (absent|\"\"|\\{}) -> \"orders\"")
                .row(
                        "Metadata",
                        "metadata\\.weight: absent -> \"100\"",
                        "^Amazon;.* body.instance.metadata.zone: absent -> \"eu-west-1a\"",
                        "^no metadata;.*metadata.@class: .* -> absent",
                        "^unusable: metadata;.* status: 204 -> 400")
                .row(
                        "Other fields",
                        "^rare fields;.*\\.(countryId|sid|isCoordinatingDiscoveryServer): ",
                        "^Amazon;.*ami-id: .* -> absent",
                        "^own override;.*tatus: \"OUT_OF_SERVICE\" -> ",
                        "^XML;.*homePageUrl: .* -> absent",
                        "actionType: \"ADDED\" -> \"MODIFIED\"",
                        "overriddenStatus: absent -> ")
                .row("Incomplete registrations", "^incomplete: .* status: 400 -> 204")
                .row(
                        "Status",
                        "^own drain;.*\\.status: ",
                        "^small letters;.*status: (404 -> 200|.* -> \"UP\")",
                        "^UNKNOWN;.*tatus: \"UNKNOWN\" -> \"DOWN\"",
                        "^UNKNOWN; PUT.* status: 404 -> 200",
                        "^unusable: status;.* status: 204 -> 400")
                .row(
                        "Overrides",
                        "^same status;.*overriddenStatus: \"UNKNOWN\" -> \"UP\"",
                        "^end of override;.*\\.status: \"UNKNOWN\" -> \"UP\"")
                .row(
                        "The list of changes",
                        "^changes;.* body.applications.application\\[[^]]*](\\.instance\\[.*])?: (absent -> |.* -> absent$)")
                .row(
                        "Errors",
                        "header.x-muster-error: absent -> ",
                        "; body: \".*Not Found.*\" -> \"\"$",
                        "header.content-type: .* -> \"text/plain; charset=utf-8\"",
                        "^no (id|JSON);.*; body: ",
                        "^wrong status;.* status: 500 -> 400")
                .row(
                        "Headers",
                        "header.(cache-control|x-content-type-options): absent -> ",
                        "; (POST|PUT|DELETE) .*header.content-type: .* -> \"application/json\"")
                .row("Not supported", "^unsupported;.* status: 200 -> 501");
    }

    private static void registrations(Comparison both) {
        EurekaClient client = new EurekaClient("ORDERS", "host-1:orders:8080");
        live(both, "usual", client, "");
        live(both, "group", client, "appGroupName: SHOP");
        live(
                both,
                "no addresses",
                client,
                "vipAddress: null, secureVipAddress: null, homePageUrl: null, healthCheckUrl: null");
        live(both, "rare fields", client, "countryId: 2, sid: s1, isCoordinatingDiscoveryServer: 'true'");
        live(both, "no status", client, "status: null");
        live(both, "small letters", client, "status: up");
        live(both, "no lease", client, "leaseInfo: null");
        live(both, "lease 0", client, "leaseInfo: {durationInSecs: 0, renewalIntervalInSecs: 0}");
        live(both, "slow heartbeats", client, "leaseInfo: {durationInSecs: 100, renewalIntervalInSecs: 150}");
        live(both, "no metadata", client, "metadata: null");
        live(both, "metadata", client, "metadata: {zone: a, weight: '5', empty: '', lines: 'a\\nb', marks: '<&>ä'}");
        live(both, "both ports", client, "securePort: {$: 8443, '@enabled': true}");
        live(both, "port without enabled", client, "port: {$: '8080'}, securePort: {$: 443}");
        live(
                both,
                "disabled: port",
                client,
                "port: {$: 80, '@enabled': false}, securePort: {$: 8443, '@enabled': true}");
        live(both, "disabled: both", client, "port: {$: 8080, '@enabled': false}");
        live(both, "IPv6", client, "hostName: '[2001:db8::1]', ipAddr: '2001:db8::1'");
        live(both, "host of digits", client, "hostName: '123456789012'");
        live(both, "host as id", new EurekaClient("ORDERS", "host-1"), "instanceId: null");
        for (String id : List.of("orders:", "[2001:db8::1]:orders:8080", "my orders", "a+b", "x".repeat(200))) {
            live(both, "unusual id", new EurekaClient("ORDERS", id), "");
        }
        live(both, "Amazon", new EurekaClient("ORDERS", "i-01"), """
                instanceId: null, dataCenterInfo: {'@class': com.netflix.appinfo.AmazonInfo, name: Amazon,
                metadata: {instance-id: i-01, availability-zone: eu-west-1a, ami-id: ami-01}}""");
    }

    /** Clients for Go write each field, also those that are not set. */
    private static void registrationsInXml(Comparison both) {
        EurekaClient client = new EurekaClient("ORDERS", "x1");
        live(both, "XML", client, client.post(XML, """
                <instance><instanceId>x1</instanceId><hostName>host-1</hostName><app>ORDERS</app><ipAddr>192.0.2.1</ipAddr>
                <vipAddress>vip</vipAddress><secureVipAddress></secureVipAddress><status>UP</status><homePageUrl/>
                <port>8080</port><securePort enabled="false">443</securePort><dataCenterInfo><name>MyOwn</name></dataCenterInfo>
                <leaseInfo><durationInSecs>0</durationInSecs></leaseInfo><metadata><empty/><team>red</team></metadata>
                </instance>"""));
    }

    private static void live(Comparison both, String step, EurekaClient client, String changes) {
        live(both, step, client, client.register(changes));
    }

    /** The whole life of an instance. */
    private static void live(Comparison both, String step, EurekaClient client, Request registration) {
        assertThat(both.send(step, registration).original().status()).as(step).isEqualTo(204);
        both.send(step, client.call("PUT", "?status=UP&lastDirtyTimestamp=1000"));
        for (String form : List.of(JSON, XML)) {
            both.send(step, client.call("GET", "").withHeader("Accept", form));
        }
        both.send(step, client.call("DELETE", ""));
        both.send(step, client.call("GET", ""));
    }

    private static void refusedRegistrations(Comparison both, URI eureka, URI muster) {
        EurekaClient client = new EurekaClient("ORDERS", "r1");
        EurekaClient spaced = new EurekaClient("MY%20ORDERS", "r1");
        both.send("unusable: port 0", client.register("port: {$: 0, '@enabled': true}"));
        both.send("unusable: no port", client.register("port: null"));
        both.send("unusable: host", client.register("hostName: '0.0.0.0', ipAddr: '0.0.0.0'"));
        both.send("unusable: status", client.register("status: SLEEPING"));
        both.send("unusable: metadata", client.register("metadata: {large: " + "x".repeat(5_000) + "}"));
        both.send("unusable: name", spaced.register("app: 'MY ORDERS'"));
        both.send("incomplete: app", client.register("app: null"));
        both.send("incomplete: data center", client.register("dataCenterInfo: null"));
        both.send("incomplete: host", client.register("hostName: null"));
        both.send("no id", client.register("instanceId: null, hostName: null"));
        both.send("no JSON", client.post(JSON, "{"));
        for (URI server : List.of(eureka, muster)) {
            List.of(client, spaced)
                    .forEach(registered -> registered.call("DELETE", "").sendTo(server));
        }
    }

    private static void statuses(Comparison both) {
        EurekaClient client = new EurekaClient("ORDERS", "s1");
        Request up = client.register("");
        Request heartbeat = client.call("PUT", "?status=STARTING&lastDirtyTimestamp=1000");
        Request outOfService = client.call("PUT", "/status?value=OUT_OF_SERVICE");
        for (String first : List.of("STARTING", "DOWN")) {
            follow(
                    both,
                    "warm up",
                    client,
                    client.register("status: " + first),
                    client.call("PUT", "/status?value=UP"),
                    heartbeat);
        }
        follow(both, "late", client, up, client.register("status: STARTING, lastDirtyTimestamp: '999'"), heartbeat);
        follow(both, "lost change", client, up, client.call("PUT", "?lastDirtyTimestamp=1001"));
        follow(both, "drain", client, up, outOfService, up, client.call("DELETE", "/status?value=UP"));
        follow(both, "end of override", client, up, outOfService, client.call("DELETE", "/status"));
        follow(both, "UNKNOWN", client, up, client.call("PUT", "/status?value=UNKNOWN"));
        follow(both, "UNKNOWN", client, client.register("status: UNKNOWN"), heartbeat);
        follow(both, "own drain", client, up, client.register("status: OUT_OF_SERVICE"));
        follow(both, "own drain", client, client.register("status: OUT_OF_SERVICE"), up);
        follow(both, "no override", client, client.register("status: DOWN"), client.call("DELETE", "/status?value=UP"));
        follow(both, "same status", client, up, client.call("PUT", "/status?value=UP"));
        follow(both, "own override", client, client.register("overriddenStatus: OUT_OF_SERVICE"));
        follow(both, "wrong status", client, up, client.call("PUT", "/status?value=SLEEPING"));
    }

    /** Compares the instance after each request, and then removes it. */
    private static void follow(Comparison both, String step, EurekaClient client, Request... requests) {
        for (Request request : requests) {
            both.send(step, request);
            both.send(step, client.call("GET", ""));
        }
        both.send(step, client.call("DELETE", ""));
    }

    private static void otherCalls(Comparison both) {
        EurekaClient client = new EurekaClient("ORDERS", "c1");
        both.send("other calls", client.register(""));
        both.send("other calls", EurekaClient.read("apps/orders", JSON));
        both.send("other calls", EurekaClient.read("apps/ORDERS/", XML));
        both.send("other calls", Request.of("GET", "/eureka/apps/ORDERS"));
        both.send("other calls", EurekaClient.read("apps/BILLING", JSON));
        for (String path : List.of("vips/vip", "svips/vip", "instances/c1")) {
            both.send("unsupported", EurekaClient.read(path, JSON));
        }
        both.send("unsupported", client.call("PUT", "/metadata?team=red"));
        both.send("other calls", client.call("DELETE", ""));
    }

    private static void expiry(Comparison both, List<URI> servers) {
        EurekaClient client = new EurekaClient("SILENT", "e1");
        both.send("expiry", client.register("leaseInfo: {durationInSecs: 1}"));
        for (URI server : servers) {
            await("the lease ends at " + server)
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> EurekaClient.read("apps/SILENT", JSON)
                                    .sendTo(server)
                                    .status()
                            == 404);
        }
        both.send("expiry", client.call("PUT", ""));
    }

    /** Leaves out the calls after which the two would have another state; {@link #statuses} has those. */
    private static void randomCalls(Comparison both, URI eureka, Random random) {
        for (int i = 0; i < RANDOM_STEPS; i++) {
            String app = "APP" + random.nextInt(2);
            EurekaClient client = new EurekaClient(app, app + ":" + random.nextInt(3));
            String status = STATUSES.get(random.nextInt(STATUSES.size()));
            String current = status(client.call("GET", "").sendTo(eureka));
            // Near the timestamps of the last steps, so that some are older and some newer.
            int time = 1_000 + i + random.nextInt(60);
            Request request = switch (random.nextInt(8)) {
                case 0, 1, 2 ->
                    isOwnDrain(current, status)
                            ? client.call("GET", "")
                            : client.register("status: %s, lastDirtyTimestamp: '%d', metadata: {step: '%d'}"
                                    .formatted(status, time, i));
                case 3, 4 -> client.call("PUT", "?status=" + status + "&lastDirtyTimestamp=" + time);
                case 5 ->
                    status.equals(current) ? client.call("GET", "") : client.call("PUT", "/status?value=" + status);
                case 6 -> client.call("DELETE", "/status?value=" + status);
                default -> client.call("DELETE", "");
            };
            String step = "random " + i + " (" + current + ", " + status + ")";
            both.send(step, request);
            both.send(step, EurekaClient.read("apps/" + app, random.nextBoolean() ? JSON : XML));
        }
    }

    private static boolean isOwnDrain(String current, String reported) {
        return !current.equals(reported) && List.of("UP", "OUT_OF_SERVICE").containsAll(List.of(current, reported));
    }

    private static String status(Answer instance) {
        return instance.status() != 200
                ? "absent"
                : instance.json()
                        .getAsJsonObject()
                        .getAsJsonObject("instance")
                        .get("status")
                        .getAsString();
    }

    /** Runs last and once: Muster reuses a list for a second. */
    private static void lists(Comparison both) {
        both.send("lists", new EurekaClient("BILLING", "b1").register(""));
        for (String form : List.of(JSON, XML)) {
            both.send("lists", EurekaClient.read("apps", form));
            both.send("changes", EurekaClient.read("apps/delta", form));
        }
    }
}
