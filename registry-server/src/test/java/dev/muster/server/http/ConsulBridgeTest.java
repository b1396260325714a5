// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.muster.server.Hang;
import dev.muster.server.rpc.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ConsulBridgeTest {
    private static final String ORDERS = "/v1/health/service/orders";
    private static final String[] HEADERS = {"x-consul-index", "x-consul-knownleader", "x-consul-lastcontact"};

    private BridgedPort port;

    @BeforeEach
    void start() throws IOException {
        port = new BridgedPort();
        port.register("orders/o1", ",\"zone\":\"a\",\"metadata\":{\"tags\":\"v1, blue\",\"team\":\"red\"}");
        port.register("orders/o2", ",\"status\":\"draining\",\"metadata\":{\"tags\":\"v2\"}");
        port.register("web/w1", "");
    }

    @AfterEach
    void stop() {
        port.close();
    }

    @Test
    void servicesHaveTheirTagsAndInstancesTheirStatus() {
        assertThat(port.json("/v1/catalog/services")).hasToString("{\"orders\":[\"blue\",\"v1\",\"v2\"],\"web\":[]}");
        JsonObject entry = port.json(ORDERS).getAsJsonArray().get(0).getAsJsonObject();
        assertThat(entry.getAsJsonObject("Service"))
                .hasToString(
                        "{\"ID\":\"o1\",\"Service\":\"orders\",\"Tags\":[\"v1\",\"blue\"],\"Address\":\"10.0.0.9\","
                                + "\"Port\":80,\"Meta\":{\"secure\":\"false\",\"team\":\"red\",\"weight\":\"100\",\"zone\":\"a\"},"
                                + "\"Weights\":{\"Passing\":100,\"Warning\":1},\"EnableTagOverride\":false,\"CreateIndex\":2,\"ModifyIndex\":2}");
        assertThat(port.json("/v1/health/state/critical").toString())
                .contains("\"_service_maintenance:o2\"", "\"Service Maintenance Mode\"")
                .doesNotContain("\"o1\"");
        assertThat(port.json("/v1/health/state/any").getAsJsonArray()).hasSize(3);
        assertThat(port.json("/v1/catalog/service/web").toString()).contains("\"ServicePort\":80");
        assertThat(port.json("/v1/agent/self").toString()).contains("\"Datacenter\":\"east\"");
        assertThat(port.json("/v1/status/leader").getAsString()).isEqualTo("127.0.0.1:1");
    }

    @Test
    void aTagCanContainAComma() {
        port.register("admin/a1", ",\"metadata\":{\"tags\":\"middlewares=zip\\\\,office,v1\"}");

        assertThat(port.json("/v1/health/service/admin").toString())
                .contains("\"Tags\":[\"middlewares=zip,office\",\"v1\"]");
    }

    @Test
    void aTagCanShowTheWeight() {
        port.register("web/w1", ",\"weight\":7,\"metadata\":{\"tags\":\"server.weight={weight},/{weight}\"}");

        assertThat(port.json("/v1/health/service/web").toString())
                .contains("\"Tags\":[\"server.weight=7\",\"/{weight}\"]");
    }

    /** Micronaut resolves the address of each node, and the client of Orbitz requires the tagged ones. */
    @Test
    void nodesHaveOnlyIpAddresses() {
        String named = "{\"endpoints\":[{\"name\":\"http\",\"protocol\":\"http\",\"host\":\"a.invalid\",\"port\":80}]}";
        assertThat(port.status("PUT", "/v1/services/named/n1", named)).isEqualTo(200);
        String node = "\"Node\":\"%s\",\"Address\":\"%2$s\",\"Datacenter\":\"east\","
                + "\"TaggedAddresses\":{\"lan\":\"%2$s\",\"wan\":\"%2$s\"}";

        assertThat(port.json(ORDERS).toString()).contains(node.formatted("10.0.0.9", "10.0.0.9"));
        for (String path : List.of("health/service/named", "catalog/service/named")) {
            assertThat(port.json("/v1/" + path).toString())
                    .contains(node.formatted("a.invalid", "192.0.0.8"), "Address\":\"a.invalid\"");
        }
    }

    @Test
    void theClusterIsOneDataCenterWithTheHostsOfTheInstances() {
        assertThat(port.json("/v1/catalog/datacenters")).hasToString("[\"east\"]");
        assertThat(port.json("/v1/status/peers")).hasToString("[\"127.0.0.1:1\"]");
        assertThat(port.json("/v1/catalog/nodes").getAsJsonArray())
                .singleElement()
                .asString()
                .contains("\"Node\":\"10.0.0.9\"");
        assertThat(port.json("/v1/health/checks/orders").getAsJsonArray()).hasSize(2);
    }

    @Test
    void aChangeOfPermissionsRaisesTheIndex() {
        port.register("orders/o3", "");
        port.role("readers", "\"read\"", "orders");
        port.principal("proxy", "readers");
        port.restrictAccess();
        String services = "/v1/catalog/services?token=proxy-token";
        HttpResponse<String> before = port.send("GET", services, "");
        assertThat(before.body()).doesNotContain("web");

        String role =
                "{\"name\":\"readers\",\"rules\":[{\"permissions\":[\"read\"],\"namespace\":\"*\",\"name\":\"*\"}]}";
        assertThat(port.status(
                        "POST", "/v1/access", "{\"setRole\":" + role + "}", "Authorization", "Bearer admin-token"))
                .isEqualTo(200);

        HttpResponse<String> after = port.send("GET", services, "");
        assertThat(after.body()).contains("web");
        assertThat(index(after)).isGreaterThan(index(before));
    }

    private static long index(HttpResponse<String> response) {
        return response.headers().firstValueAsLong("x-consul-index").orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "'', 2",
        "passing, 1",
        "passing=1, 1",
        "passing=true, 1",
        "passing=t, 1",
        "passing=false, 2",
        "tag=v1&tag=blue, 1",
        "tag=v1&tag=v2, 0",
        "tag=Blue, 1",
        "stale=&cached=&dc=east&near=_agent, 2",
        "ns=other, 0",
    })
    void parametersSelectInstances(String query, int count) {
        assertThat(port.json(ORDERS + "?" + query).getAsJsonArray()).hasSize(count);
    }

    @Test
    void aRequestWithTheLastIndexWaitsForAChangeOfItsList() throws Exception {
        HttpResponse<String> first = port.send("GET", ORDERS + "?index=0&wait=10m", "");
        String index = first.headers().firstValue("x-consul-index").orElseThrow();
        assertThat(port.send("GET", ORDERS + "?index=" + index + "1&wait=10m", "")
                        .body())
                .as("an index that the registry does not know, such as that of another cluster")
                .isEqualTo(first.body());

        CompletableFuture<HttpResponse<String>> next = later(ORDERS, index);
        CompletableFuture<HttpResponse<String>> services = later(
                "/v1/catalog/services",
                port.send("GET", "/v1/catalog/services", "")
                        .headers()
                        .firstValue("x-consul-index")
                        .orElseThrow());
        port.register("web/w2", "");
        assertThat(services.get(Hang.SECONDS, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
        assertThat(isWaiting(next)).isTrue();

        port.status("DELETE", "/v1/services/orders/o1", "");
        HttpResponse<String> changed = next.get(Hang.SECONDS, TimeUnit.SECONDS);
        assertThat(changed.body()).doesNotContain("\"o1\"");
        assertThat(changed.headers().firstValue("x-consul-index")).get().isNotEqualTo(index);
    }

    private static boolean isWaiting(CompletableFuture<?> answer) throws InterruptedException, ExecutionException {
        try {
            answer.get(300, TimeUnit.MILLISECONDS);
            return false;
        } catch (TimeoutException expected) {
            return true;
        }
    }

    private CompletableFuture<HttpResponse<String>> later(String path, String index) {
        return CompletableFuture.supplyAsync(() -> port.send("GET", path + "?wait=10m&index=" + index, ""));
    }

    @Test
    void withoutAChangeTheIndexIsRepeatedAfterTheTime() {
        HttpResponse<String> unknown = port.send("GET", "/v1/health/service/unknown", "");
        assertThat(unknown.body()).isEqualTo("[]");
        assertThat(unknown.headers().firstValue("x-consul-index")).contains("1");
        HttpResponse<String> repeated = port.send("GET", "/v1/health/service/unknown?index=1&wait=100ms", "");
        assertThat(repeated.headers().firstValue("x-consul-index")).contains("1");
    }

    /** The client of Spring sends an empty header if it has no token. */
    @Test
    void anEmptyTokenIsNone() {
        assertThat(port.status("GET", ORDERS, "", "X-Consul-Token", "")).isEqualTo(200);
    }

    /** The client for Python sends it as a parameter. */
    @Test
    void theTokenIsAHeaderOrAParameter() {
        port.restrictAccess();
        assertThat(port.status("GET", ORDERS + "?token=api-token", "")).isEqualTo(200);
        assertThat(port.status("GET", ORDERS + "?token=", "", "X-Consul-Token", "api-token"))
                .isEqualTo(200);
        assertThat(port.status("GET", ORDERS + "?token=wrong", "")).isEqualTo(401);

        HttpResponse<String> denied = port.send("GET", ORDERS, "");
        assertThat(denied.statusCode()).isEqualTo(403);
        assertThat(denied.headers().map()).containsKeys(HEADERS);
    }

    /** The client for Python takes the body for a list if a response with this status has an index. */
    @Test
    void aClientThatSendsTooManyRequestsGetsNoIndex() throws IOException {
        try (BridgedPort limited = new BridgedPort(TestNode.config().withRequestsPerSecond(1))) {
            HttpResponse<String> refused = await().pollInterval(Duration.ofMillis(1))
                    .until(() -> limited.send("GET", ORDERS, ""), response -> response.statusCode() == 429);
            assertThat(refused.headers().map()).containsKey("retry-after").doesNotContainKey("x-consul-index");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"filter=Meta.a==b", "node-meta=a:b", "dc=dc1", "peer=p", "index=x", "wait=soon", "passing=yes"})
    void whatCannotBeRespectedIsRefused(String query) {
        assertThat(port.status("GET", ORDERS + "?" + query, "")).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /v1/kv/a",
        "PUT, /v1/agent/check/register",
        "PUT, /v1/session/create",
        "GET, /v1/health/node/a",
        "POST, /v1/health/service/orders",
    })
    void allOtherCallsAreNotImplemented(String method, String path) {
        HttpResponse<String> response = port.send(method, path, "");
        assertThat(response.statusCode()).isEqualTo(501);
        assertThat(response.headers().map()).containsKeys(HEADERS);
        assertThat(response.headers().firstValue("content-type")).contains("text/plain; charset=utf-8");
        assertThat(response.body())
                .isEqualTo(method + " " + path + " is a call of Consul that this registry does not support;"
                        + " programs can only read and register services here");
    }
}
