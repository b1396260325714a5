// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

final class EurekaBridgeTest {
    private static final String APP = "/eureka/apps/ORDERS";
    private static final String INSTANCE = APP + "/h1:orders:8080";
    private static final String NATIVE = "/v1/services/orders/h1:orders:8080";
    private static final String REASON = "x-muster-error";

    private BridgedPort port;

    @BeforeEach
    void start() throws IOException {
        port = new BridgedPort();
    }

    @AfterEach
    void stop() {
        port.close();
    }

    /** Returns an instance as Java clients send it. */
    private static String instance(String status, long lastDirty) {
        return """
                {"instance":{"instanceId":"h1:orders:8080","hostName":"10.0.0.5","app":"ORDERS","ipAddr":"10.0.0.5",
                "status":"%s","port":{"$":8080,"@enabled":"true"},"securePort":{"$":443,"@enabled":"false"},
                "leaseInfo":{"durationInSecs":30},"metadata":{"@class":"java.util.Map","zone":"a","a b":"<&>"},
                "homePageUrl":"http://10.0.0.5:8080/","secureVipAddress":null,"vipAddress":"orders",
                "lastDirtyTimestamp":"%d"}}""".formatted(status, lastDirty);
    }

    @Test
    void anInstanceStaysAsLongAsItsHeartbeats() {
        assertThat(port.status("PUT", INSTANCE, "")).as("register first").isEqualTo(404);
        assertThat(port.status("POST", APP, instance("UP", 100))).isEqualTo(204);
        assertThat(port.status("PUT", INSTANCE + "?status=UP&lastDirtyTimestamp=100", ""))
                .isEqualTo(200);
        assertThat(port.status("PUT", "/eureka/v2/apps/orders/h1%3Aorders%3A8080", ""))
                .as("as the JavaScript client writes it")
                .isEqualTo(200);
        assertThat(port.status("PUT", INSTANCE + "?status=UP&lastDirtyTimestamp=101", ""))
                .as("the client has changed something that did not arrive")
                .isEqualTo(404);

        JsonObject native1 = port.json("/v1/services/orders/h1:orders:8080").getAsJsonObject();
        assertThat(native1.get("endpoints").toString())
                .isEqualTo("[{\"name\":\"http\",\"protocol\":\"http\",\"host\":\"10.0.0.5\",\"port\":8080}]");
        assertThat(native1.get("zone").getAsString()).isEqualTo("a");
        assertThat(native1.get("lease").getAsLong()).isPositive();

        assertThat(port.status("DELETE", INSTANCE, "")).isEqualTo(200);
        assertThat(port.status("PUT", INSTANCE, "")).isEqualTo(404);
        assertThat(port.status("GET", "/v1/services/orders/h1:orders:8080", "")).isEqualTo(404);
    }

    @Test
    void theStatusThatAnOperatorSetsSurvivesTheNextRegistration() {
        port.status("POST", APP, instance("UP", 1));
        assertThat(port.status("PUT", INSTANCE + "/status?value=OUT_OF_SERVICE", ""))
                .isEqualTo(200);
        assertThat(port.status("POST", APP, instance("UP", 2))).isEqualTo(204);
        assertThat(listed("status")).isEqualTo("OUT_OF_SERVICE");
        assertThat(listed("overriddenStatus")).isEqualTo("OUT_OF_SERVICE");
        assertThat(port.json("/v1/services/orders")
                        .getAsJsonObject()
                        .get("notServing")
                        .getAsInt())
                .isEqualTo(1);

        port.status("POST", APP, instance("DOWN", 3));
        assertThat(listed("status"))
                .as("an instance that is down is not better off")
                .isEqualTo("DOWN");

        port.status("POST", APP, instance("UP", 4));
        assertThat(port.status("DELETE", INSTANCE + "/status?value=UP", "")).isEqualTo(200);
        assertThat(listed("status")).isEqualTo("UP");
        assertThat(listed("overriddenStatus")).isEqualTo("UNKNOWN");
        assertThat(listed("homePageUrl")).isEqualTo("http://10.0.0.5:8080/");
    }

