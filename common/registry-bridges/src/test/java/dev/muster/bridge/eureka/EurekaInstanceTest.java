// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.bridge.States;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.validation.Validation;
import dev.muster.v1.Instance;
import dev.muster.v1.RegisterRequest;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Eureka accepts is valid in this registry, and comes back as it was sent. */
final class EurekaInstanceTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            port: {$: 81}                                | port       | {$: 81, '@enabled': 'true'}
            port: 81                                     | port       | {$: 81, '@enabled': 'true'}
            port: {$: 81, '@enabled': false}             | port       | {$: 81, '@enabled': 'true'}
            securePort: {$: 443}                         | securePort | {$: 443, '@enabled': 'false'}
            port: {$: 0, '@enabled': true}, securePort: {$: 1, '@enabled': true} | securePort | {$: 1, '@enabled': 'true'}
            status: up                                   | status     | UP
            hostName: '[::1]'                            | hostName   | '[::1]'
            hostName: '123456789012'                     | hostName   | '123456789012'
            instanceId: 'orders:'                        | instanceId | 'orders:'
            appGroupName: SHOP                           | appGroupName | SHOP
            metadata: {a: '', b: '1\\n2'}                | metadata   | {a: '', b: '1\\n2', weight: '100'}
            """)
    void isListedAsEurekaDoes(String posted, String field, String expected) {
        assertThat(listed(registered(posted)).get(field)).isEqualTo(JsonParser.parseString(expected));
    }

    @ParameterizedTest
    @CsvSource({"host-1, host-1", "[::1], ::1", "123456789012, 10.0.0.5"})
    void otherClientsGetAHostThatTheyCanUse(String hostName, String host) {
        assertThat(registered("hostName: '" + hostName + "'").getEndpoints(0).getHost())
                .isEqualTo(host);
    }

    @Test
    void idsThatAreNotAllowedStayDifferent() {
        String start = "x".repeat(200);
        assertThat(Stream.of("a b", "a-b", "a  b", "?", start + 1, start + 2)
                        .map(id ->
                                registered("instanceId: '" + id + "'").getKey().getId()))
                .doesNotHaveDuplicates()
                .contains("a-b");
    }

    @Test
    void anEmptyElementIsAnEmptyText() {
        JsonObject listed = listed(registered(XmlTree.read("""
                <instance><hostName>h</hostName><secureVipAddress></secureVipAddress><port enabled="true">80</port>
                <leaseInfo/><metadata><team/></metadata></instance>""")));

        assertThat(listed.getAsJsonObject("metadata").get("team").getAsString()).isEmpty();
    }

    @Test
    void anInstanceAtAmazonHasTheIdAndTheZoneOfItsMachine() {
        String dataCenter = "{'@class': com.netflix.appinfo.AmazonInfo, name: Amazon,"
                + " metadata: {instance-id: i-01, availability-zone: eu-west-1a}}";

        Instance instance = registered("dataCenterInfo: " + dataCenter);

        assertThat(instance.getKey().getId()).isEqualTo("i-01");
        assertThat(instance.getZone()).isEqualTo("eu-west-1a");
        assertThat(listed(instance).get("dataCenterInfo")).isEqualTo(JsonParser.parseString(dataCenter));
    }

    @Test
    void theTimesOfTheLeaseAreListed() {
        assertThat(listed(registered("leaseInfo: {renewalIntervalInSecs: 5, durationInSecs: 0}"))
                        .toString())
                .contains("\"renewalIntervalInSecs\":5", "\"durationInSecs\":90");
    }

    /** Spring Boot Admin fails for an instance without this URL. */
    @Test
    void anInstanceOfAnotherClientHasTheUrlOfActuator() {
        assertThat(healthCheckUrl("10.0.0.5", Map.of())).hasToString("\"http://10.0.0.5:80/actuator/health\"");
        assertThat(healthCheckUrl("::1", Map.of("management.port", "9000", "management.context-path", "/admin/")))
                .hasToString("\"http://[::1]:9000/admin/health\"");
        assertThat(healthCheckUrl("h", Map.of("management.port", "none", "management.context-path", "a b")))
                .hasToString("\"http://h:80/actuator/health\"");
    }

    private static JsonElement healthCheckUrl(String host, Map<String, String> metadata) {
        return listed(States.instance("orders", "o1", host, 80)
                        .putAllMetadata(metadata)
                        .build())
                .get("healthCheckUrl");
    }

    private static Instance registered(String changes) {
        JsonObject posted = JsonParser.parseString(
                        "{hostName: h, ipAddr: 10.0.0.5, port: {$: 80, '@enabled': true}, " + changes + "}")
                .getAsJsonObject();
        return registered(posted);
    }

    private static Instance registered(JsonObject body) {
        EurekaJsonReader posted = new EurekaJsonReader(body);
        InstanceName name = new InstanceName(ServiceName.of("default", "orders"), EurekaInstance.id(posted));
        Instance instance = EurekaInstance.read(name, posted, EurekaStatus.UNKNOWN);
        Validation.forFeatureLevel(Limits.FEATURE_LEVEL)
                .register(RegisterRequest.newBuilder().setInstance(instance).build());
        return instance.toBuilder().setWeight(Limits.DEFAULT_WEIGHT).build();
    }

    private static JsonObject listed(Instance instance) {
        return EurekaInstance.write(instance, RegistryState.empty().access());
    }
}
