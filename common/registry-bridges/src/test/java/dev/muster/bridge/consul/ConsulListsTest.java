// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.bridge.ClientView;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Registry;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConsulListsTest {
    private static final long LAST_DAY = Instant.parse("2049-08-22T12:00:00Z").toEpochMilli();
    private static final ConsulQuery QUERY =
            new ConsulQuery("dc1", "default", 0, Duration.ZERO, false, List.of(), false);

    @ParameterizedTest
    @ValueSource(strings = {"in-the-backup", "after-the-backup"})
    void indexRisesWithASecondRestoreOnOneDay(String service) {
        RegistryState backup = register(begin(RegistryState.empty(), "a", LAST_DAY), "in-the-backup");
        RegistryState first = register(begin(backup, "b", LAST_DAY + 5_000), service);
        RegistryState second = begin(backup, "c", LAST_DAY + 10_000);

        assertThat(index(second, service)).isGreaterThan(index(first, service)).isLessThan(1L << 53);
    }

    private static long index(RegistryState state, String service) {
        return ConsulLists.HEALTH.index(new ClientView(state, ""), QUERY, service, new AccessRevision().of(state));
    }

    private static RegistryState begin(RegistryState state, String clusterId, long timeMillis) {
        Genesis.Builder genesis = Genesis.newBuilder()
                .setClusterId(clusterId)
                .setEpochOrdinal(1)
                .setFeatureLevel(Limits.FEATURE_LEVEL)
                .setSettings(Limits.defaultSettings());
        Command command = Command.newBuilder()
                .setStamp(Stamp.newBuilder().setTerm(1).setTimeMillis(timeMillis))
                .setTermStarted(TermStarted.newBuilder().setNode("n1").setGenesis(genesis))
                .build();
        return Registry.apply(state, command).state();
    }

    private static RegistryState register(RegistryState state, String service) {
        Instance.Builder instance = Instance.newBuilder()
                .setKey(InstanceKey.newBuilder().setService(service).setId("a"))
                .addEndpoints(Endpoint.newBuilder()
                        .setName("http")
                        .setProtocol("http")
                        .setHost("10.0.0.1")
                        .setPort(80));
        Command command = Command.newBuilder()
                .setStamp(Stamp.newBuilder().setTerm(1))
                .setRegister(RegistrationEncoder.of(
                        RegisterRequest.newBuilder().setInstance(instance).build()))
                .build();
        RegistryState registered = Registry.apply(state, command).state();
        assertThat(registered.revision()).isGreaterThan(state.revision());
        return registered;
    }
}
