// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointsTest {
    private static final List<String> LOCAL = List.of("127.0.0.1:7440", "127.0.0.1:7450", "127.0.0.1:7460");

    @TempDir
    private Path folder;

    private final Map<String, String> environment = new HashMap<>();
    private Path file;

    @BeforeEach
    void nameFile() {
        file = folder.resolve("muster.yaml");
        environment.put("MUSTER_CONFIG", file.toString());
    }

    @Test
    void optionWinsOverVariableAndThatOverFileAndThatOverDefault() throws IOException {
        assertThat(Endpoints.find(null, environment))
                .isEqualTo(new Endpoints(
                        LOCAL, "the default, because " + file + " could not be used: there is no such file or folder"));
        Files.writeString(file, "node: n1\npeers: [n1=10.0.0.1:7440, n2=n2.example.org:7440, 'n3=[fd00::3]:7440']\n");
        assertThat(Endpoints.find(null, environment))
                .isEqualTo(new Endpoints(
                        List.of("10.0.0.1:7440", "n2.example.org:7440", "[fd00::3]:7440"), "peers in " + file));
        environment.put("MUSTER_ENDPOINTS", "a:1, b:2,");
        assertThat(Endpoints.find(null, environment))
                .isEqualTo(new Endpoints(List.of("a:1", "b:2"), "MUSTER_ENDPOINTS"));
        assertThat(Endpoints.find("c:3", environment)).isEqualTo(new Endpoints(List.of("c:3"), "--endpoints"));
        environment.put("MUSTER_ENDPOINTS", "");
        assertThat(Endpoints.find(null, environment).origin()).isEqualTo("peers in " + file);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "peers: n1=a:1, n2=b:2",
                "peers:\n  - n1=a:1\n  - n2=b:2\n",
                "peers: [\"n1=a:1, n2=b:2\"]",
                "peers: [n1=a:1, n3, n2=b:2, n4=c:0, n5=c:65536, n6=c d:1]",
                "peers:\tn1=a:1,n2=b:2,\nunknown: {x: y}\n"
            })
    void peersAreReadAsANodeReadsThem(String yaml) throws IOException {
        Files.writeString(file, yaml);

        assertThat(Endpoints.find(null, environment).addresses()).containsExactly("a:1", "b:2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | it has no peers",
                "node: n1 | it has no peers",
                "peers: {n1: a} | it has no peers",
                "- peers | it has no peers",
                "peers: [ | not YAML: "
            })
    void fileWithoutPeersIsNamedBesideTheDefault(String yaml, String problem) throws IOException {
        Files.writeString(file, yaml);
        Endpoints found = Endpoints.find(null, environment);

        assertThat(found.addresses()).isEqualTo(LOCAL);
        assertThat(found.origin())
                .startsWith("the default, because " + file + " could not be used: " + problem)
                .doesNotContain("\n");
    }

    @Test
    void fileThatCannotBeReadIsNamedBesideTheDefault() throws IOException {
        Files.createDirectory(file);

        assertThat(Endpoints.find(null, environment).origin()).endsWith(file + " could not be used: Is a directory");
    }
}
