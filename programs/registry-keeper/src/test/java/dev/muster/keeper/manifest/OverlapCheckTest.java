// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OverlapCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        auto | ready: {http: 'http://h:${port.a}/'}    | kind: service        |
        auto | alive: {exec: [/bin/ask, '${port.a}']}  | kind: service        |
        auto | ready: {grpc: 'h:${port.a}'}            | alive: {tcp: 'h:81'} | a probe does not use ${port.NAME}
        auto | ready: {http: 'http://h:81/:${port.a}'} | kind: service        | a probe does not use ${port.NAME}
        auto | ready: {tcp: 'h:${port.a}'}             | pid-file: /run/p     | it has one pid file
        auto | start: 1s                               | kind: service        | it has no probe
        80   | ready: {tcp: 'h:${port.a}'}             | kind: service        | its ports are fixed
        """)
    void processesOverlapOnlyIfEachProbeReachesItsOwn(String port, String first, String second, String obstacle) {
        Manifest manifest = ManifestParser.parse(
                "argv: [/bin/a]",
                "register: {service: a, endpoints: {a: {host: h, port: " + port + "}}}",
                first,
                second);

        assertThat(OverlapCheck.obstacle(manifest)).isEqualTo(Optional.ofNullable(obstacle));
    }
}
