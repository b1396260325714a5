// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a process with clients is started. Immutable.
 *
 * @param heap such as {@code 2g}; the heap never grows, because the full collection before that would stop all clients at once
 * @param options further options of the JVM
 */
public record ClientJvm(Class<?> mainClass, String heap, List<String> options) {
    /** The jars precede the class path of the benchmark, so they can contain the client of another release. */
    public Node start(String name, Path log, List<String> jars, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms" + heap,
                "-Xmx" + heap,
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                Stream.concat(jars.stream(), Stream.of(System.getProperty("java.class.path")))
                        .collect(Collectors.joining(File.pathSeparator))));
        command.addAll(options);
        command.add(mainClass.getName());
        command.addAll(arguments);
        return Node.start(Node.Machine.JVM, name, log, Map.of(), command);
    }
}
