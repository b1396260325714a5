// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Selects the classes that a command initializes on a second thread. They come from the log {@code class+init} of a command that
 * {@code muster archive} has run, so they follow each change of a library. Stateless.
 */
final class PreloadList {
    /** Hidden classes, which cannot be found by name, have a plus sign. */
    private static final Pattern INITIALIZED = Pattern.compile("Initializing '([^'+]+)'");

    /** What reading a command line does not use. Two threads that initialize the same classes could wait for each other. */
    private static final List<String> LIBRARIES = List.of(
            "io.grpc.",
            "com.google.",
            "org.slf4j.",
            "dev.muster.v1.",
            "dev.muster.encoded.",
            "dev.muster.client.internal.");

    private PreloadList() {}

    /** Returns the names of the classes, in the order of the log. */
    static List<String> of(String log) {
        return INITIALIZED
                .matcher(log)
                .results()
                .map(entry -> entry.group(1).replace('/', '.'))
                .filter(name -> LIBRARIES.stream().anyMatch(name::startsWith))
                .toList();
    }
}
