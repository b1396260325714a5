// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.config.HostPort;
import dev.muster.config.node.ConfigException;
import dev.muster.config.node.ConfiguredMember;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DevConfigTest {
    private static final Path TEMPORARY = Path.of("/temporary");

    @Test
    void nodeIsAloneOnLoopbackWithAllBridges() {
        EffectiveConfig effective = load(Map.of(), "--dev");
        ServerConfig config = effective.config();

        assertThat(config.peers()).containsExactly(new ConfiguredMember("dev", new HostPort("127.0.0.1", 7440)));
        assertThat(config.listenHttp()).hasToString("127.0.0.1:7442");
        assertThat(config.data()).isEqualTo(TEMPORARY);
        ServerConfig.Bridges bridges = config.bridges();
        assertThat(List.of(
                        bridges.eureka(), bridges.consul(), bridges.consulRegistration(), bridges.dns(), bridges.xds()))
                .containsOnly(true);
        assertThat(effective.warnings()).isEmpty();
    }

    @Test
    void dataIsTemporaryUnlessTheUserNamesItsDirectory() {
        assertThat(load(Map.of(), "--dev").config().temporary()).isTrue();
        assertThat(load(Map.of(), "--dev", "--data=/kept").config().temporary()).isFalse();
    }

    @Test
    void environmentOfARealNodeIsIgnored() {
        Map<String, String> real = Map.of(
                "MUSTER_CONFIG", "/missing/muster.yaml",
                "MUSTER_DATA", "/var/lib/muster",
                "MUSTER_LISTEN", "0.0.0.0:7440",
                "MUSTER_INSECURE", "true");

        assertThat(load(real, "--dev")).isEqualTo(load(Map.of(), "--dev"));
    }

    @Test
    void commandLineChangesPortsDataAndBridges() {
        ServerConfig config = load(Map.of(), "--listen", "127.0.0.1:7540", "--dev", "--data=/kept", "--dns=off")
                .config();

        assertThat(config.peers()).extracting(ConfiguredMember::client).containsExactly(config.listen());
        assertThat(config.listen().port()).isEqualTo(7540);
        assertThat(config.data()).isEqualTo(Path.of("/kept"));
        assertThat(config.bridges().dns()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--listen=0.0.0.0:7440 | listen: 0.0.0.0:7440 (expected: a loopback address with --dev)",
                "--listen=7440 | listen: 7440 (expected:",
                "--insecure | insecure: true (expected: none with --dev",
                "--peers=n1=127.0.0.1:7440 | peers: n1=127.0.0.1:7440 (expected: none with --dev",
                "--config=/etc/muster/muster.yaml | config: /etc/muster/muster.yaml (expected: none with --dev",
                "--tls.mode=require | tls.mode: require (expected: none with --dev"
            })
    void settingsOfAClusterAreRefused(String flag, String problem) {
        assertThatThrownBy(() -> load(Map.of(), "--dev", flag))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(problem);
    }

    private static EffectiveConfig load(Map<String, String> environment, String... arguments) {
        return ServerConfigLoader.loadDev(List.of(arguments), environment, TEMPORARY);
    }
}