    @ParameterizedTest
    @CsvSource({"STARTING, UP, UP", "DOWN, UP, UP", "STARTING, OUT_OF_SERVICE, OUT_OF_SERVICE", "UP, UNKNOWN, DOWN"})
    void aStatusThatIsSetCountsAtOnce(String reported, String set, String expected) {
        port.status("POST", APP, instance(reported, 1));

        assertThat(port.status("PUT", INSTANCE + "/status?value=" + set, "")).isEqualTo(200);
        assertThat(port.status("PUT", INSTANCE + "?status=" + reported + "&lastDirtyTimestamp=1", ""))
                .isEqualTo(200);

        assertThat(listed("status")).isEqualTo(expected);
        assertThat(listed("overriddenStatus")).isEqualTo(expected);
        port.status("DELETE", INSTANCE + "/status", "");
        assertThat(listed("status")).isEqualTo(reported);
    }

    @Test
    void theStatusUpIsRefusedWhileItWouldHaveNoEffect() {
        port.status("POST", APP, instance("UP", 1));
        port.status("PATCH", NATIVE, "{\"weight\":0}");

        HttpResponse<String> response = port.send("PUT", INSTANCE + "/status?value=UP", "");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.headers().firstValue(REASON).orElseThrow()).contains("the weight is 0");
    }

    @Test
    void endingAnOverrideThatDoesNotExistChangesNothing() {
        port.status("POST", APP, instance("DOWN", 1));

        assertThat(port.status("DELETE", INSTANCE + "/status?value=UP", "")).isEqualTo(200);

        assertThat(listed("status")).isEqualTo("DOWN");
    }

    @Test
    void aRegistrationThatArrivesLateDoesNotReplaceANewerOne() {
        port.status("POST", APP, instance("UP", 2));

        assertThat(port.status("POST", APP, instance("STARTING", 1))).isEqualTo(204);

        assertThat(listed("status")).isEqualTo("UP");
        assertThat(port.status("PUT", INSTANCE + "?lastDirtyTimestamp=2", "")).isEqualTo(200);
    }

    @Test
    void anIdThatThisRegistryDoesNotAllowWorksInAllCalls() {
        String path = APP + "/%5B::1%5D:my%20orders:";
        assertThat(port.status("POST", APP, instance("UP", 1).replace("h1:orders:8080", "[::1]:my orders:")))
                .isEqualTo(204);

        assertThat(port.status("PUT", path, "")).isEqualTo(200);
        assertThat(port.status("PUT", path + "/status?value=DOWN", "")).isEqualTo(200);
        assertThat(port.json(path).toString()).contains("\"instanceId\":\"[::1]:my orders:\"", "\"status\":\"DOWN\"");
        assertThat(port.status("DELETE", path, "")).isEqualTo(200);
        assertThat(port.status("GET", APP, "")).isEqualTo(404);
    }

    private String listed(String field, String... headers) {
        return port.json(INSTANCE, headers)
                .getAsJsonObject()
                .getAsJsonObject("instance")
                .get(field)
                .getAsString();
    }

    @Test
    void longListIsCompressedOnce() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 40; i++) {
            port.register(
                    "orders/o" + i, ",\"metadata\":{\"build\":\"" + random.nextLong() + random.nextLong() + "\"}");
        }
        HttpResponse<byte[]> response = port.compressed("/eureka/apps/");

        assertThat(response.headers().allValues("content-encoding")).containsExactly("gzip");
        assertThat(response.body())
                .as("the server compresses responses from this length")
                .hasSizeGreaterThan(1_400);
        String json = new String(
                new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes(), StandardCharsets.UTF_8);
        assertThat(json).startsWith("{\"applications\"").contains("\"o39\"");
    }

    @Test
    void instancesOfOtherClientsAreListedButNotChanged() {
        port.register("billing/b1", ",\"weight\":50,\"metadata\":{\"team\":\"red\"}");
        port.status("POST", APP, instance("STARTING", 1));
        JsonObject list = port.json("/eureka/apps/").getAsJsonObject().getAsJsonObject("applications");
        assertThat(list.get("apps__hashcode").getAsString()).isEqualTo("STARTING_1_UP_1_");
        assertThat(list.getAsJsonArray("application")).hasSize(2);
        JsonObject billing = list.getAsJsonArray("application").get(0).getAsJsonObject();
        assertThat(billing.get("name").getAsString()).isEqualTo("BILLING");
        assertThat(billing.getAsJsonArray("instance")
                        .get(0)
                        .getAsJsonObject()
                        .get("metadata")
                        .toString())
                .isEqualTo("{\"team\":\"red\",\"weight\":\"50\"}");
        assertThat(port.json("/eureka/apps/delta")).isEqualTo(port.json("/eureka/apps"));

        for (String method : new String[] {"PUT", "DELETE"}) {
            assertThat(port.status(method, "/eureka/apps/BILLING/b1", "")).isEqualTo(404);
        }
        assertThat(port.status("GET", "/v1/services/billing/b1", "")).isEqualTo(200);
    }

    @Test
    void clientsThatDoNotAskForJsonReceiveXml() {
        port.status("POST", APP, instance("UP", 1));
        HttpResponse<String> list = port.send("GET", "/eureka/apps", "", "Accept", "*/*");
        assertThat(list.headers().firstValue("content-type")).contains("application/xml");
        assertThat(list.body())
                .matches("<applications><versions__delta>\\d+<.*")
                .contains("</versions__delta><apps__hashcode>UP_1_</apps__hashcode>"
                        + "<application><name>ORDERS</name><instance><instanceId>h1:orders:8080</instanceId>")
                .contains("<port enabled=\"true\">8080</port>", "<a_b>&lt;&amp;&gt;</a_b>")
                .endsWith("</instance></application></applications>");

        String xml = port.send("GET", INSTANCE, "", "Accept", "application/xml")
                .body()
                .replace("h1:orders:8080", "h2:orders:8080");
        assertThat(port.status("POST", APP, xml, "Content-Type", "application/xml"))
                .isEqualTo(204);
        assertThat(port.json(APP)
                        .getAsJsonObject()
                        .getAsJsonObject("application")
                        .getAsJsonArray("instance"))
                .hasSize(2);
    }

    @Test
    void aListIsCompressedAndFollowsTheRegistry() {
        HttpResponse<String> empty = port.send("GET", "/eureka/apps", "", "Accept-Encoding", "gzip");
        assertThat(empty.headers().firstValue("content-encoding")).contains("gzip");
        port.status("POST", APP, instance("UP", 1));
        await().until(() -> port.json("/eureka/apps").toString().contains("ORDERS"));
        port.status("DELETE", INSTANCE, "");
        await().until(() -> !port.json("/eureka/apps").toString().contains("ORDERS"));
    }

    @Test
    void withoutClientsThereIsNoThread() {
        port.json("/eureka/apps");
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("muster-bridges")));
    }

    @Test
    void eachNamespaceHasItsOwnList() {
        String test = "/eureka/namespaces/test";
        assertThat(port.status("POST", test + "/apps/ORDERS", instance("UP", 1)))
                .isEqualTo(204);
        assertThat(port.status("GET", "/v1/services/orders/h1:orders:8080?namespace=test", ""))
                .isEqualTo(200);
        assertThat(port.json("/eureka/apps").toString()).doesNotContain("ORDERS");
        assertThat(port.json(test + "/apps/").toString()).contains("ORDERS");
    }

    @Test
    void thePasswordOfTheUrlIsTheToken() {
        port.register("billing/b1", "");
        port.restrictAccess();

        assertThat(port.status("POST", APP, instance("UP", 1))).isEqualTo(403);
        assertThat(port.status("POST", APP, instance("UP", 1), "Authorization", basic("wrong")))
                .isEqualTo(401);
        assertThat(port.status("POST", APP, instance("UP", 1), "Authorization", basic("api-token")))
                .isEqualTo(204);
        assertThat(port.status("PUT", INSTANCE, "", "Authorization", basic("api-token")))
                .isEqualTo(200);
        assertThat(port.json("/eureka/apps", "Authorization", basic("api-token"))
                        .toString())
                .contains("ORDERS")
                .doesNotContain("BILLING");
        assertThat(port.json("/eureka/apps", "Authorization", basic("admin-token"))
                        .toString())
                .contains("ORDERS", "BILLING");
        assertThat(port.status("GET", "/eureka/apps", "")).isEqualTo(403);
    }

    @Test
    void credentialsAreCheckedBeforeTheInstanceIsLookedUp() {
        port.role("billing", "\"register\"", "billing");
        port.principal("billing", "billing");
        port.restrictAccess();
        port.status("POST", APP, instance("UP", 1), as("api"));

        for (String path : List.of(INSTANCE, APP + "/unknown", INSTANCE + "/status?value=UP")) {
            for (String method : List.of("PUT", "DELETE")) {
                assertThat(List.of(
                                port.status(method, path, "", as("wrong")),
                                port.status(method, path, ""),
                                port.status(method, path, "", as("billing"))))
                        .as("%s %s", method, path)
                        .containsExactly(401, 403, 403);
            }
        }

        String own = "/eureka/apps/BILLING";
        assertThat(port.status("POST", own, instance("UP", 1), as("billing"))).isEqualTo(204);
        for (String method : List.of("PUT", "DELETE")) {
            assertThat(port.status(method, own + "/h1:orders:8080", "", as("billing")))
                    .as("without the permission to read")
                    .isEqualTo(200);
        }
    }

    @Test
    void anOperatorChangesAndCancelsInstancesOfOtherPrincipals() {
        port.restrictAccess();
        port.status("POST", APP, instance("UP", 1), as("api"));

        assertThat(port.status("PUT", INSTANCE + "/status?value=OUT_OF_SERVICE", "", as("admin")))
                .isEqualTo(200);
        assertThat(listed("status", as("api"))).isEqualTo("OUT_OF_SERVICE");
        assertThat(port.status("DELETE", INSTANCE + "/status", "", as("admin"))).isEqualTo(200);
        assertThat(listed("status", as("api"))).isEqualTo("UP");
        assertThat(port.status("PUT", INSTANCE, "", as("api"))).isEqualTo(200);

        assertThat(port.status("DELETE", INSTANCE, "", as("admin"))).isEqualTo(200);
        assertThat(port.status("GET", NATIVE, "", "Authorization", "Bearer admin-token"))
                .isEqualTo(404);
    }

    @Test
    void withRestrictedAccessNoInstanceHasTheVipAddressOfAnotherService() {
        String foreign = instance("UP", 1)
                .replace("\"vipAddress\":\"orders\"", "\"vipAddress\":\"orders,billing\"")
                .replace("\"secureVipAddress\":null", "\"secureVipAddress\":\"Orders\"");
        port.status("POST", APP, foreign);
        port.register("orders/o2", entry("\"secureVipAddress\":\"billing\""));
        assertThat(listed("vipAddress")).isEqualTo("orders,billing");

        port.restrictAccess();
        assertThat(port.status("POST", APP, foreign, as("api"))).isEqualTo(204);

        for (String path : List.of("/eureka/apps", "/eureka/apps/delta", APP, INSTANCE, APP + "/o2")) {
            for (String form : List.of("application/json", "application/xml")) {
                assertThat(port.send("GET", path, "", "Authorization", basic("admin-token"), "Accept", form)
                                .body())
                        .contains("vipAddress")
                        .doesNotContain("billing");
            }
        }
        assertThat(listed("secureVipAddress", as("api"))).isEqualTo("Orders");
    }

    @Test
    void noMetadataMakesTheListUnreadable() throws Exception {
        port.register("orders/keys", ",\"metadata\":{\"@a b\":\"1\",\"@class\":\"x\",\"$\":\"2\",\"k\":\"\\uffff\"}");
        port.register("orders/types", entry("\"x\":null,\"\":[],\"homePageUrl\":{},\"ipAddr\":null"));
        port.register("orders/texts", entry("\"homePageUrl\":\"\\u0000\",\"lastDirtyTimestamp\":\"soon\""));
        port.register("orders/nested", entry("\"metadata\":{\"\":\"\\n\",\"$\":\"\\n\"},\"leaseInfo\":[]"));
        port.register("orders/fields", entry("\"app\":\"BILLING\",\"status\":\"GONE\",\"port\":\"none\""));

        HttpResponse<String> xml = port.send("GET", "/eureka/apps", "", "Accept", "application/xml");
        assertThat(xml.statusCode()).as(xml.body()).isEqualTo(200);
        Document list = DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(xml.body())));
        assertThat(list.getElementsByTagName("instance").getLength()).isEqualTo(5);
        assertThat(xml.body()).doesNotContain("<metadata ", "<metadata>2");
        assertThat(port.json("/eureka/apps").toString()).doesNotContain("BILLING", "GONE", "none", "soon");
    }

    /** Returns metadata in which another program has written the entry of the bridge, with these further fields. */
    private static String entry(String fields) {
        return ",\"metadata\":{\"muster.eureka\":"
                + new JsonPrimitive("{\"reported\":\"UP\",\"override\":\"UNKNOWN\"," + fields + "}") + "}";
    }

    @Test
    void statusAndWeightFromTheApiOfThisRegistrySurviveTheNextRegistration() {
        port.status("POST", APP, instance("UP", 1));
        assertThat(changeAndRegister("{\"status\":\"draining\",\"weight\":7}")).isEqualTo("draining 7");
        assertThat(changeAndRegister("{\"status\":\"up\"}")).isEqualTo("up 7");
        assertThat(changeAndRegister("{\"weight\":0}")).isEqualTo("up 0");
        assertThat(changeAndRegister("{\"weight\":100}")).isEqualTo("up 100");

        port.status("POST", APP, instance("DOWN", 2));
        assertThat(listed("status")).as("the client decides again").isEqualTo("DOWN");
    }

    /** Returns status and weight after a change and two registrations. */
    private String changeAndRegister(String change) {
        assertThat(port.status("PATCH", NATIVE, change)).isEqualTo(200);
        for (int i = 0; i < 2; i++) {
            assertThat(port.status("POST", APP, instance("UP", 1))).isEqualTo(204);
        }
        JsonObject registered = port.json(NATIVE).getAsJsonObject();
        return registered.get("status").getAsString() + " " + registered.get("weight");
    }

    private static String[] as(String principal) {
        return new String[] {"Authorization", basic(principal + "-token")};
    }

    private static String basic(String token) {
        return "Basic " + Base64.getEncoder().encodeToString(("anybody:" + token).getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aNodeThatHasNotCaughtUpAnswersNothing() throws IOException {
        try (BridgedPort starting = new BridgedPort()) {
            starting.ready = false;
            assertThat(starting.status("GET", "/eureka/apps", "")).isEqualTo(503);
            assertThat(starting.status("PUT", INSTANCE, ""))
                    .as("404 would make the client register again")
                    .isEqualTo(503);
            starting.ready = true;
            assertThat(starting.status("GET", "/eureka/apps", "")).isEqualTo(200);
            starting.ready = false;
            assertThat(starting.status("GET", "/eureka/apps", ""))
                    .as("an old list is better than none")
                    .isEqualTo(200);
        }
    }

    /** Eureka explains a refused registration in plain text, and clients log it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            A     | {                             | body: "{" (expected: a JSON object: {"instance": {...}})
            A     | {"instance":[]}               | body: "{"instance":[]}" (expected: a JSON object: {"instance": {...}})
            A     | {"instance":{}}               | instance.instanceId: "" (expected: an id that no other instance has)
            A     | {"instance":{"hostName":"h"}} | port: "none" (expected: a port from 1 to 65535)
            A     | {"instance":{"hostName":"h","port":{"$":"x","@enabled":true}}} | port: "x" (expected: a number)
            A     | {"instance":{"hostName":"h","port":{"$":65536,"@enabled":true}}} | endpoints[0].port: 65536 (expected: 1 to 65535)
            A     | {"instance":{"hostName":"h","port":{"$":1,"@enabled":true},"status":"X"}} \
                  | status: "X" (expected: UP, DOWN, STARTING, OUT_OF_SERVICE or UNKNOWN)
            a%20b | {"instance":{"hostName":"h","port":{"$":1,"@enabled":true}}} \
                  | service: "a b" (expected: 1 to 128 letters, digits, '.', '_', '-', begins and ends with a letter or digit, no '..')
            """)
    void anInvalidRegistrationIsRefusedWithAText(String application, String body, String reason) {
        HttpResponse<String> response = port.send("POST", "/eureka/apps/" + application, body);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).isEqualTo(reason);
        assertThat(response.headers().firstValue("content-type")).contains("text/plain; charset=utf-8");
        assertThat(response.headers().firstValue(REASON)).contains(reason);
    }

    /** Clients parse any body of these responses as an instance or a list, and fail before they look at the status. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            400 | PUT    | apps/A/B?lastDirtyTimestamp=x      | lastDirtyTimestamp: "x" (expected: milliseconds since 1970)
            400 | PUT    | apps/A/B?lastDirtyTimestamp=%C3%A4 | lastDirtyTimestamp: "\\u00e4" (expected: milliseconds since 1970)
            400 | PUT    | apps/A/B/status?value=x | status: "x" (expected: UP, DOWN, STARTING, OUT_OF_SERVICE or UNKNOWN)
            404 | GET    | apps/A                  | service default/a has no instances
            404 | GET    | apps/A/B                | instance default/a/B is not registered
            404 | PUT    | apps/A/B                | instance default/a/B is not registered
            404 | DELETE | apps/A/B                | instance default/a/B is not registered
            501 | GET    | vips/a | GET /eureka/vips/a is a call of Eureka that this registry does not support \
            (expected: apps, apps/delta, apps/APP, apps/APP/ID or apps/APP/ID/status)
            501 | PUT    | apps   | PUT /eureka/apps is a call of Eureka that this registry does not support \
            (expected: apps, apps/delta, apps/APP, apps/APP/ID or apps/APP/ID/status)
            """)
    void otherRequestsAreRefusedWithAReason(int status, String method, String path, String reason) {
        HttpResponse<String> response = port.send(method, "/eureka/" + path, "");
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).isEmpty();
        assertThat(response.headers().firstValue(REASON)).contains(reason);
    }

    /** Clients and proxies limit the size of headers. */
    @Test
    void aLongReasonIsShortened() {
        HttpResponse<String> response = port.send("GET", "/eureka/" + "x".repeat(2_000), "");
        assertThat(response.headers().firstValue(REASON).orElseThrow())
                .hasSize(500)
                .startsWith("GET /eureka/xxx")
                .endsWith("x...");
    }

    @Test
    void deepOrForeignXmlIsRefused() {
        for (String body : new String[] {
            "<a>".repeat(100_000),
            "<!DOCTYPE a [<!ENTITY e SYSTEM \"file:///etc/hostname\">]><a><hostName>&e;</hostName></a>"
        }) {
            assertThat(port.status("POST", APP, body, "Content-Type", "application/xml"))
                    .isEqualTo(400);
        }
    }
}
