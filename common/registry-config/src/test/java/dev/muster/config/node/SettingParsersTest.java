// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.config.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingParsersTest {
    @Test
    void addressesAreReadAsPeopleWriteThem() {
        assertThat(HostPort.parse("[::1]:7440")).isEqualTo(new HostPort("::1", 7440));
        assertThat(HostPort.parse("[::1]:7440")).hasToString("[::1]:7440");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "host", "host:", ":7440", "host:0", "host:99999", "a b:7440", "::1:7440", "host:7440/"})
    void otherAddressesAreRefused(String text) {
        assertThatThrownBy(() -> SettingParsers.address(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void zonesAreReadAsConsulWritesThem() {
        assertThat(SettingParsers.zones("consul., Muster.Example.org,consul"))
                .containsExactly("consul", "muster.example.org");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "consul,", ".consul", "a..b", "a b", "muster", "service.Muster."})
    void otherZonesAreRefused(String text) {
        assertThatThrownBy(() -> SettingParsers.zones(text)).hasMessageContaining("outside the zone muster");
    }

    @Test
    void onlyLiteralLoopbackIsLoopback() {
        assertThat(List.of("localhost", "127.0.0.1", "127.1.2.3", "::1")).allMatch(HostPort::isLoopback);
        assertThat(List.of("0.0.0.0", "::", "10.0.0.1", "localhost.example.org", "127.example.org"))
                .noneMatch(HostPort::isLoopback);
    }
}
