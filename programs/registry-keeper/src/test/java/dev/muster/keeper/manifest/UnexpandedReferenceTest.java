// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.document.ProblemCollector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UnexpandedReferenceTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"\"db://${SESAME}/a\"", "/opt/bin:$SESAME", "${sesame:-x}"})
    void warningNamesTheVariableAndNothingOfItsValue(String value) throws Exception {
        assertThat(advice(value))
                .singleElement()
                .asString()
                .contains("a.env", "DB_URL", "not expanded")
                .doesNotContainIgnoringCase("sesame");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'${HOME}'", "\"\\${HOME}\"", "pa$$word", "$2y$10$N9qo", "x # $HOME", "$HOME\nDB_URL=x"})
    void literalDollarSignCausesNoWarning(String value) throws Exception {
        assertThat(advice(value)).isEmpty();
    }

    private List<String> advice(String value) throws Exception {
        Path file = Files.writeString(directory.resolve("a.env"), "DB_URL=" + value);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        String text = "argv: [/bin/true]\nenvironment-file: " + file;
        return ManifestAdvice.about(
                ManifestReader.read("a", "web", Optional.empty(), text, HostFiles.ASSUMED, new ProblemCollector("a"))
                        .get(0));
    }
}
