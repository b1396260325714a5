// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.reserved.IncidentType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class IncidentNamesTest {
    @Test
    void consoleHasATextForEachIncidentAndNoOther() throws IOException {
        String script = Files.readString(Path.of("src/main/resources/dev/muster/server/web/data/incidents.js"));

        assertThat(Pattern.compile("(?m)^ +(\\w+): '").matcher(script).results().map(entry -> entry.group(1)))
                .containsExactlyInAnyOrderElementsOf(Stream.of(IncidentType.values())
                        .map(IncidentType::eventKind)
                        .toList());
    }
}
