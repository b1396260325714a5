// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ConsulNodeTest {
    @Test
    void eachAgentHasAnIdOfItsOwn() {
        assertThat(field("ID", "a.invalid", "10.0.0.1"))
                .isEqualTo(field("ID", "10.0.0.1", "10.0.0.1"))
                .isNotEqualTo(field("ID", "a.invalid", "10.0.0.2"));
    }

    @Test
    void theAddressOfTheAgentStandsForAHostName() {
        assertThat(field("Address", "a.invalid", "10.0.0.1")).isEqualTo("10.0.0.1");
        assertThat(field("Address", "2001:db8::1", "10.0.0.1")).isEqualTo("2001:db8::1");
    }

    private static String field(String name, String host, String agent) {
        return new ConsulNode(host, Optional.of(agent)).json("dc1").get(name).getAsString();
    }
}
