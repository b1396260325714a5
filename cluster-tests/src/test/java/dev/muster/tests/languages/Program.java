// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import dev.muster.support.Child;
import dev.muster.testing.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Finds and starts programs, which inherit no settings for Muster, Python or Node.js. Stateless. */
public final class Program {
    public static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();

    private Program() {}

    /** The gate names the oldest version that the package supports. */
    public static String python() {
        return namedOrFound("TEST_PYTHON", "python3");
    }

    /** The gate names the oldest version that the package supports. */
    public static String node() {
        return namedOrFound("TEST_NODE", "node");
    }

    /** Returns {@link #python}, {@link #node}, or another program that {@code .ci/install} puts on the path. */
    static String runtime(String name) {
        return switch (name) {
            case "python" -> python();
            case "node" -> node();
            default -> Programs.find(name).toString();
        };
    }

    private static String namedOrFound(String variable, String name) {
        String named = System.getenv().getOrDefault(variable, "");
        return named.isEmpty() ? Programs.find(name).toString() : named;
    }

    static Child start(Path folder, Map<String, String> variables, String... command) {
        try {
            Path log = Files.createTempFile(folder, Path.of(command[0]).getFileName() + "-", ".log");
            return Child.of(command)
                    .in(folder)
                    .without("(?i)(MUSTER|GIT)_.*|(PYTHON|NODE_|LD_LIBRARY_)PATH|http_proxy")
                    .with(Map.of("PYTHONDONTWRITEBYTECODE", "1"))
                    .with(variables)
                    .start(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void run(Path folder, String... command) {
        try (Child program = start(folder, Map.of(), command)) {
            program.awaitSuccess();
        }
    }
}
