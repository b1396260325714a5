// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.config.document.ProblemCollector;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LiteralVariableTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            $${HOME}/$${hostname}  | ${HOME}/${hostname} | false
            $${A:-$${B}}           | ${A:-${B}}          | false
            $${PORT:-${port.http}} | ${PORT:-80}         | true
            """)
    void doubledDollarSignIsAnEscape(String text, String filled, boolean hasPort) throws ManifestException {
        assertThat(fill(text)).isEqualTo(filled);
        assertThat(PortPlaceholders.hasPort(text)).isEqualTo(hasPort);
    }

    @ParameterizedTest
    @CsvSource({"$${port.http}, $80", "$${host}, $web", "kill $$, kill $$", "$${open, $${open"})
    void textsOfEarlierReleasesKeepTheirMeaning(String text, String filled) throws ManifestException {
        assertThat(fill(text)).isEqualTo(filled);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "check: [/bin/echo, '${HOME}']",
                "check: [/bin/echo, '$${port.htp}']",
                "check: [/bin/echo, '$${pid}']",
                "check: [/bin/echo, '$${copy}']",
                "ready: {tcp: '$${HOST}:80'}",
                "ready: {http: 'http://127.0.0.1/$${PATH}'}"
            })
    void otherVariablesAreRefused(String line) {
        assertThatThrownBy(() -> read(line)).hasMessageContaining("expected: ${port.NAME}");
    }

    private static String fill(String text) throws ManifestException {
        return PortPlaceholders.fill(
                read("check: [/bin/echo, '" + text + "']").check().get(1), Map.of("http", 80));
    }

    private static Manifest read(String line) throws ManifestException {
        String text = """
                argv: [/bin/true]
                register: {service: a, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                """ + line;
        return ManifestReader.read("a", "web", Optional.empty(), text, HostFiles.ASSUMED, new ProblemCollector("a"))
                .get(0);
    }
}
