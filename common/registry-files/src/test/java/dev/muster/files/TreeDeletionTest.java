// SPDX-License-Identifier: Apache-2.0
package dev.muster.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The deletion of a tree leaves the directory "volume" alone, which is on the same device. */
@EnabledOnOs(OS.LINUX)
final class TreeDeletionTest {
    private static final int FILES = 200;

    @TempDir
    private Path folder;

    private Path tree;
    private Path volume;

    /** Deletes the tree that its argument names. */
    static final class Deleter {
        public static void main(String[] arguments) throws IOException {
            DurableFile.deleteFolder(Path.of(arguments[0]));
        }
    }

    @BeforeEach
    void createDirectories() throws IOException {
        tree = Files.createDirectory(folder.toRealPath().resolve("a tree"));
        volume = fill(folder.resolve("volume"));
    }

    @Test
    void linksAreDeletedAndNotFollowed() throws IOException {
        Files.createSymbolicLink(tree.resolve("link"), volume);
        Path link = Files.createSymbolicLink(folder.resolve("link"), volume);

        DurableFile.deleteFolder(link);
        DurableFile.deleteFolder(tree);

        assertThat(folder.toFile().list()).containsExactly("volume");
        assertVolumeIsWhole();
    }

    @Test
    void treeOfAnyDepthIsDeleted() throws IOException {
        // The paths are longer than the 4096 bytes that Linux accepts.
        Child.of("bash", "-ec", "for i in 1 2 3; do mkdir -p \"$0\"; cd \"$0\"; touch file; done", "level/".repeat(400))
                .in(tree)
                .runOrFail();

        DurableFile.deleteFolder(tree);

        assertThat(tree).doesNotExist();
    }

    @Test
    void directoryThatBecomesALinkDuringTheDeletionIsNotFollowed() throws IOException {
        for (int round = 0; round < 10; round++) {
            Path inner = fill(tree.resolve("inner"));
            CompletableFuture<Void> deletion = CompletableFuture.runAsync(() -> {
                try {
                    DurableFile.deleteFolder(tree);
                } catch (IOException changed) {
                    // The deletion may fail.
                }
            });
            while (!deletion.isDone() && count(inner) == FILES) {
                Thread.onSpinWait();
            }
            try {
                Files.move(inner, folder.resolve("moved" + round));
                Files.createSymbolicLink(inner, volume);
            } catch (IOException deleted) {
                // The deletion was faster.
            }
            deletion.join();

            assertVolumeIsWhole();
            DurableFile.deleteFolder(tree);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "sub/my files", "line\nfeed\\040"})
    @Tag("integration")
    void treeWithAMountStaysWhole(String point) throws IOException {
        Files.createFile(tree.resolve("file"));
        Path throughLink = Files.createSymbolicLink(folder.resolve("link"), folder);

        Child.Result result = withVolumeAt(
                        tree.resolve(point),
                        Jvm.command(List.of(), Deleter.class, throughLink + "/" + tree.getFileName()))
                .run();

        assertVolumeIsWhole();
        assertThat(result.text()).contains(tree.resolve(point) + ": is a mount point");
        assertThat(tree.resolve("file")).exists();
    }

    @Test
    @Tag("integration")
    void mountBesideTheTreeIsNoObstacle() throws IOException {
        fill(tree);

        withVolumeAt(Path.of(tree + "2"), Jvm.command(List.of(), Deleter.class, tree.toString()))
                .runOrFail();

        assertThat(tree).doesNotExist();
    }

    /** The mount of another namespace stands for one that has appeared after the table of mounts was read. */
    @Test
    @Tag("integration")
    void mountThatTheTableLacksIsNotEntered() throws IOException {
        try (Child other = withVolumeAt(tree.resolve("sub"), List.of("sh", "-c", "echo mounted; read -r line"))
                .start(folder.resolve("log"))) {
            other.awaitOutput("mounted", Duration.ofMinutes(1));

            assertThatThrownBy(() -> DurableFile.deleteFolder(Path.of("/proc/" + other.pid() + "/root" + tree)))
                    .hasMessageContaining("sub: is a mount point");
        }
        assertVolumeIsWhole();
    }

    /** Prepares a command in a mount namespace of its own. */
    private Child.Builder withVolumeAt(Path point, List<String> command) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can create a mount namespace");
        List<String> words = new ArrayList<>(
                List.of("unshare", "--mount", "sh", "-ec", "mount --bind \"$0\" \"$1\"; shift; exec \"$@\""));
        words.addAll(List.of(volume.toString(), Files.createDirectories(point).toString()));
        words.addAll(command);
        return Child.of(words);
    }

    private static Path fill(Path directory) throws IOException {
        Files.createDirectories(directory);
        for (int i = 0; i < FILES; i++) {
            Files.createFile(directory.resolve("file" + i));
        }
        return directory;
    }

    private static int count(Path directory) {
        String[] names = directory.toFile().list();
        return names == null ? 0 : names.length;
    }

    private void assertVolumeIsWhole() {
        assertThat(count(volume)).as("the files of the volume").isEqualTo(FILES);
    }
}
