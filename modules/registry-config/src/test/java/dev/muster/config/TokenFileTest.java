// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenFileTest {
    @TempDir
    private Path folder;

    private final AtomicLong nanos = new AtomicLong();
    private Path file = Path.of("");

    @BeforeEach
    void createFile() throws IOException {
        file = folder.resolve("token");
        write("muster_abc\n", "rw-------");
    }

    @Test
    void changedFileTakesEffectWithoutARestart() throws IOException {
        TokenFile token = TokenFile.open(file, nanos::get);
        assertThat(token.get()).isEqualTo("muster_abc");

        write("muster_def", "rw-------");
        assertThat(token.get()).isEqualTo("muster_abc");
        nanos.addAndGet(11_000_000_000L);
        assertThat(token.get()).isEqualTo("muster_def");

        Files.delete(file);
        nanos.addAndGet(11_000_000_000L);
        assertThat(token.get()).as("the last token").isEqualTo("muster_def");
    }

    @Test
    void fileThatOthersCanReadIsRejected() throws IOException {
        write("muster_abc", "rw-r-----");
        assertThatThrownBy(() -> TokenFile.open(file, nanos::get))
                .hasMessageContaining("other users can read this token (expected: mode 0600)");
    }

    @Test
    void errorsNameTheFileAndNotItsContent() throws IOException {
        write("two words", "rw-------");
        assertThatThrownBy(() -> TokenFile.open(file, nanos::get))
                .hasMessage(file + ": no token (expected: one line with the token)");
        assertThatThrownBy(() -> TokenFile.open(folder.resolve("none"), nanos::get))
                .hasMessage(folder.resolve("none") + ": there is no such file or folder");
    }

    private void write(String content, String permissions) throws IOException {
        Files.writeString(file, content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }
}
