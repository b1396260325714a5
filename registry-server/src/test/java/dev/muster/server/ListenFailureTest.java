// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ListenFailureTest {
    @Test
    void takenPortAndForeignAddressAreToldApart() {
        assertThat(ListenFailure.reason("127.0.0.1", "Address already in use", false))
                .isEqualTo("another process uses the port; end it, or change `peers`");
        // An address that is reserved for documentation (RFC 5737), so no host has it.
        assertThat(ListenFailure.reason("192.0.2.1", "Cannot assign requested address", false))
                .startsWith("192.0.2.1 is not an address of this host; correct `peers` or `listen`");
    }

    @Test
    void whatElseTheSystemSaysIsPassedOn() {
        assertThat(ListenFailure.reason("127.0.0.1", "Permission denied", false))
                .endsWith(": Permission denied");
    }

    @Test
    void devModeIsNotToldToChangePeers() {
        assertThat(ListenFailure.reason("127.0.0.1", "Address already in use", true))
                .endsWith("end it, or change `listen`");
    }
}
