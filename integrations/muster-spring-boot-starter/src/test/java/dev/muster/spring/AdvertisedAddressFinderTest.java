// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Checks the address under which callers find an application. */
@ExtendWith(OutputCaptureExtension.class)
final class AdvertisedAddressFinderTest {
    @Test
    void aNodeOnThisHostDoesNotHideTheAddressForOtherHosts() throws SocketException {
        Optional<String> address = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(each -> each instanceof Inet4Address && !each.isLoopbackAddress())
                .map(InetAddress::getHostAddress)
                .findFirst();
        assumeTrue(address.isPresent(), "this host has a network");

        assertThat(new AdvertisedAddressFinder(List.of("127.0.0.1:7440", address.get() + ":7440")).find())
                .isEqualTo(address.get());
    }

    @Test
    void aLoopbackAddressIsReportedIfThereAreUnknownNodes(CapturedOutput output) {
        // The text in brackets is no address, so nothing asks a name server for it.
        AdvertisedAddressFinder own = new AdvertisedAddressFinder(List.of("127.0.0.1:7440", "[unknown]:7440"));
        assertThat(own.find()).isEqualTo("127.0.0.1");
        assertThat(own.find()).isEqualTo("127.0.0.1");
        assertThat(output).containsOnlyOnce("set muster.discovery.hostname");
    }

    @Test
    void aRegistryOnThisHostNeedsNoOtherAddress(CapturedOutput output) {
        assertThat(new AdvertisedAddressFinder(List.of("127.0.0.1:7440", "127.0.0.1:7450")).find())
                .isEqualTo("127.0.0.1");
        assertThat(output).doesNotContain("muster.discovery.hostname");
    }
}
