// SPDX-License-Identifier: Apache-2.0
package dev.muster.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.net.InetAddresses;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lines are those of a little-endian host. */
final class ListenerTableTest {
    private static final String ANY_4 = line("00000000:1D10", "0A", 1);
    private static final String ANY_6 = line("00000000000000000000000000000000:1D10", "0A", 2);
    private static final String LOOPBACK_4 = line("0100007F:1D10", "0A", 3);
    private static final String LOOPBACK_6 = line("00000000000000000000000001000000:1D10", "0A", 4);
    private static final String MAPPED = line("0000000000000000FFFF00000200007F:1D10", "0A", 5);
    private static final String GLOBAL_6 = line("B80D0120000000000000000005000000:1D10", "0A", 6);

    @BeforeEach
    void littleEndian() {
        assumeTrue(ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN));
    }

    @Test
    void addressItselfWinsOverWildcards() {
        List<String> all = List.of(ANY_4, ANY_6, LOOPBACK_4, LOOPBACK_6, MAPPED, GLOBAL_6);
        assertThat(sockets(all, "127.0.0.1")).containsExactly("socket:[3]");
        assertThat(sockets(all, "::1")).containsExactly("socket:[4]");
        assertThat(sockets(all, "127.0.0.2")).containsExactly("socket:[5]");
        assertThat(sockets(all, "2001:db8::5")).containsExactly("socket:[6]");
    }

    @Test
    void onlyTheWildcardOfIpv6TakesBothFamilies() {
        assertThat(sockets(List.of(ANY_4, ANY_6), "127.0.0.1")).containsExactly("socket:[1]");
        assertThat(sockets(List.of(ANY_6), "127.0.0.1", "0.0.0.0", "::1")).containsExactly("socket:[2]");
        assertThat(sockets(List.of(ANY_4), "::1", "::")).isEmpty();
    }

    @Test
    void eachAddressOfAHostNameCounts() {
        assertThat(sockets(List.of(LOOPBACK_6), "127.0.0.1", "::1")).containsExactly("socket:[4]");
        assertThat(sockets(List.of(LOOPBACK_4, LOOPBACK_6), "127.0.0.1", "::1"))
                .containsExactlyInAnyOrder("socket:[3]", "socket:[4]");
    }

    @Test
    void connectionsAndOtherPortsAreLeftOut() {
        List<String> others = List.of(
                "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
                line("0100007F:1D10", "01", 7),
                line("0100007F:1D11", "0A", 8));
        assertThat(sockets(others, "127.0.0.1")).isEmpty();
    }

    private static Set<String> sockets(List<String> lines, String... addresses) {
        return new ListenerTable(lines, 7440)
                .socketsAt(Stream.of(addresses).map(InetAddresses::forString).toList());
    }

    private static String line(String address, String state, int inode) {
        return "   0: %s 00000000:0000 %s 00000000:00000000 00:00000000 00000000  1000        0 %d 1"
                .formatted(address, state, inode);
    }
}
