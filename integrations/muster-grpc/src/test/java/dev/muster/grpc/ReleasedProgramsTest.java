// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.junit.MusterExtension;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs programs that were compiled with the previous release. {@code record-fixtures.sh} has compiled them; their sources are in
 * {@code cluster-tests/src/test/resources/recording/programs}.
 */
@Timeout(60)
@Tag("system")
final class ReleasedProgramsTest {
    private static final Path RELEASES = Path.of("../../cluster-tests/src/test/resources/compatibility");

    private static final Map<String, List<String>> RESULTS = Map.of(
            "ClientProgram",
            List.of(
                    "state: REGISTERED",
                    "listed: o1 DRAINING {team=sales}",
                    "listed: o2 UP {}",
                    "serving: o2 at 10.0.0.6:8080",
                    "number: 1000",
                    "problem: NOT_FOUND",
                    "generated classes: [o2]"),
            "ChannelProgram",
            List.of("chosen: r1", "called: 1"),
            "LockProgram",
            List.of("held: true", "second: CONFLICT", "higher token: true"));

    @RegisterExtension
    final MusterExtension muster = new MusterExtension();

    private static Path programsOfThePreviousRelease() throws IOException {
        try (Stream<Path> folders = Files.list(RELEASES)) {
            return folders.max(Comparator.naturalOrder()).orElseThrow().resolve("programs.zip");
        }
    }

    @Test
    void theyWorkWithTheseLibraries() throws IOException, ReflectiveOperationException {
        Path programs = programsOfThePreviousRelease();
        try (ZipFile classes = new ZipFile(programs.toFile());
                URLClassLoader loader = new URLClassLoader(
                        new URL[] {programs.toUri().toURL()}, getClass().getClassLoader())) {
            List<String> names = classes.stream()
                    .map(entry -> entry.getName().replace(".class", ""))
                    .toList();
            assertThat(names).contains("ClientProgram");
            for (String name : names) {
                assertThat(run(loader.loadClass(name))).as(name).isEqualTo(RESULTS.get(name));
            }
        }
    }

    private List<String> run(Class<?> program) throws ReflectiveOperationException {
        @SuppressWarnings("unchecked")
        Function<String, List<String>> main = (Function<String, List<String>>)
                program.getDeclaredConstructor().newInstance();
        return main.apply(muster.endpoint());
    }
}
