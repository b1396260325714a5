// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Builds once, and then runs tests without building again. For that the modules are installed in a repository of their own,
 * in front of that of the user.
 *
 * @param shell one in which Maven uses that repository
 * @param tmpdir the folder for the temporary files of tests
 */
record Maven(Checkout checkout, Shell shell, Path tmpdir) {
    /** Failures are read from the reports. So the build goes on after one, also with the modules that depend on it. */
    static final Map<String, String> GO_ON = Map.of("MAVEN_ARGS", "-Dmaven.test.failure.ignore");

    /** Returns an instance with its repository in a temporary folder. */
    static Maven in(Path work, Checkout checkout, Shell shell, Path tmpdir) {
        String repositories = "-Dmaven.repo.local=" + work.resolve("repository") + " -Dmaven.repo.local.tail="
                + Path.of(System.getProperty("user.home"), ".m2", "repository");
        return new Maven(checkout, shell.with(Map.of("MAVEN_ARGS", repositories)), tmpdir);
    }

    boolean install(Duration limit) {
        return shell.succeeds(Words.of("./mvnw --quiet -Papplications -DskipTests install"), limit);
    }

    /** Runs the tests with the tag in these classes of a module. Returns whether Maven came to its end. */
    boolean test(String module, List<String> classes, String tag, List<String> options, Duration limit) {
        List<String> arguments = new ArrayList<>(List.of(
                "--projects=" + module,
                "surefire:test",
                "-Dtest=" + String.join(",", classes),
                "-Dtest.tags=" + tag,
                "-Dtest.tmpdir=" + tmpdir,
                "-Dmaven.test.failure.ignore"));
        arguments.addAll(options);
        return shell.succeeds(Words.of("./mvnw", arguments), limit);
    }

    /** Reads the reports that were written since the last call, and moves them to {@code target/gate/STEP}. */
    List<ClassResult> takeReports(String step) {
        List<ClassResult> results = new ArrayList<>();
        try {
            for (String module : checkout.modules()) {
                for (Path report : reports(checkout.root().resolve(module).resolve("target/surefire-reports"))) {
                    results.add(ClassResult.read(module, report));
                    Path kept =
                            checkout.root().resolve("target/gate").resolve(step).resolve(module);
                    Files.move(
                            report,
                            Files.createDirectories(kept).resolve(report.getFileName()),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return results;
    }

    private static List<Path> reports(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches("TEST-.*\\.xml"))
                    .sorted()
                    .toList();
        }
    }
}
