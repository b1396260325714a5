// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.config.VariableParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvironmentFileTest {
    static Stream<Arguments> spellings() {
        return Stream.of(
                Arguments.of("A=b", "b"),
                Arguments.of("# note\r\n\r\n; note\r\n  export A = b c  \r\n", "b c"),
                Arguments.of("A=first\nA=", ""),
                Arguments.of("A= # note", ""),
                Arguments.of("A=#b#c # note", "#b#c"),
                Arguments.of("A=it's=$HOME\\x", "it's=$HOME\\x"),
                Arguments.of("A=b \\\nc", "b c"),
                Arguments.of("A=' b # \\n\"' # note", " b # \\n\""),
                Arguments.of("A='it'\\''s'", "it's"),
                Arguments.of("A=\"b\\n\\\"\\$\\\\\\d\"", "b\n\"$\\\\d"),
                Arguments.of("A=\"b\r\nC=d\"", "b\nC=d"));
    }

    @ParameterizedTest
    @MethodSource("spellings")
    void readsWhatPeopleWrite(String text, String value) throws IOException {
        assertThat(VariableParser.parse(text).variables()).isEqualTo(Map.of("A", value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "B: secret", "B=\"secret\nC=d", "B='a'secret", "=secret", "B=\"secret\\"})
    void errorNamesTheLineAndNoValue(String line) {
        assertThatThrownBy(() -> VariableParser.parse("A=b\n" + line))
                .hasMessageStartingWith("line 2: ")
                .hasMessageNotContaining("secret");
    }

    @Test
    void valueThatLinuxWouldRefuseIsRefused() {
        assertThatThrownBy(() -> VariableParser.parse("A=" + "x".repeat(128 << 10)))
                .hasMessageContaining("A is too long");
    }

    @Test
    void fileThatOthersCanWriteIsRefused(@TempDir Path folder) throws IOException {
        Path file = Files.setPosixFilePermissions(
                Files.writeString(folder.resolve("a"), "A=b"), PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThatThrownBy(() -> EnvironmentFile.read(new Manifest.Launch(Optional.empty(), List.of(file), List.of())))
                .hasMessageContaining("chmod go-w");
    }
}
