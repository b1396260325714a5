// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.bridge.consul.ConsulEntry;
import dev.muster.bridge.consul.agent.AgentBridge;
import dev.muster.bridge.consul.agent.AgentIndex;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.event.EventRecord;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.rpc.TestNode;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls with which clients of Consul register themselves. The host of the node is 10.0.0.1. */
@Tag("integration")
final class ConsulRegistrationTest {
    private static final String AGENT = "/v1/agent/";
    private static final String FROM = "X-Forwarded-For";
    private static final String TOKEN = "X-Consul-Token";
    private static final String PASS = "check/pass/service:o1";
    private static final String O1 = "o1@10.0.0.1";

    private static final String PROBED = """
            {"ID":"o1","Name":"orders","Port":80,"Meta":{},"Check":{"HTTP":"http://10.0.0.1/health","Interval":"10s"}}""";

    private BridgedPort port;

    @BeforeEach
    void start() throws IOException {
        port = new BridgedPort(TestNode.config(), new AgentBridge.Options(true, "dc1", "10.0.0.1"));
    }

    @AfterEach
    void stop() {
        port.close();
    }

    @Test
    void steeltoeRegistersSendsHeartbeatsAndReadsItsMaintenance() {
        put("service/register", """
                {"ID":"orders-4711","Name":"orders","Tags":["v1"],"Port":5000,"Address":"10.0.0.5","EnableTagOverride":false,
                 "Check":{"HTTP":null,"TTL":"30000ms","Status":null,"DeregisterCriticalServiceAfter":"1800000ms"},
                 "Checks":null,"Meta":{"secure":"true","zone":"a"}}""");
        assertThat(instance("orders-4711@10.0.0.1").getStatus()).isEqualTo(Status.STATUS_STARTING);

        put("check/pass/service:orders-4711?note=ttl", "");

        Instance instance = instance("orders-4711@10.0.0.1");
        assertThat(instance.getStatus()).isEqualTo(Status.STATUS_UP);
        assertThat(instance.getZone()).isEqualTo("a");
        assertThat(instance.getEndpoints(0).getProtocol()).isEqualTo("https");
        assertThat(Objects.requireNonNull(state().leases().get(instance.getLease()))
                        .ttlMillis())
                .isEqualTo(1_830_000);
        put("service/maintenance/orders-4711?enable=true&reason=", "");
        assertThat(port.json("/v1/health/checks/orders").toString())
                .contains("\"ServiceID\":\"orders-4711\"", "\"Name\":\"Service Maintenance Mode\"");

        put("service/deregister/orders-4711", "");
        assertThat(state().catalog().instanceCount()).isZero();
        await().until(() -> state().leases().size() == 0);
    }

    @Test
    void kratosFindsItsTaggedAddressesAndRegistersAgainAfterAnError() {
        String addresses = "{\"grpc\":{\"Address\":\"grpc://10.0.0.5:9000\",\"Port\":9000}}";
        String registration = """
                {"ID":"host-1","Name":"orders","Tags":["version=v1"],"Port":9000,"Address":"10.0.0.5","TaggedAddresses":%s,
                 "Check":null,"Checks":[{"Interval":"10s","Timeout":"5s","TCP":"10.0.0.5:9000","DeregisterCriticalServiceAfter":"600s"},
                 {"CheckID":"service:host-1","TTL":"20s","DeregisterCriticalServiceAfter":"600s"}]}""".formatted(addresses);
        String heartbeat = "{\"Status\":\"passing\",\"Output\":\"pass\"}";
        assertThat(send("check/update/service:host-1", heartbeat).statusCode()).isEqualTo(404);

        put("service/register", registration);
        put("check/update/service:host-1", heartbeat);
        put("service/register", registration);

        assertThat(passing()).singleElement().satisfies(service -> {
            assertThat(service.get("ID").getAsString()).isEqualTo("host-1");
            assertThat(service.get("TaggedAddresses")).isEqualTo(JsonParser.parseString(addresses));
        });
        assertThat(port.json(AGENT + "checks").toString()).contains("are not run: TCP");
        await("the leases of the first registration end")
                .until(() -> state().leases().size() == 2);
    }

