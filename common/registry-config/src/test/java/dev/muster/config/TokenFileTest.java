// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenFileTest {
    @TempDir
    private Path folder;

    private final AtomicLong nanos = new AtomicLong();
    private final List<String> warnings = new ArrayList<>();
    private Path file = Path.of("");

    @BeforeEach
    void createFile() throws IOException {
        file = folder.resolve("token");
        write("muster_abc\n", "rw-------");
    }

    @Test
    void changedFileTakesEffectWithoutARestart() throws IOException {
        TokenFile token = TokenFile.open(file, nanos::get, warnings::add);
        assertThat(token.get()).isEqualTo("muster_abc");

        write("muster_def", "rw-------");
        assertThat(token.get()).isEqualTo("muster_abc");
        nanos.addAndGet(11_000_000_000L);
        assertThat(token.get()).isEqualTo("muster_def");

        Files.delete(file);
        nanos.addAndGet(11_000_000_000L);
        assertThat(token.get()).as("the last token").isEqualTo("muster_def");
    }

    /** Kubernetes replaces the link {@code ..data} to change all files of a secret at once. */
    @Test
    void secretOfKubernetesIsReadThroughItsLinksAndByTheGroup() throws IOException {
        Path mounted = Files.createSymbolicLink(folder.resolve("mounted"), Path.of("..data", "token"));
        publish("muster_first");
        TokenFile token = TokenFile.open(mounted, nanos::get, warnings::add);
        assertThat(token.get()).isEqualTo("muster_first");

        publish("muster_second");
        nanos.addAndGet(11_000_000_000L);
        assertThat(token.get()).isEqualTo("muster_second");
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-r--r--", "rw----r--", "rw-rw-rw-"})
    void fileThatEverybodyCanReadIsRejected(String permissions) throws IOException {
        write("muster_abc", permissions);
        assertThatThrownBy(() -> TokenFile.open(file, nanos::get, warnings::add))
                .hasMessage(file + ": every user can read this secret (expected: mode 0600 or 0640); run 'chmod g-w,o= "
                        + file + "'");
    }

    @Test
    void fileThatEverybodyCanReadIsUsedWithAWarningOnAReadOnlyMount() {
        SecretFile mounted = new SecretFile(file, PosixFilePermissions.fromString("rw-r--r--"), true);
        assertThat(TokenFile.open(mounted, nanos::get, warnings::add).get()).isEqualTo("muster_abc");
        assertThat(warnings)
                .containsExactly(file + ": every user can read this secret (expected: mode 0600 or 0640); change the"
                        + " mode at the source of the mount, in Kubernetes with defaultMode 0440 and an fsGroup");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw--w--w-", "rw-----w-", "rw-rw----"})
    void fileThatOthersCanWriteIsUsedWithAWarning(String permissions) throws IOException {
        write("muster_abc", permissions);
        assertThat(TokenFile.open(file, nanos::get, warnings::add).get()).isEqualTo("muster_abc");
        assertThat(warnings)
                .containsExactly(file + ": other users can change this secret (expected: mode 0600 or 0640); run"
                        + " 'chmod g-w,o= " + file + "'");
    }

    @Test
    void errorsNameTheFileAndNotItsContent() throws IOException {
        write("two words", "rw-------");
        assertThatThrownBy(() -> TokenFile.open(file, nanos::get, warnings::add))
                .hasMessage(file + ": no token (expected: one line with the token)");
        assertThatThrownBy(() -> TokenFile.open(folder.resolve("none"), nanos::get, warnings::add))
                .hasMessage(folder.resolve("none") + ": there is no such file or folder");
    }

    private void publish(String token) throws IOException {
        Path version = Files.createDirectory(folder.resolve(".." + token));
        file = version.resolve("token");
        write(token, "r--r-----");
        Path link = Files.createSymbolicLink(folder.resolve("..data_tmp"), version.getFileName());
        Files.move(link, folder.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void write(String content, String permissions) throws IOException {
        Files.writeString(file, content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }
}
