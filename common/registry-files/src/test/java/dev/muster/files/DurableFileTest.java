// SPDX-License-Identifier: Apache-2.0
package dev.muster.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DurableFileTest {
    @TempDir
    private Path folder;

    @Test
    void contentIsReplacedAndNoTemporaryFileRemains() throws IOException {
        Path file = folder.resolve("identity");
        DurableFile.replace(file, "old and long".getBytes(StandardCharsets.UTF_8));
        DurableFile.replace(file, "new".getBytes(StandardCharsets.UTF_8));

        assertThat(file).hasContent("new");
        try (var files = Files.list(folder)) {
            assertThat(files).containsExactly(file);
        }
    }

    @Test
    void oldContentRemainsIfTheNewCannotBeWritten() throws IOException {
        Path file = Files.writeString(folder.resolve("identity"), "old");
        Files.createDirectories(folder.resolve(".identity.new/other"));

        assertThatThrownBy(() -> DurableFile.replace(file, new byte[1])).isInstanceOf(IOException.class);
        assertThat(file).hasContent("old");
    }

    @Test
    void theFileBehindALinkIsReplacedAndTheLinkStays() throws IOException {
        Path other = Files.createDirectory(folder.resolve("other"));
        Path file = Files.writeString(other.resolve("identity"), "old");
        Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("other/identity"));

        DurableFile.replace(link, "new".getBytes(StandardCharsets.UTF_8));
        DurableFile.replaceShared(link, "newer".getBytes(StandardCharsets.UTF_8));

        assertThat(link).isSymbolicLink().hasContent("newer");
        assertThat(file).hasContent("newer");
        try (var files = Files.list(other)) {
            assertThat(files).containsExactly(file);
        }
    }

    @Test
    void aPipeIsNotReplaced() throws IOException, InterruptedException {
        Path pipe = NamedPipe.create(folder.resolve("pipe"));

        assertThatThrownBy(() -> DurableFile.replace(pipe, new byte[1]))
                .hasMessageContaining("a pipe or a device (expected: a regular file)");
        assertThat(Files.readAttributes(pipe, BasicFileAttributes.class).isOther())
                .isTrue();
    }

    @Test
    void largeFilesAreDeletedInSteps() throws IOException {
        Path file = folder.resolve("large");
        Files.write(file, new byte[40 << 20]);
        DurableFile.deleteInSteps(file);
        assertThat(file).doesNotExist();
    }

    @Test
    void missingFilesAndFoldersCountAsDeleted() throws IOException {
        DurableFile.delete(folder.resolve("none"));
        DurableFile.deleteFolder(folder.resolve("none"));
        Path nested = Files.createDirectories(folder.resolve("a/b"));
        DurableFile.deleteFolder(nested.getParent());
        assertThat(nested.getParent()).doesNotExist();
    }
}