    @Test
    void fabioFindsItselfAmongTheServicesOfItsAgent() {
        assertThat(port.json(AGENT + "services")).hasToString("{}");

        put("service/register", """
                {"ID":"fabio-h1-9998","Name":"fabio","Tags":["a,b"],"Port":9998,"Address":"10.0.0.5","Check":null,
                 "Checks":[{"CheckID":"fabio-h1-9998-ttl","TTL":"15s","DeregisterCriticalServiceAfter":"1m0s"},
                 {"HTTP":"http://10.0.0.5:9998/health","Interval":"1s","Timeout":"3s"}]}""");
        put("check/update/fabio-h1-9998-ttl", "{\"Status\":\"passing\",\"Output\":\"\"}");

        String service = "{\"ID\":\"fabio-h1-9998\",\"Service\":\"fabio\",\"Tags\":[\"a,b\"],\"Meta\":{},\"Port\":9998,"
                + "\"Address\":\"10.0.0.5\",\"Weights\":{\"Passing\":100,\"Warning\":1},\"EnableTagOverride\":false,"
                + "\"Datacenter\":\"dc1\"}";
        assertThat(port.json(AGENT + "services")).hasToString("{\"fabio-h1-9998\":" + service + "}");
        assertThat(port.json(AGENT + "service/fabio-h1-9998")).hasToString(service);
        assertThat(port.json("/v1/health/state/passing").toString())
                .contains("\"CheckID\":\"fabio-h1-9998-ttl\"", "\"ServiceID\":\"fabio-h1-9998\"");
    }

    @Test
    void heartbeatWritesToTheLogOnlyIfItChangesTheStatus() {
        register("30s");
        for (String report : List.of("warn", "fail", "pass")) {
            long before = logIndex();
            put("check/" + report + "/service:o1", "");
            assertThat(logIndex()).isEqualTo(before + 1);

            put("check/" + report + "/service:o1?note=other", "");

            assertThat(logIndex()).isEqualTo(before + 1);
            assertThat(instance(O1).getStatus())
                    .isEqualTo(report.equals("fail") ? Status.STATUS_DOWN : Status.STATUS_UP);
            assertThat(passing()).hasSize(report.equals("pass") ? 1 : 0);
        }
    }

    @Test
    void repeatedRegistrationWritesToTheLogOnlyIfItDiffersOrALeaseHasEnded() {
        register("30s");
        long before = logIndex();
        register("30s");
        assertThat(logIndex()).isEqualTo(before);

        long lease = checkLease();
        expire(lease);
        register("30s");
        assertThat(checkLease()).isNotEqualTo(lease);

        register("20s");
        assertThat(state().leases().get(checkLease()).ttlMillis()).isEqualTo(20_000);
    }

    @Test
    void missedTtlMakesAnInstanceDownAlsoUnderAccessControlAndTheNextPassBringsItBack() {
        port.restrictAccess();
        register("1s", TOKEN, "api-token");
        long incarnation = instance(O1).getIncarnation();

        await().until(() -> instance(O1).getStatus() == Status.STATUS_DOWN);
        put(PASS, "", TOKEN, "api-token");

        assertThat(events(EventType.EVENT_TYPE_INSTANCE_UPDATED))
                .extracting(event -> event.getStatus() + ": " + event.getCause())
                .startsWith("STATUS_DOWN: its check had no heartbeat in 1000 ms", "STATUS_UP: updated");
        assertThat(instance(O1).getIncarnation()).isEqualTo(incarnation);
    }

