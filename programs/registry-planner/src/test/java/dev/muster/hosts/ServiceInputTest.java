// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.config.YamlDocument;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The hosts, secrets and addresses that the commands for a service take from the operator and from hosts. */
final class ServiceInputTest {
    private static final String ENDPOINTS = """
            register:
              endpoints:
                web: {host: "${address}", port: auto, protocol: https}
                admin-api: {host: "${host}.internal", port: auto}
            """;

    @TempDir
    private Path folder;

    @Test
    void hostsComeFromTheManifestUnlessAnOptionNamesThem() throws IOException {
        Path manifest = Files.writeString(folder.resolve("orders.yaml"), "hosts: [delta, ops@epsilon]\n");

        assertThat(new ServiceTarget(folder + "/orders", List.of(), List.of()).hosts())
                .containsExactly("delta", "ops@epsilon");
        assertThat(new ServiceTarget(manifest.toString(), List.of(), List.of("epsilon")).hosts())
                .containsExactly("delta");
        assertThat(new ServiceTarget("mail", List.of("zeta"), List.of()).hosts())
                .containsExactly("zeta");
        assertThatThrownBy(new ServiceTarget(manifest.toString(), List.of(), List.of("epsilom"))::hosts)
                .hasMessageContaining("some, but not all");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hosts: [-oProxyCommand=x] | destinations for ssh
            hosts: delta, epsilon     | such as [delta, ops@epsilon]
            hosts: [delta, ops@delta] | listed twice
            hosts: []                 | names no hosts
            argv: [/bin/x]            | names no hosts
            """)
    void invalidHostsAreRefused(String manifest, String message) throws IOException {
        Files.writeString(folder.resolve("orders.yaml"), manifest);

        assertThatThrownBy(new ServiceTarget(folder + "/orders", List.of(), List.of())::hosts)
                .hasMessageContaining(message);
    }

    @Test
    void onlyTheVariablesOfSecretsCount() {
        assertThat(secrets("# new\r\nexport B='2'\r\nA=1").digest())
                .isEqualTo(secrets("A=1\nB=2\n").digest())
                .isNotEqualTo(secrets("A=1").digest());
        assertThat(secrets("# none").digest()).isEmpty();
    }

    @Test
    void emptyMalformedAndHugeSecretsAreRefusedWithoutAQuote() {
        assertThatThrownBy(() -> secrets("\n")).hasMessageContaining("empty");
        assertThatThrownBy(() -> secrets("A=1\n{\"password\": \"hunter2\"}"))
                .hasMessageContaining("line 2")
                .hasMessageNotContaining("hunter2");
        assertThatThrownBy(() -> secrets("A=b\n".repeat(60_000))).hasMessageContaining("too large");
        assertThatThrownBy(() -> Secrets.read("PASSWORD=hunter2", System.in, terminal()))
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void hostContributesOnlyPortsAndItsAddress() throws IOException {
        assertThat(addresses()
                        .variables("admin-api=ftp://elsewhere:20002,web=file://[fd77::4]:20001,more=http://10.0.0.1:1"))
                .isEqualTo(Map.of(
                        "INSTANCE_URL", "https://[fd77::4]:20001",
                        "INSTANCE_ADDRESS", "[fd77::4]:20001",
                        "INSTANCE_ADDRESS_WEB", "[fd77::4]:20001",
                        "INSTANCE_ADDRESS_ADMIN_API", "delta.internal:20002"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$(reboot):80",
                "-o/tmp/x:80",
                "example.org:80",
                "169.254.0.1:80",
                "127.0.0.1:80",
                "[::ffff:127.0.0.1]:80",
                "0.0.0.0:80",
                "010.0.0.1:80",
                "10.0.0.1:65536",
                "10.0.0.1:80/x"
            })
    void unusableAddressIsRefused(String address) {
        assertThatThrownBy(() -> addresses().variables("web=http://" + address + ",admin-api=http://a:1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("endpoint web");
    }

    private static InstanceAddresses addresses() throws IOException {
        return new InstanceAddresses(YamlDocument.parse(ENDPOINTS), "delta");
    }

    private static Secrets secrets(String text) {
        return Secrets.read("-", new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), terminal());
    }

    private static Terminal terminal() {
        return new Terminal("", line -> {}, line -> {}, question -> false);
    }
}
