// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.config.check.Check;
import dev.muster.server.CapturedLog;
import dev.muster.server.Hang;
import dev.muster.server.metrics.MetricsPage.Page;
import dev.muster.server.metrics.Probes;
import dev.muster.server.replica.CatchUpTracker;
import dev.muster.server.rpc.BridgeCallerFactory;
import dev.muster.server.rpc.FileDescriptorShare;
import dev.muster.server.rpc.TestNode;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.server.tls.NodeTls;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpApiTest {
    private static final String ENDPOINT =
            "{\"endpoints\":[{\"name\":\"http\",\"protocol\":\"http\",\"host\":\"10.0.0.1\",\"port\":8080}]";
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static volatile boolean ready;
    private static TestNode node;
    private static HttpPort port;

    @BeforeAll
    static void start() throws IOException {
        node = TestNode.leader();
        Probes probes = new Probes() {
            @Override
            public List<Check> live() {
                return List.of(new Check("disk", true, "takes writes"));
            }

            @Override
            public List<Check> ready() {
                return List.of(new Check("disk", true, "takes writes"), new Check("leader", ready, "none is known"));
            }
        };
        CatchUpTracker catchUp = new CatchUpTracker();
        catchUp.follow(node.replica, () -> ready, new FakeEventLoop());
        port = HttpPort.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                FileDescriptorShare.HTTP_PORT,
                node.server.services().budget(),
                NodeTls.OFF,
                List.of("muster.example", "muster_1"),
                HttpRoutes.all(
                        node.server.localCalls(),
                        "1.0",
                        address -> CompletableFuture.failedFuture(new IOException("no route to " + address)),
                        format -> new Page("text/plain", "up 1\n".getBytes(StandardCharsets.UTF_8)),
                        node.server.services().metrics()::census,
                        probes,
                        new BridgeCallerFactory(node.server, catchUp),
                        Router.NOT_FOUND));
    }

    @AfterAll
    static void stop() {
        port.close();
        node.close();
    }

    @Test
    void leasesAreListedInPages() {
        List<Long> granted = Stream.generate(() -> object(send("POST", "/v1/leases", "{\"ttlMillis\":3600000}"))
                        .get("lease")
                        .getAsLong())
                .limit(3)
                .toList();
        List<Long> listed = new ArrayList<>();
        String token = "";
        do {
            JsonObject page = object(send("GET", "/v1/leases?pageSize=2&pageToken=" + token, ""));
            assertThat(page.getAsJsonArray("leases")).hasSizeBetween(1, 2);
            page.getAsJsonArray("leases")
                    .forEach(lease ->
                            listed.add(lease.getAsJsonObject().get("lease").getAsLong()));
            token = page.get("nextPageToken").getAsString();
        } while (!token.isEmpty());

        assertThat(listed).containsSequence(granted).doesNotHaveDuplicates();
        assertThat(send("GET", "/v1/leases?pageToken=x", "").statusCode()).isEqualTo(400);
    }

    @Test
    void theQuotaOfANamespaceIsSetAndShown() {
        assertThat(send("PUT", "/v1/quota/namespaces/limited", "{\"bytes\":65536}")
                        .statusCode())
                .isEqualTo(200);

        assertThat(send("GET", "/v1/quota", "").body())
                .contains("{\"namespace\":\"limited\",\"instances\":0,\"bytes\":0,\"quotaBytes\":65536,");
        assertThat(send("PUT", "/v1/quota/namespaces/limited", "{\"bytes\":1}").statusCode())
                .isEqualTo(400);
    }

    @Test
    void aRenewalTellsThatAnInstanceWasRemovedOrReplaced() {
        long lease = object(send("POST", "/v1/leases", "{\"ttlMillis\":30000}"))
                .get("lease")
                .getAsLong();
        send("PUT", "/v1/services/counted/a", ENDPOINT + ",\"lease\":" + lease + "}");
        send("PUT", "/v1/services/counted/b", ENDPOINT + ",\"lease\":" + lease + "}");
        assertThat(renewedInstances(lease)).isEqualTo(2);

        send("DELETE", "/v1/services/counted/a", "");
        assertThat(renewedInstances(lease)).isOne();

        send("PUT", "/v1/services/counted/b", ENDPOINT + "}");
        assertThat(renewedInstances(lease)).isZero();
        send("DELETE", "/v1/services/counted/b", "");
    }

    private int renewedInstances(long lease) {
        return object(send("POST", "/v1/leases/" + lease + "/keep-alive", ""))
                .get("instances")
                .getAsInt();
    }

    @Test
    void anInstanceLivesAsLongAsItsLease() {
        JsonObject lease = object(send("POST", "/v1/leases", "{\"ttlMillis\":30000}"));
        String renewal = "/v1/leases/" + lease.get("lease") + "/keep-alive";
        HttpResponse<String> registered =
                send("PUT", "/v1/services/orders/a", ENDPOINT + ",\"lease\":" + lease.get("lease") + "}");
        assertThat(registered.statusCode()).isEqualTo(200);
        assertThat(object(send("GET", "/v1/services/orders", "")).getAsJsonArray("instances"))
                .hasSize(1);
        assertThat(object(send("GET", "/v1/services/orders/a", "")).get("lease"))
                .isEqualTo(lease.get("lease"));
        assertThat(send("POST", renewal, "").statusCode()).isEqualTo(200);
        assertThat(send("DELETE", "/v1/leases/" + lease.get("lease"), "").statusCode())
                .isEqualTo(200);
        assertThat(object(send("GET", "/v1/services/orders", "")).getAsJsonArray("instances"))
                .isEmpty();
        assertError(send("POST", renewal, ""), 404, "LEASE_UNKNOWN");
        assertError(send("GET", "/v1/services/orders/a", ""), 404, "NOT_FOUND");
    }

    @Test
    void fleetHasFlatCountsAndRefusesInvalidRequests() {
        send("PUT", "/v1/services/counted/a", ENDPOINT + "}");

        JsonObject service = object(send(
                        "GET", "/v1/fleet/services?service=counted&conditions=down,healthy&stripSeconds=60,86400", ""))
                .getAsJsonArray("services")
                .get(0)
                .getAsJsonObject();

        assertThat(service.get("serving").getAsInt()).isOne();
        assertThat(service.getAsJsonArray("strips")).hasSize(2);
        for (String path : List.of("", "/hosts", "/losses", "/lanes/counted")) {
            assertThat(send("GET", "/v1/fleet" + path, "").statusCode()).isEqualTo(200);
            assertError(send("GET", "/v1/fleet" + path + "?namespace=a..b", ""), 400, "INVALID");
        }
        for (String path : List.of(
                "services?stripSeconds=0",
                "services?stripSeconds=60,60,60",
                "hosts?pageSize=1001",
                "hosts?host=10.0.0.1:80",
                "losses?group=zz",
                "losses?pageToken=x",
                "lanes/a?seconds=86401")) {
            assertError(send("GET", "/v1/fleet/" + path, ""), 400, "INVALID");
        }
        String key = "{\"service\":\"counted\",\"id\":\"a\"}";
        String acknowledge = "/v1/fleet/losses/acknowledge";
        assertThat(object(send("POST", acknowledge, "{\"losses\":[" + key + "]}"))
                        .get("skipped")
                        .getAsInt())
                .isOne();
        assertError(send("POST", acknowledge, "{\"losses\":[" + key + "," + key + "]}"), 400, "INVALID");
        String typo = "{\"losses\":[" + key.replace("counted", "nope") + "]}";
        assertThat(send("POST", acknowledge, typo).body()).contains("\"skipped\":1");
        assertError(send("POST", acknowledge, "{}"), 400, "INVALID");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/services/selected", "/v1/instances", "/v1/services"})
    void selectorIsAppliedAndConfirmed(String path) {
        send("PUT", "/v1/services/selected/a", ENDPOINT + ",\"metadata\":{\"team\":\"red\"}}");
        send("PUT", "/v1/services/selected/b", ENDPOINT + ",\"metadata\":{\"team\":\"red\",\"old\":\"\"}}");

        JsonObject found = object(send("GET", path + "?selector=team=red&selector=!old", ""));

        assertThat(found.get("selector").getAsString()).isEqualTo("team=red,!old");
        assertThat(found.toString())
                .containsAnyOf("\"id\":\"a\"", "\"instances\":1,")
                .doesNotContain("\"id\":\"b\"");
        assertThat(object(send("GET", path, "")).has("selector")).isFalse();
        assertThat(send("GET", path + "?selector=team==red", "").statusCode()).isEqualTo(400);
    }

    @Test
    void streamRefusesASelector() {
        HttpResponse<String> refused = send(request("GET", "/v1/services/selected?selector=team", "")
                .header("Accept", "text/event-stream")
                .build());

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("none for a stream");
    }

    @Test
    void spellingsOfAnAddressAreOneHost() {
        send("PUT", "/v1/services/spelled/a", ENDPOINT.replace("10.0.0.1", "::1") + "}");
        send("PUT", "/v1/services/spelled/b", ENDPOINT.replace("10.0.0.1", "0:0:0:0:0:0:0:1") + "}");

        assertThat(send("GET", "/v1/fleet/hosts?host=0::1", "").body()).contains("\"instances\":2");
        assertThat(send("GET", "/v1/instances?host=::1", "").body()).contains("\"id\":\"a\"", "\"id\":\"b\"");
    }

    @Test
    void removedInstanceIsExplainedWithItsLastData() {
        send("PUT", "/v1/services/explained/a", ENDPOINT + "}");
        send("PUT", "/v1/services/explained/b", ENDPOINT + "}");
        send("DELETE", "/v1/services/explained/a", "");

        JsonArray instances = object(send("GET", "/v1/explain/explained", "")).getAsJsonArray("instances");
        assertThat(instances).hasSize(2);
        JsonObject removed = instances.get(0).getAsJsonObject();
        assertThat(removed.get("reason").getAsString()).isEqualTo("deregistered");
        assertThat(removed.get("inLookup").getAsBoolean()).isFalse();
        assertThat(removed.get("registered").getAsBoolean()).isFalse();
        assertThat(removed.getAsJsonObject("event").get("type").getAsString()).isEqualTo("instance-deregistered");
        assertThat(removed.getAsJsonArray("endpoints")).hasSize(1);
        assertThat(instances.get(1).getAsJsonObject().get("reason").getAsString())
                .isEqualTo("serving");
        assertThat(object(send("GET", "/v1/explain/explained?id=b", "")).getAsJsonArray("instances"))
                .hasSize(1);
        assertError(send("GET", "/v1/explain/a%20b", ""), 400, "INVALID");
    }

    @Test
    void onlyAnAbsentInstanceIsRegisteredWithThisCondition() {
        String body = ENDPOINT + ",\"absent\":true}";
        assertThat(send("PUT", "/v1/services/locked/holder", body).statusCode()).isEqualTo(200);
        assertError(send("PUT", "/v1/services/locked/holder", body), 409, "CONFLICT");
    }

    @Test
    void renewalOfALockFailsWhenItWasTakenAwayAndItsReleaseEndsTheDelay() {
        JsonObject lock = object(send("POST", "/v1/locks/nightly/acquire", "{\"owner\":\"ann\"}"));
        String handle = "{\"handle\":" + lock.get("handle") + "}";
        assertThat(lock.getAsJsonPrimitive("token").isString()).isTrue();
        assertThat(object(send("POST", "/v1/locks/nightly/renew", handle))
                        .get("validMillis")
                        .getAsInt())
                .isBetween(14_000, 15_000);

        send("DELETE", "/v1/services/nightly/holder?namespace=locks", "");

        assertError(send("POST", "/v1/locks/nightly/renew", handle), 404, "NOT_FOUND");
        assertError(send("POST", "/v1/locks/nightly/acquire", ""), 409, "CONFLICT");
        assertThat(send("POST", "/v1/locks/nightly/release", handle).statusCode())
                .isEqualTo(200);
        assertThat(object(send("POST", "/v1/locks/nightly/acquire", ""))
                        .get("token")
                        .getAsLong())
                .isGreaterThan(lock.get("token").getAsLong());
    }

    @Test
    void waiterLeavesTheQueueWithItsConnection() throws IOException {
        send("POST", "/v1/locks/queued/acquire", "");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
            String request = "POST /v1/locks/queued/acquire?waitMillis=3600000 HTTP/1.1\r\nHost: localhost\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            await().until(() -> waiters("queued") == 1);
        }
        await().until(() -> waiters("queued") == 0);
    }

    @Test
    void requestForALockCanBeRepeatedWithItsKey() {
        HttpRequest request = request("POST", "/v1/locks/repeated/acquire", "")
                .header("Idempotency-Key", "4711")
                .build();

        assertThat(object(send(request)).get("handle"))
                .isNotNull()
                .isEqualTo(object(send(request)).get("handle"));
        assertThat(send("POST", "/v1/locks/repeated/acquire?waitMillis=3600001", "")
                        .body())
                .contains("INVALID", "waitMillis: 3600001");
    }

    @Test
    void differentRequestsWithOneKeyDoNotShareALock() {
        assertThat(sendWithKey("/v1/locks/shared/acquire?owner=ann", "1").statusCode())
                .isEqualTo(200);

        assertError(sendWithKey("/v1/locks/shared/acquire?owner=bob", "1"), 409, "CONFLICT");
    }

    @Test
    void repeatedRevocationWithItsKeyLeavesTheNextHolderAlone() {
        send("POST", "/v1/locks/revoked/acquire", "");
        sendWithKey("/v1/locks/revoked/revoke?now=true", "revocation");
        JsonObject next = object(send("POST", "/v1/locks/revoked/acquire", ""));

        JsonObject again = object(sendWithKey("/v1/locks/revoked/revoke?now=true", "revocation"));

        assertThat(again.get("delayMillis").getAsInt()).isZero();
        assertThat(send("POST", "/v1/locks/revoked/renew", "{\"handle\":" + next.get("handle") + "}")
                        .statusCode())
                .isEqualTo(200);
    }

    private static HttpResponse<String> sendWithKey(String path, String key) {
        return send(request("POST", path, "").header("Idempotency-Key", key).build());
    }

    private static int waiters(String lock) {
        return object(send("GET", "/v1/locks", "")).getAsJsonArray("locks").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(listed -> listed.get("name").getAsString().equals(lock))
                .mapToInt(listed -> listed.get("waiters").getAsInt())
                .sum();
    }

    @Test
    void anInstanceCanBeReadAndSentBack() {
        send("PUT", "/v1/services/copies/a", ENDPOINT + ",\"metadata\":{\"team\":\"<script>\"},\"weight\":7}");
        String instance = send("GET", "/v1/services/copies/a", "").body();
        assertThat(send(
                                "PUT",
                                "/v1/services/copies/b",
                                instance.replace("\"id\":\"a\"", "\"id\":\"b\"").replaceAll("\"lease\":\\d+,?", ""))
                        .statusCode())
                .isEqualTo(200);
        JsonObject copy = object(send("GET", "/v1/services/copies/b", ""));
        assertThat(copy.get("weight").getAsInt()).isEqualTo(7);
        assertThat(copy.getAsJsonObject("metadata").get("team").getAsString()).isEqualTo("<script>");
        assertThat(send("PATCH", "/v1/services/copies/b", "{\"status\":\"draining\"}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(object(send("GET", "/v1/services/copies?all=true", "")).getAsJsonArray("instances"))
                .hasSize(2);
        assertThat(object(send("GET", "/v1/services/copies", "")).getAsJsonArray("instances"))
                .hasSize(1);
    }

    @Test
    void aRequestWithAKeyIsExecutedOnce() {
        send("PUT", "/v1/keyspaces/invoices", "{}");
        HttpRequest next = request("POST", "/v1/keyspaces/invoices/next", "{\"size\":10}")
                .header("Idempotency-Key", "order 4711")
                .build();
        String first = send(next).body();
        assertThat(send(next).body()).isEqualTo(first);
        assertThat(object(send("POST", "/v1/keyspaces/invoices/next", "{\"size\":10}"))
                        .get("first")
                        .getAsString())
                .isEqualTo("10");
        HttpRequest other = request("POST", "/v1/keyspaces/invoices/next", "{\"size\":11}")
                .header("Idempotency-Key", "order 4711")
                .build();
        assertError(send(other), 409, "CONFLICT");
    }

    @Test
    void aKeyspaceHasALifeCycle() {
        String path = "/v1/keyspaces/changing";
        send("PUT", path, "{\"rate\":1000,\"burst\":5000}");
        assertThat(send("POST", path + "/advance", "{\"to\":\"70\"}").body()).contains("\"next\":\"70\"");
        assertThat(send("POST", path + "/next", "").body()).contains("\"first\":\"70\",\"last\":\"70\",\"rate\":1000");
        assertThat(send("POST", path + "/next", "{\"size\":0,\"upTo\":9,\"inReserve\":9000000}")
                        .body())
                .contains("\"rate\":1000")
                .doesNotContain("first");
        assertThat(send("PATCH", path, "{\"rate\":2000}").body()).contains("\"perSecond\":2000");
        assertError(send("PATCH", path, "{\"rate\":1}"), 400, "INVALID");
        JsonObject before = object(send("GET", path, ""));
        await("the ceiling rises without a write")
                .until(() -> !object(send("GET", path, "")).get("keyspace").equals(before.get("keyspace")));
        assertThat(send("DELETE", path, "").body()).contains("\"retired\":true");
        assertThat(send("POST", "/v1/new-keyspaces/allow", "").statusCode()).isEqualTo(200);
    }

    @Test
    void aPollReturnsAfterTheNextChangeOfItsService() throws Exception {
        HttpResponse<String> list = send("GET", "/v1/services/polled", "");
        String poll = "/v1/services/polled?wait=30s&index="
                + list.headers().firstValue("x-muster-index").orElseThrow();
        CompletableFuture<HttpResponse<String>> changed =
                CLIENT.sendAsync(request("GET", poll, "").build(), BodyHandlers.ofString());
        await().until(() -> watches() == 1);
        send("PUT", "/v1/services/other/a", ENDPOINT + "}");
        assertThat(changed).isNotDone();
        send("PUT", "/v1/services/polled/a", ENDPOINT + "}");
        assertThat(object(changed.get(Hang.SECONDS, TimeUnit.SECONDS)).getAsJsonArray("instances"))
                .hasSize(1);
        await().until(() -> watches() == 0);
        assertThat(object(send("GET", poll, "")).getAsJsonArray("instances")).hasSize(1);
        assertThat(send("GET", "/v1/services/polled?wait=1ms&index=" + revision(), "")
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void aStreamContinuesAfterTheLastEvent() throws Exception {
        send("PUT", "/v1/services/streamed/a", ENDPOINT + "}");
        String last;
        try (Events events = new Events("/v1/services/streamed", "")) {
            assertThat(events.next("event: snapshot").getAsJsonArray("instances"))
                    .hasSize(1);
            send("PUT", "/v1/services/streamed/b", ENDPOINT + "}");
            assertThat(events.next("event: change").getAsJsonArray("changed")).hasSize(1);
            last = events.id;
        }
        send("DELETE", "/v1/services/streamed/a", "");
        try (Events events = new Events("/v1/services/streamed", last)) {
            assertThat(events.next("event: change").getAsJsonArray("removed")).hasSize(1);
        }
        await().until(() -> watches() == 0);
    }

    @Test
    void theEventLogIsAListAndAStream() throws Exception {
        send("PUT", "/v1/services/logged/a", ENDPOINT + "}");
        JsonArray list = object(send("GET", "/v1/events?service=logged&types=instance-registered", ""))
                .getAsJsonArray("events");
        assertThat(list).hasSize(1);
        JsonObject event = list.get(0).getAsJsonObject();
        assertThat(event.get("id").getAsString()).isEqualTo("a");
        try (Events events = new Events("/v1/events?service=logged&fromSequence=" + event.get("sequence"), "")) {
            assertThat(events.next("event: events").getAsJsonArray("events")).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET | /v1/services?pageSiez=3 | | 400 | INVALID | pageSiez",
                "GET | /v1/services/a?wait=soon&index=1 | | 400 | INVALID | 30s",
                "GET | /v1/services/a?index=x | | 400 | INVALID | index",
                "GET | /v1/services/a?foo=1 | | 400 | INVALID | index, wait",
                "GET | /v1/services/..%2f..%2fetc | | 400 | INVALID | service",
                "GET | /v1/nothing | | 404 | NOT_FOUND | path",
                "PUT | /v1/services | | 405 | METHOD_NOT_ALLOWED | GET",
                "PUT | /v1/services/a/b | {\"weight\":-1} | 400 | INVALID | weight",
                "PUT | /v1/services/a/b | {\"weight\":1e99} | 400 | INVALID | weight",
                "PUT | /v1/services/a/b | {\"weight\": | 400 | INVALID | JSON",
                "PUT | /v1/services/a/b | [1] | 400 | INVALID | JSON",
                "PUT | /v1/services/a/b | {\"endpoints\":[{\"port\":\"x\"}]} | 400 | INVALID | endpoints[0].port",
                "PUT | /v1/services/a/b | {\"id\":\"c\"} | 400 | INVALID | id",
                "PUT | /v1/services/a/b | {\"endpoints\":[]} | 400 | INVALID | endpoints",
                "POST | /v1/keyspaces/none/next | {\"size\":1} | 404 | NOT_FOUND | none",
            })
    void errorsNameTheProblem(String method, String path, String body, int status, String code, String text) {
        HttpResponse<String> response = send(method, path, body == null ? "" : body);
        assertError(response, status, code);
        assertThat(object(response).get("message").getAsString()).contains(text);
    }

    @Test
    void hostHasToBeAKnownNameOrAnAddress() throws IOException {
        assertThat(raw("GET /v1/services", "Host: evil.example")).startsWith("HTTP/1.1 403 ");
        assertThat(raw("GET /v1/services", "Host: evil.example", "Sec-Fetch-Site: same-origin"))
                .as("a page that gives its own name the address of the node")
                .startsWith("HTTP/1.1 403 ")
                .contains("http.hosts");
        assertThat(List.of(
                        "muster.example",
                        "MUSTER.example:7442",
                        "muster.example.",
                        "muster_1:7442",
                        "[::1]:7442",
                        "10.0.0.1"))
                .allSatisfy(host ->
                        assertThat(raw("GET /v1/services", "Host: " + host)).startsWith("HTTP/1.1 200 "));
        assertThat(raw("GET /livez", "Host: balancer.example")).startsWith("HTTP/1.1 200 ");
    }

    @ParameterizedTest
    @CsvSource({
        "200, 10.0.0.1:7442, , ",
        "200, 10.0.0.1:7442, http://10.0.0.1:7442, ",
        "200, muster.example, https://muster.example, ",
        "200, muster.example:443, https://muster.example, ",
        "200, 10.0.0.1:7442, https://muster.example, same-origin",
        "403, muster.example, https://muster.example:8443, ",
        "403, 10.0.0.1:7442, http://evil.example, ",
        "403, 10.0.0.1:7442, null, ",
        "403, muster.example, http://muster.example, cross-site",
        "403, muster.example, , same-site",
    })
    void writesHaveToComeFromAPageOfTheNode(int status, String host, String origin, String site) throws IOException {
        List<String> headers = new ArrayList<>(List.of("Host: " + host, "Content-Length: 0"));
        if (origin != null) {
            headers.add("Origin: " + origin);
        }
        if (site != null) {
            headers.add("Sec-Fetch-Site: " + site);
        }
        assertThat(raw("PUT /v1/keyspaces/written", headers.toArray(String[]::new)))
                .startsWith("HTTP/1.1 " + status + " ");
        assertThat(raw("GET /v1/keyspaces", headers.toArray(String[]::new)))
                .as("the browser does not show the response to other pages")
                .startsWith("HTTP/1.1 200 ");
    }

    @Test
    void refusalOfAnOriginHasItsOwnKind() {
        HttpRequest.Builder foreign = request("PUT", "/v1/keyspaces/a", "").header("Origin", "null");

        assertThat(send(foreign.build()).body()).contains("\"kind\":\"FOREIGN_ORIGIN\"");
    }

    @Test
    void optionsListsTheMethodsOfAPath() {
        HttpResponse<String> options = send("OPTIONS", "/v1/services/a/b", "");
        assertThat(options.statusCode()).isEqualTo(200);
        assertThat(options.headers().firstValue("allow")).contains("DELETE, GET, PATCH, PUT");
    }

    @Test
    void invalidRequestsGetAnErrorAtOnce() throws IOException {
        assertThat(raw("GARBAGE")).startsWith("HTTP/1.1 400 ");
        assertThat(raw("GET /v1/services?a=%zz")).startsWith("HTTP/1.1 400 ");
        assertThat(raw("GET /v1/node", "X: " + "x".repeat(20_000))).startsWith("HTTP/1.1 431 ");
        assertThat(raw("POST /v1/batch", "Content-Length: 999999999")).startsWith("HTTP/1.1 413 ");
        assertThat(send("GET", "/v1/node", "").statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "200 | GET /v1/services | Host: 10.0.0.1",
                "200 | GET /v1/services/ | Host: 10.0.0.1",
                "200 | GET /v1/services?contains=b%C3%BCro | Host: 10.0.0.1",
                "400 | GET /v1/services?contains=b%FCro | Host: 10.0.0.1",
                "400 | GET /v1/services/b%C3/a | Host: 10.0.0.1",
                "200 | GET http://10.0.0.1/v1/services | Host: evil.example",
                "403 | GET http://evil.example/v1/services | Host: 10.0.0.1",
                "400 | GET /v1/services | X: no host",
                "400 | GET /v1/services | Host: 10.0.0.1; Host: 10.0.0.1",
                "417 | PUT /v1/keyspaces/a | Host: 10.0.0.1; Expect: tea",
            })
    void requestsAreReadAsHttpDefinesThem(int status, String request, String headers) throws IOException {
        assertThat(raw(request, headers.split("; ")))
                .startsWith("HTTP/1.1 " + status + " ")
                .containsPattern("date: \\w{3}, \\d{2} \\w{3} \\d{4} \\d{2}:\\d{2}:\\d{2} GMT");
    }

    @Test
    void aSemicolonIsAPartOfTheValue() {
        assertThat(object(send("GET", "/v1/services/a?index=1;wait=1s", ""))
                        .get("message")
                        .getAsString())
                .contains("\"1;wait=1s\"");
    }

    @Test
    void aConnectionServesOneRequestAfterTheOtherWhereverTheyAreSplit() throws IOException {
        byte[] request = "POST /v1/leases HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                .concat("Content-Length: 19\r\n\r\n{\"ttlMillis\":60000}")
                .getBytes(StandardCharsets.US_ASCII);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
            socket.setSoTimeout(Hang.MILLIS);
            socket.setTcpNoDelay(true);
            BufferedReader responses =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            for (int split = 0; split < request.length; split += 3) {
                socket.getOutputStream().write(request, 0, split);
                assertThat(raw("GET /v1/nothing", "Host: localhost"))
                        .as("the port serves others in the meantime")
                        .startsWith("HTTP/1.1 404");
                socket.getOutputStream().write(request, split, request.length - split);

                assertThat(responses.lines().takeWhile(line -> !line.isEmpty())).startsWith("HTTP/1.1 200 OK");
                assertThat(responses.readLine()).contains("\"lease\":");
            }
        }
    }

    @Test
    void aClientThatStillSendsReceivesTheRefusal() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
            socket.setSoTimeout(Hang.MILLIS);
            byte[] body = new byte[6 * 1024 * 1024];
            socket.getOutputStream()
                    .write(("POST /v1/batch HTTP/1.1\r\nHost: 10.0.0.1\r\nContent-Length: " + body.length + "\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(body);
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 413 ")
                    .contains("expected: at most 1048576 bytes");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "200, application/json; charset=ISO-8859-1, B\u00fcro",
        "200, application/json; charset=\"latin1\", B\u00fcro",
        "400, application/json, ''",
        "400, application/x-www-form-urlencoded; charset=utf-8, ''",
        "415, application/json; charset=klingon, ''",
    })
    void charactersAreReadAsDeclaredOrRefused(int status, String type, String team) {
        byte[] body = (ENDPOINT + ",\"metadata\":{\"team\":\"B\u00fcro\"}}").getBytes(StandardCharsets.ISO_8859_1);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port.port() + "/v1/services/latin/a"))
                .header("Content-Type", type)
                .PUT(BodyPublishers.ofByteArray(body))
                .build();
        assertThat(send(request).statusCode()).isEqualTo(status);
        if (status == 200) {
            assertThat(object(send("GET", "/v1/services/latin/a", ""))
                            .getAsJsonObject("metadata")
                            .get("team")
                            .getAsString())
                    .isEqualTo(team);
        }
    }

    @Test
    void aCompressedBodyIsRefused() {
        HttpRequest request = request("POST", "/v1/leases", "x")
                .header("Content-Encoding", "gzip")
                .build();
        assertError(send(request), 415, "UNSUPPORTED_MEDIA_TYPE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "null", " "})
    void aCallWithoutParametersNeedsNoBody(String body) {
        assertThat(send("PUT", "/v1/keyspaces/empty", body).statusCode()).isEqualTo(200);
    }

    @Test
    void aHostIsFoundAlsoAfterItsInstancesHaveEnded() {
        send("PUT", "/v1/services/placed/a", ENDPOINT.replace("10.0.0.1", "10.7.7.7") + "}");
        assertThat(object(send("GET", "/v1/instances?host=10.7.7.7", "")).getAsJsonArray("instances"))
                .hasSize(1);
        send("DELETE", "/v1/services/placed/a", "");
        assertThat(object(send("GET", "/v1/instances?host=10.7.7.7", "")).getAsJsonArray("instances"))
                .isEmpty();
        assertThat(object(send("GET", "/v1/events?host=10.7.7.7", "")).getAsJsonArray("events"))
                .singleElement()
                .satisfies(
                        event -> assertThat(event.getAsJsonObject().get("type").getAsString())
                                .isEqualTo("instance-deregistered"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"deflate, gzip;q=0.5 | gzip", "identity, gzip;q=0 | ''", "br | ''"})
    void longResponsesAreCompressedForClientsThatAllowIt(String accepted, String encoding) throws IOException {
        HttpResponse<byte[]> response = CLIENT.sendAsync(
                        request("GET", "/v1/openapi.json", "")
                                .header("Accept-Encoding", accepted)
                                .build(),
                        BodyHandlers.ofByteArray())
                .orTimeout(Hang.SECONDS, TimeUnit.SECONDS)
                .join();
        assertThat(response.headers().firstValue("content-encoding").orElse("")).isEqualTo(encoding);
        InputStream body = new ByteArrayInputStream(response.body());
        try (InputStream decoded = encoding.isEmpty() ? body : new GZIPInputStream(body)) {
            assertThat(new String(decoded.readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo(send("GET", "/v1/openapi.json", "").body());
        }
    }

    @Test
    void monitoringSystemsSeeMetricsAndProbes() {
        assertThat(send("GET", "/metrics", "").body()).isEqualTo("up 1\n");
        assertThat(send("GET", "/livez", "").body()).isEqualTo("ok\n");
        assertThat(send("GET", "/livez?verbose", "").body()).isEqualTo("[+]disk: takes writes\n");
        HttpResponse<String> ready = send("GET", "/readyz", "");
        assertThat(ready.statusCode()).isEqualTo(503);
        assertThat(ready.body()).contains("[-]leader: none is known");
    }

    @Test
    void prometheusFindsInstancesOnceTheNodeHasCaughtUp() {
        send(
                "PUT",
                "/v1/services/scraped/a",
                ENDPOINT.replace("\"http\",\"protocol", "\"metrics\",\"protocol") + ",\"zone\":\"z1\"}");
        assertError(send("GET", "/v1/prometheus/services", ""), 503, "UNAVAILABLE");
        assertError(send("GET", "/metrics/services", ""), 503, "UNAVAILABLE");
        ready = true;
        JsonArray targets = JsonParser.parseString(
                        send("GET", "/v1/prometheus/services", "").body())
                .getAsJsonArray();
        assertThat(targets).hasSize(1);
        JsonObject target = targets.get(0).getAsJsonObject();
        assertThat(target.getAsJsonArray("targets").get(0).getAsString()).isEqualTo("10.0.0.1:8080");
        assertThat(target.getAsJsonObject("labels").get("__meta_muster_zone").getAsString())
                .isEqualTo("z1");
        String selected = "/v1/prometheus/services?selector=";
        try (CapturedLog log = new CapturedLog()) {
            assertThat(send("GET", selected + "zone!=z1", "").body()).contains("__meta_muster_selector_warning");
            send("GET", selected + "zone!=z2", "");
            assertThat(log.containing("tests the metadata entry 'zone'")).hasSize(1);
        }
        assertThat(send("GET", selected + "zone==z1", "").body()).contains("\"__meta_muster_selector\":\"zone==z1\"");
        assertThat(send("GET", selected + "zone==z1&selector=canary", "").body())
                .isEqualTo("[]\n");
        assertThat(send("GET", selected + "env==prod", "").body())
                .contains("10.0.0.1:8080", "\"__meta_muster_selector_error\":\"not applied")
                .doesNotContain("\"__meta_muster_selector\"");
        assertThat(send("GET", "/metrics/services?selector=canary", "").body())
                .startsWith("# The selector is not applied")
                .contains("scraped");
        assertThat(send("GET", "/v1/prometheus/nodes", "").body()).contains("__meta_muster_node");
        ready = false;
        assertThat(send("GET", "/v1/prometheus/services", "").body())
                .as("without a leader")
                .isNotEqualTo("[]\n");
        assertThat(send("GET", "/metrics/services", "").body()).contains("service=\"scraped\",state=\"serving\"} 1\n");
    }

    @Test
    void theDocumentDescribesEachRoute() {
        JsonObject document = object(send("GET", "/v1/openapi.json", ""));
        String server = document.getAsJsonArray("servers")
                .get(0)
                .getAsJsonObject()
                .get("url")
                .getAsString();
        assertThat(URI.create("https://proxy.example/muster/v1/openapi.json").resolve(server))
                .hasToString("https://proxy.example/muster/");
        JsonObject paths = document.getAsJsonObject("paths");
        assertThat(paths.keySet()).allSatisfy(path -> {
            assertThat(send("TRACE", path.replace("{", "").replace("}", ""), "").statusCode())
                    .isEqualTo(405);
        });
        assertThat(paths.keySet()).contains("/v1/cluster", "/v1/prometheus/services");
        assertThat(paths.keySet().stream().map(path -> path.replaceAll("\\{\\w+}", "{}")))
                .as("paths with other names of variables are the same path")
                .doesNotHaveDuplicates();
        assertThat(paths.getAsJsonObject("/v1/services/{service}/{id}").keySet())
                .containsExactly("get", "put", "patch", "delete");
        assertThat(paths.getAsJsonObject("/v1/keyspaces/{keyspace}")
                        .getAsJsonObject("put")
                        .get("operationId")
                        .getAsString())
                .as("the name of a function in generated clients")
                .isEqualTo("put-keyspaces-name");
        assertThat(document.getAsJsonArray("security").get(0).getAsJsonObject().keySet())
                .isEqualTo(document.getAsJsonObject("components")
                        .getAsJsonObject("securitySchemes")
                        .keySet());
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/services, /v1/services",
        "/v1/services/{service}, /v1/services/described",
        "/v1/services/{service}/{id}, /v1/services/described/a",
        "/v1/instances, /v1/instances",
        "/v1/keyspaces, /v1/keyspaces",
        "/v1/keyspaces/{keyspace}, /v1/keyspaces/described",
        "/v1/events, /v1/events",
        "/v1/node, /v1/node",
        "/v1/node/state-hash, /v1/node/state-hash",
        "/v1/members, /v1/members",
        "/v1/cluster, /v1/cluster",
        "/v1/access, /v1/access",
    })
    void responsesHaveTheDescribedForm(String path, String request) {
        send("PUT", "/v1/services/described/a", ENDPOINT + "}");
        send("PUT", "/v1/keyspaces/described", "{}");
        send("POST", "/v1/keyspaces/described/next", "{\"size\":3}");
        JsonObject document = object(send("GET", "/v1/openapi.json", ""));
        JsonObject schema = document.getAsJsonObject("paths")
                .getAsJsonObject(path)
                .getAsJsonObject("get")
                .getAsJsonObject("responses")
                .getAsJsonObject("200")
                .getAsJsonObject("content")
                .getAsJsonObject("application/json")
                .getAsJsonObject("schema");
        new DescribedForm(document).check(path, schema, object(send("GET", request, "")));
    }

    @Test
    void requestsNeedTheRequiredFields() {
        send("PUT", "/v1/keyspaces/a", "{}");
        JsonObject paths = object(send("GET", "/v1/openapi.json", "")).getAsJsonObject("paths");
        List<String> checked = new ArrayList<>();
        paths.asMap()
                .forEach((path, methods) -> methods.getAsJsonObject().asMap().forEach((method, operation) -> {
                    JsonElement body = operation.getAsJsonObject().get("requestBody");
                    if (body != null && body.getAsJsonObject().get("required").getAsBoolean()) {
                        assertThat(send(method.toUpperCase(Locale.ROOT), path.replaceAll("\\{\\w+}", "a"), "{}")
                                        .statusCode())
                                .as(path)
                                .isIn(400, 404);
                        checked.add(method + " " + path);
                    }
                }));
        assertThat(checked).hasSize(8);
    }

    private static long watches() {
        return object(send("GET", "/v1/node", "")).get("watches").getAsLong();
    }

    private static long revision() {
        return object(send("GET", "/v1/node", "")).get("revision").getAsLong();
    }

    private static void assertError(HttpResponse<String> response, int status, String code) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(object(response).get("code").getAsString()).isEqualTo(code);
        assertThat(object(response).get("hint").getAsString()).isNotBlank();
    }

    private static JsonObject object(HttpResponse<String> response) {
        JsonElement body = JsonParser.parseString(response.body());
        assertThat(body.isJsonObject()).as(response.body()).isTrue();
        return body.getAsJsonObject();
    }

    private static HttpResponse<String> send(String method, String path, String body) {
        return send(request(method, path, body).build());
    }

    private static HttpResponse<String> send(HttpRequest request) {
        return CLIENT.sendAsync(request, BodyHandlers.ofString())
                .orTimeout(Hang.SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private static HttpRequest.Builder request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.port() + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    }

    /** Sends a request as it is, and returns the start of the response. */
    private static String raw(String request, String... headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
            socket.setSoTimeout(Hang.MILLIS);
            String text = request + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
            socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            byte[] start = new byte[1_024];
            int read = socket.getInputStream().read(start);
            return new String(start, 0, Math.max(0, read), StandardCharsets.US_ASCII);
        }
    }

    /** A client of server-sent events. */
    private static final class Events implements AutoCloseable {
        private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        private final Stream<String> body;
        private final Thread reader;
        private String id = "";

        Events(String path, String lastEventId) throws Exception {
            HttpRequest.Builder request = request("GET", path, "").header("Accept", "text/event-stream");
            if (!lastEventId.isEmpty()) {
                request.header("Last-Event-ID", lastEventId);
            }
            HttpResponse<Stream<String>> response = CLIENT.send(request.build(), BodyHandlers.ofLines());
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("x-accel-buffering")).contains("no");
            body = response.body();
            reader = new Thread(() -> body.forEach(lines::add), "events");
            reader.setDaemon(true);
            reader.setUncaughtExceptionHandler((thread, closed) -> lines.add("closed"));
            reader.start();
        }

        /** Returns the data of the next event with this first line. */
        JsonObject next(String event) throws InterruptedException {
            String line = "";
            while (!line.equals(event)) {
                line = take();
            }
            id = take().replace("id: ", "");
            return JsonParser.parseString(take().replace("data: ", "")).getAsJsonObject();
        }

        private String take() throws InterruptedException {
            String line = lines.poll(Hang.SECONDS, TimeUnit.SECONDS);
            assertThat(line).isNotNull();
            return line;
        }

        @Override
        public void close() {
            body.close();
        }
    }
}
