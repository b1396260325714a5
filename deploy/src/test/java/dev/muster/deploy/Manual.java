// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The manual of the distribution. Tests run its commands as they stand there. */
final class Manual {
    private Manual() {}

    /** Returns the paths of all pages and pictures in the sources. */
    static List<String> files() throws IOException {
        Path sources = Path.of("..");
        try (Stream<Path> files = Files.walk(sources.resolve("docs"))) {
            return Stream.concat(files.filter(Files::isRegularFile), Stream.of(sources.resolve("CHANGELOG.md")))
                    .map(file -> sources.relativize(file).toString())
                    .toList();
        }
    }

    /** Returns the blocks of commands under a heading of a page. The path of the page begins at docs/operating. */
    static List<String> commands(String page, String heading) throws IOException {
        String text =
                Files.readString(Rack.DISTRIBUTION.resolve("docs/operating").resolve(page));
        int start = text.indexOf("# " + heading + "\n");
        assertThat(start).as(heading).isNotNegative();
        int end = text.indexOf("\n#", start + 1);
        return Arrays.stream(
                        text.substring(start, end < 0 ? text.length() : end).split("```sh\n", -1))
                .skip(1)
                .map(block -> block.substring(0, block.indexOf("```")))
                .toList();
    }
}
