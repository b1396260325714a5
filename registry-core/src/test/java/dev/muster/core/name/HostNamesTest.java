// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.name;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import dev.muster.support.Seeds;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HostNamesTest {
    @ParameterizedTest
    @CsvSource({
        "DB1.Example, db1.example",
        "0:0:0:0:0:0:0:1, ::1",
        "::FFFF:10.0.0.1, 10.0.0.1",
        "64:ff9b::1.2.3.4, 64:ff9b::102:304",
        "1:2:3:4:5:6:7::, 1:2:3:4:5:6:7:0",
        "FE80::01%eth0, fe80::01%eth0",
        "1::2::3, 1::2::3",
        "::1.2.3.256, ::1.2.3.256",
        "::10000, ::10000",
        "H:80, h:80"
    })
    void addressesGetTheirShortestFormAndOtherTextsOnlyLowerCase(String host, String canonical) {
        assertThat(HostNames.canonical(host)).isEqualTo(canonical);
    }

    @Test
    void shortestFormIsThatOfGuava() {
        Random random = new Random(Seeds.of("hosts.seed"));
        for (int i = 0; i < 5_000; i++) {
            String address = Stream.generate(() -> "%04X"
                            .formatted(
                                    random.nextBoolean() ? 0 : random.nextBoolean() ? 0xffff : random.nextInt(4_096)))
                    .limit(8)
                    .collect(Collectors.joining(":"));
            String shortest = InetAddresses.toAddrString(InetAddresses.forString(address));

            assertThat(HostNames.canonical(address)).isEqualTo(shortest);
            assertThat(HostNames.canonical(shortest)).isEqualTo(shortest);
        }
    }
}
