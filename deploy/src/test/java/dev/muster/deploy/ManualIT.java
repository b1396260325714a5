// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Long tests run commands of the manual. This test notices at once when such a section is moved or renamed. */
final class ManualIT {
    private static final Pattern CALL = Pattern.compile("Manual\\.commands\\(\\s*\"([^\"]+)\",\\s*\"([^\"]+)\"\\)");

    @Test
    void eachSectionThatATestRunsHasCommands() throws IOException {
        List<MatchResult> calls = new ArrayList<>();
        try (Stream<Path> sources = Files.list(Path.of("src/test/java/dev/muster/deploy"))) {
            for (Path source : sources.toList()) {
                CALL.matcher(Files.readString(source)).results().forEach(calls::add);
            }
        }

        assertThat(calls).isNotEmpty();
        for (MatchResult call : calls) {
            assertThat(Manual.commands(call.group(1), call.group(2)))
                    .as(call.group())
                    .isNotEmpty();
        }
    }
}
