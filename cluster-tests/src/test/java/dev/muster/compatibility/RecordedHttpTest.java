// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTP clients of the previous release work with a node of the current one. */
@Tag("integration")
final class RecordedHttpTest {
    private static final String LIST = "http.txt";

    @TempDir
    private Path folder;

    @Test
    void everyCallParameterAndFieldExists() throws IOException, InterruptedException {
        Release release = Release.previous();
        try (OpenedNode node = OpenedNode.open(release.unpack("node-killed", folder))) {
            Set<String> now = HttpApi.names(node.http()).stream()
                    .map(HttpApi::withoutVariableNames)
                    .collect(Collectors.toSet());
            assertThat(release.lines(LIST))
                    .as(
                            "HTTP clients of release %s depend on every line of %s. Keep each call, parameter, field and"
                                    + " constant with its type. New ones are allowed.",
                            release, LIST)
                    .filteredOn(line -> !now.contains(HttpApi.withoutVariableNames(line)))
                    .isEmpty();
        }
    }
}