    @Test
    void instanceIsUnknownAfterItsLongLeaseHasEnded() {
        register("30s");

        expire(instance(O1).getLease());

        HttpResponse<String> refused = send(PASS, "");
        assertThat(refused.statusCode()).isEqualTo(404);
        assertThat(refused.body()).startsWith("Unknown check ID \"service:o1\"");
    }

    @Test
    void concurrentHeartbeatsAfterAMissedTtlAllSucceed() {
        register("30s");
        expire(checkLease());

        Stream.generate(() -> CompletableFuture.runAsync(() -> put(PASS, ""), task -> new Thread(task).start()))
                .limit(4)
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(state().leases().get(checkLease())).isNotNull();
    }

    @Test
    void maintenanceOutlastsHeartbeatsAndRegistrationsAndEndsWithTheStatusOfTheCheck() {
        register("30s");
        put("service/maintenance/o1?enable=true", "");
        put(PASS, "");
        register("30s");
        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_DRAINING);
        assertThat(port.json(AGENT + "checks").getAsJsonObject().keySet())
                .containsExactly("service:o1", "_service_maintenance:o1");
        put("service/maintenance/o1?enable=false", "");
        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_UP);

        put("service/maintenance/o1?enable=true", "");
        expire(checkLease());
        put("service/maintenance/o1?enable=false", "");

        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_DOWN);
        assertThat(send("service/maintenance/o1", "").statusCode()).isEqualTo(400);
    }

    @Test
    void sameIdFromTwoHostsGivesTwoInstances() {
        register("30s", FROM, "10.0.0.7:50123, 10.0.0.2");
        register("30s", FROM, "[2001:DB8:0::7]");
        assertThat(passing())
                .extracting(service -> service.get("ID").getAsString() + " "
                        + service.get("Address").getAsString())
                .containsExactly("o1 10.0.0.7", "o1 2001:db8::7");

        put("check/fail/service:o1", "", FROM, "10.0.0.7");
        assertThat(instance("o1@10.0.0.7").getStatus()).isEqualTo(Status.STATUS_DOWN);
        put("service/deregister/o1", "", FROM, "10.0.0.7");

        assertThat(instance("o1@2001:db8::7").getStatus()).isEqualTo(Status.STATUS_UP);
        assertThat(port.json(AGENT + "services")).hasToString("{}");
        assertThat(send(PASS, "").statusCode()).isEqualTo(404);
        assertThat(send("service/deregister/o1", "", FROM, "10.0.0.7").statusCode())
                .isEqualTo(404);
        assertThat(send(PASS, "", FROM, "unknown").statusCode()).isEqualTo(400);
    }

    @Test
    void idBelongsToOneServiceAndOneCheckIdToOneInstance() {
        register("30s");
        put("service/register", "{\"ID\":\"o1\",\"Name\":\"web\",\"Port\":80,\"Check\":{\"TTL\":\"30s\"}}");
        assertThat(port.json("/v1/catalog/services")).hasToString("{\"web\":[]}");

        String other = "{\"ID\":\"a b/c\",\"Name\":\"web\",\"Port\":81,\"Check\":{\"TTL\":\"30s\"%s}}";
        assertThat(send("service/register", other.formatted(",\"CheckID\":\"service:o1\""))
                        .body())
                .contains("no other service from 10.0.0.1");
        put("service/register", other.formatted(""));
        put("check/pass/service:a%20b/c", "");

        assertThat(port.json("/v1/health/service/web?passing").getAsJsonArray()).hasSize(2);
    }

    @Test
    void callerNeedsThePermissionToRegisterAndLearnsNothingOfOtherServices() {
        port.role("web", "\"register\"", "web");
        port.principal("web", "web");
        port.restrictAccess();
        register("30s", TOKEN, "api-token");
        assertThat(events(EventType.EVENT_TYPE_INSTANCE_REGISTERED))
                .extracting(Event::getActor)
                .containsExactly("api@127.0.0.1");
        long revision = state().revision();

        assertThat(send("service/register", body("30s"), TOKEN, "web-token").statusCode())
                .isEqualTo(403);
        assertThat(send("service/register", body("30s"), TOKEN, "wrong").statusCode())
                .isEqualTo(401);
        assertThat(send(PASS, "").statusCode()).isEqualTo(403);
        for (String call :
                List.of("check/fail/service:o1", "service/deregister/o1", "service/maintenance/o1?enable=1")) {
            assertThat(send(call, "", TOKEN, "web-token").statusCode()).isEqualTo(404);
        }
        assertThat(port.json(AGENT + "services", TOKEN, "web-token")).hasToString("{}");
        put(PASS + "?token=api-token", "");
        put(PASS, "", "Authorization", "Bearer api-token");

        assertThat(state().revision()).isEqualTo(revision);
    }

    @Test
    void refusedCallWritesNothing() {
        long before = logIndex();
        String http =
                "{\"Name\":\"orders\",\"Port\":80,\"Check\":{\"HTTP\":\"http://10.0.0.1/health\",\"Interval\":\"10s\"}}";

        HttpResponse<String> refused = send("service/register", http);

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body())
                .contains("no checker of the group default", "spring.cloud.consul.discovery.heartbeat.enabled=true");
        assertThat(send("service/register", body("30s").replace("orders", "or ders"))
                        .statusCode())
                .isEqualTo(400);
        assertThat(send("check/update/service:o1", "{\"Status\":\"good\"}").statusCode())
                .isEqualTo(400);
        assertThat(port.status("GET", AGENT + "service/deregister/o1", "")).isEqualTo(405);
        assertThat(port.status("GET", AGENT + "services?filter=Port==80", "")).isEqualTo(400);
        assertThat(port.status("PUT", "/v1/kv/a", "1")).isEqualTo(501);
        assertThat(port.status("PUT", "/v1/session/create", "")).isEqualTo(501);
        assertThat(logIndex()).isEqualTo(before);
    }

    @Test
    void withoutItsSettingTheRegistrationIsRefused() throws IOException {
        try (BridgedPort readOnly = new BridgedPort()) {
            HttpResponse<String> refused = readOnly.send("PUT", AGENT + "service/register", body("30s"));

            assertThat(refused.statusCode()).isEqualTo(501);
            assertThat(refused.body()).contains("set consul.registration to on");
        }
    }

    @Test
    void checkersSetTheStatusOfAServiceWithoutATtl() {
        registerProbed();
        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_STARTING);
        assertThat(state().leases().size()).isZero();
        assertThat(new AgentIndex().all(state())).singleElement().matches(instance -> !instance.isOverdue(state()));
        assertThat(send(PASS, "").body()).contains("a check with a TTL");

        reportTimeout("down");

        for (String list : List.of(AGENT + "checks", "/v1/health/checks/orders")) {
            assertThat(port.json(list).toString())
                    .contains("\"critical\"", "\"Type\":\"http\"", "\"Output\":\"timeout, seen by alpha\"");
        }
        put("service/deregister/o1", "");
        assertThat(port.json(AGENT + "services")).hasToString("{}");
    }

    @Test
    void repeatedRegistrationKeepsTheVerdictOnlyForTheSameCheck() {
        registerProbed();
        reportTimeout("up");
        long before = logIndex();

        put("service/register", PROBED);
        assertThat(logIndex()).isEqualTo(before);

        put("service/register", PROBED.replace("{}", "{\"a\":\"b\"}"));
        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_UP);
        assertThat(instance(O1).getMetadataMap()).containsKeys("a", CheckResult.METADATA_KEY);

        put("service/register", PROBED.replace("/health", "/ready"));
        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_STARTING);
        assertThat(instance(O1).getMetadataMap()).doesNotContainKey(CheckResult.METADATA_KEY);
    }

    @Test
    void applicationThatWasDownStartsAnewAlsoWhileNoCheckerRuns() {
        registerProbed();
        reportTimeout("down");
        long incarnation = instance(O1).getIncarnation();
        assertThat(port.status("DELETE", "/v1/services/checker.default/alpha?namespace=muster", ""))
                .isEqualTo(200);

        put("service/register", PROBED);

        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_STARTING);
        assertThat(instance(O1).getIncarnation()).isGreaterThan(incarnation);
    }

    @Test
    void maintenanceOutlastsAChangeOfTheKindOfCheck() {
        register("30s");
        put("service/maintenance/o1?enable=true", "");

        registerProbed();
        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_DRAINING);
        await().until(() -> state().leases().size() == 0);

        put("service/maintenance/o1?enable=false", "");
        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_STARTING);
        assertThat(instance(O1).getMetadataMap()).containsKey(Check.METADATA_KEY);

        register("30s");
        put(PASS, "");
        assertThat(instance(O1).getStatus()).isEqualTo(Status.STATUS_UP);
        assertThat(instance(O1).getMetadataMap()).doesNotContainKey(Check.METADATA_KEY);
    }

    @Test
    void metadataHasToLeaveRoomForAResult() {
        registerProbed();

        assertThat(send("service/register", PROBED.replace("{}", "{\"a\":\"" + "x".repeat(3_700) + "\"}"))
                        .body())
                .contains("at most 4096 bytes");
    }

    private void registerProbed() {
        port.register("checker.default/alpha?namespace=muster", "");
        put("service/register", PROBED);
    }

    /** Writes what a checker would. */
    private void reportTimeout(String status) {
        Map<String, String> metadata = new HashMap<>(instance(O1).getMetadataMap());
        metadata.put(
                CheckResult.METADATA_KEY,
                CheckResult.of(CheckProblem.TIMEOUT, "alpha").toJson());
        HttpResponse<String> response = port.send(
                "PATCH",
                "/v1/services/orders/" + O1,
                new Gson().toJson(Map.of("status", status, "metadata", metadata)));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static String body(String ttl) {
        return "{\"ID\":\"o1\",\"Name\":\"orders\",\"Port\":80,\"Check\":{\"TTL\":\"" + ttl
                + "\",\"Status\":\"passing\"}}";
    }

    private void register(String ttl, String... headers) {
        put("service/register", body(ttl), headers);
    }

    private void put(String call, String body, String... headers) {
        HttpResponse<String> response = send(call, body, headers);
        assertThat(response.body()).isEmpty();
        assertThat(response.statusCode()).isEqualTo(200);
    }

    private HttpResponse<String> send(String call, String body, String... headers) {
        return port.send("PUT", AGENT + call, body, headers);
    }

    private List<JsonObject> passing() {
        return port.json("/v1/health/service/orders?passing").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(entry -> entry.getAsJsonObject("Service"))
                .toList();
    }

    private void expire(long lease) {
        Command command = Command.newBuilder()
                .setStamp(Stamp.newBuilder().setNode("node-1").setPrincipal("node-1"))
                .setExpireLeases(ExpireLeases.newBuilder().addLeases(lease))
                .build();
        assertThat(port.replica().submit(command).join().hasError()).isFalse();
    }

    private long checkLease() {
        return ConsulEntry.of(instance(O1)).orElseThrow().check().lease();
    }

    private Instance instance(String id) {
        InstanceRecord record = state().catalog().instance(new InstanceName(ServiceName.of("", "orders"), id));
        return Objects.requireNonNull(record, id).toInstance();
    }

    private List<Event> events(EventType type) {
        return StreamSupport.stream(state().events().from(1).spliterator(), false)
                .filter(event -> event.hasType(type))
                .map(EventRecord::toEvent)
                .toList();
    }

    private long logIndex() {
        return port.replica().progress().appliedIndex();
    }

    private RegistryState state() {
        return port.replica().state();
    }
}
