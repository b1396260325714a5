// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DeploymentKeysTest {
    private static final String ARGV = "argv: [/bin/true]\n";

    @TempDir
    private Path folder;

    @Test
    void eachCopyHasItsNameIdAndPort() throws IOException {
        write("a", ARGV + "after: [web]");
        List<Manifest> units = write(
                        "web",
                        ARGV
                                + "copies: 2\nregister: {service: s, id: '${host}', endpoints: {a: {host: h, port: '808${copy}'}}}")
                .units();

        assertThat(units).extracting(Manifest::unit).containsExactly("web-1", "web-2", "a");
        Manifest second = units.get(1);
        assertThat(second.listing().orElseThrow().id()).isEqualTo("h-2");
        assertThat(second.fixedPorts()).containsExactly(8082);
        assertThat(second.precedes(units.get(2))).isTrue();
        assertThat(RunningManifest.stored("web-2", second.source(), Optional.empty()))
                .contains(second);
        assertThat(write("web-2", ARGV).problems()).containsOnlyKeys("web");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            copies: 0                          | 1 to 100
            copies: 2;pid-file: /run/a         | they share the pid file /run/a
            stop: SIGNAL                       | one of SIGTERM
            check: [/bin/true, '${pid}']       | ${pid}
            before: [/bin/true, '${port.a}']   | no process has ports yet
            user: no-such-user                 | a user of this host
            environment-file: .env             | an absolute path
            environment-file: [/no/such/file]  | cannot be read
            """)
    void wrongValueIsExplained(String keys, String problem) throws IOException {
        assertThat(write("a", ARGV + keys.replace(';', '\n')).problems().get("a"))
                .contains(problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http: 'http://h/'                           | 1
            http: 'http://h/', timeout: 5s, failures: 3 | 0
            http: 'http://h/', every: 10s               | 0
            tcp: 'h:1'                                  | 0
            """)
    void impatientLivenessProbeGetsAWarning(String probe, int warnings) {
        assertThat(ManifestAdvice.about(ManifestParser.parse(ARGV, "alive: {" + probe + "}")))
                .hasSize(warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"overlap: false", "memory: {restarts: 0}"})
    void eitherManifestCanForbidTheOverlap(String key) {
        String text =
                ARGV + "register: {service: s, endpoints: {a: {host: h, port: auto}}}\nready: {tcp: 'h:${port.a}'}";
        Manifest free = ManifestParser.parse(text);
        assertThat(OverlapCheck.obstacle(free, free)).isEmpty();
        assertThat(OverlapCheck.obstacle(free, ManifestParser.parse(text, key))).isPresent();
        assertThat(OverlapCheck.obstacle(ManifestParser.parse(text, key), free)).isPresent();
    }

    private Manifests write(String name, String text) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(folder.resolve(name + ".yaml"), text), PosixFilePermissions.fromString("rw-------"));
        return Manifests.read(folder, "h");
    }
}
