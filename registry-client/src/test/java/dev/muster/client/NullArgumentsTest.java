// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Values reject null arguments immediately, for example from an environment variable that is not set. */
class NullArgumentsTest {
    private static final ServiceInstance INSTANCE = ServiceInstance.of("orders", "orders-1");

    static Stream<Arguments> calls() {
        return Stream.of(
                call("service", () -> ServiceInstance.of(null, "orders-1")),
                call("id", () -> ServiceInstance.of("orders", null)),
                call("key", () -> ServiceInstance.of((InstanceKey) null)),
                call("namespace", () -> INSTANCE.namespace(null)),
                call("name", () -> INSTANCE.endpoint(null, "10.0.0.5", 80)),
                call("host", () -> INSTANCE.endpoint("http", null, 80)),
                call("protocol", () -> new Endpoint("http", null, "10.0.0.5", 80)),
                call("endpoint", () -> INSTANCE.endpoint((Endpoint) null)),
                call("endpoints", () -> INSTANCE.endpoints(Collections.singletonList(null))),
                call("zone", () -> INSTANCE.zone(null)),
                call("version", () -> INSTANCE.version(null)),
                call("status", () -> INSTANCE.status(null)),
                call("listing", () -> INSTANCE.listing(null)),
                call("metadata key", () -> INSTANCE.metadata(null, "value")),
                call("metadata sha", () -> INSTANCE.metadata("sha", null)),
                call("metadata", () -> INSTANCE.metadata(null)),
                call("metadata sha", () -> INSTANCE.metadata(nullOf("sha"))),
                call("metadata key", () -> INSTANCE.metadata(new HashMap<>(nullOf(null)))),
                call("metadata sha", () -> InstanceUpdate.none().metadata(nullOf("sha"))),
                call("status", () -> InstanceUpdate.none().status(null)),
                call("metadata key", () -> InstanceUpdate.none().removeMetadata("a", null)),
                call("host", () -> MaintenanceScope.host(null)),
                call("service", () -> MaintenanceScope.service(null)),
                call("key", () -> MaintenanceScope.instance(null)),
                call("instance", () -> Change.register(null)),
                call("key", () -> Change.deregister(null)),
                call("key", () -> Change.update(null, InstanceUpdate.none())),
                call("update", () -> Change.update(INSTANCE.key(), null)),
                call("service", () -> LookupQuery.of(null)),
                call("namespace", () -> LookupQuery.of("orders").namespace(null)),
                call("id", () -> LookupQuery.of("orders").id(null)),
                call("consistency", () -> LookupQuery.of("orders").consistency(null)),
                call("moment", () -> LookupQuery.of("orders").at(null)),
                call("timeout", () -> LookupQuery.of("orders").timeout(null)),
                call("maxAge", () -> Consistency.bounded(null)),
                call("time", () -> Moment.of((java.time.Instant) null)),
                call("namespace", () -> EventQuery.all().namespace(null)),
                call("service", () -> EventQuery.all().service(null)),
                call("id", () -> EventQuery.all().id(null)),
                call("actor", () -> EventQuery.all().actor(null)),
                call("types", () -> EventQuery.all().types((EventType) null)),
                call("from", () -> EventQuery.all().from(null)),
                call("before", () -> EventQuery.all().before(null)),
                call("resumeToken", () -> EventQuery.all().resume(null)),
                call("consistency", () -> EventQuery.all().consistency(null)),
                call("owner", () -> new EventPair.Name(null, "id")),
                call("id", () -> new EventPair.Name("owner", null)),
                call("name", () -> KeyspaceSpec.of(null)),
                call("start", () -> KeyspaceSpec.of("invoice").start(null)),
                call("max", () -> KeyspaceSpec.of("invoice").max(null)),
                call("max", () -> KeyspaceUpdate.none().max(null)),
                call("spec", () -> KeyspaceDefinition.of(null)),
                call("endpoint", () -> MusterClient.connect((String) null)),
                call("clientName", () -> MusterClient.builder().clientName(null)),
                call("namespace", () -> MusterClient.builder().namespace(null)),
                call("sessionTtl", () -> MusterClient.builder().sessionTtl(null)),
                call("requestTimeout", () -> MusterClient.builder().requestTimeout(null)),
                call("diskCache", () -> MusterClient.builder().diskCache(null)),
                call(
                        "id",
                        () -> new LookupQuery(
                                "", "a", null, false, Consistency.LOCAL, 0, Optional.empty(), Optional.empty(), "")),
                call(
                        "endpoint",
                        () -> MusterClient.builder()
                                .endpoints(List.of("127.0.0.1:1").get(0), null)));
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource("calls")
    void nullIsRefusedAtTheCallByName(String argument, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(NullPointerException.class)
                .message()
                .startsWith(argument);
    }

    private static Arguments call(String argument, ThrowingCallable call) {
        return Arguments.of(argument, call);
    }

    private static Map<String, String> nullOf(String key) {
        return Collections.singletonMap(key, null);
    }
}
