// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DataPathTest {
    private static final String HOME = "/home/ann";

    @TempDir
    private Path here;

    private final List<String> warnings = new ArrayList<>();

    @Test
    void absolutePathIsTakenAsItIs() {
        assertThat(resolve("/var/lib/muster", HOME)).isEqualTo("/var/lib/muster");
        assertThat(warnings).isEmpty();
    }

    @Test
    void relativePathIsShownInFullWithAWarning() {
        assertThat(resolve("data/n1", HOME)).isEqualTo(here + "/data/n1");
        assertThat(warnings)
                .containsExactly("data: data/n1 depends on the folder in which the node is started; write " + here
                        + "/data/n1, because a node that is started in another folder would not find its data");
    }

    @ParameterizedTest
    @ValueSource(strings = {"~/muster", "$HOME/muster", "${HOME}/muster"})
    void homeFolderIsMeantAsInAShell(String text) {
        assertThat(resolve(text, HOME)).isEqualTo("/home/ann/muster");
        assertThat(warnings).isEmpty();
    }

    /** Release 0.1.0 created folders with these names. */
    @ParameterizedTest
    @ValueSource(strings = {"~/muster", "$HOME/muster", "~"})
    void folderThatIsNamedLikeTheHomeFolderIsStillUsed(String text) throws IOException {
        Files.createDirectories(here.resolve(text));

        assertThat(resolve(text, HOME)).isEqualTo(here + "/" + text);
        assertThat(warnings).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"~", "$HOME", "${HOME}/", "~/."})
    void homeFolderItselfIsRefused(String text) {
        assertThatThrownBy(() -> resolve(text, HOME))
                .hasMessageContaining("data: " + text
                        + " (expected: a folder that only this node uses, for instance /home/ann/muster)");
    }

    @Test
    void unknownHomeFolderIsRefused() {
        assertThatThrownBy(() -> resolve("~/muster", null))
                .hasMessageContaining(
                        "data: ~/muster (expected: an absolute path, because HOME is not set) [test.yaml:2]");
        assertThatThrownBy(() -> resolve("~/muster", "")).hasMessageContaining("HOME is not set");
    }

    @Test
    void nodeStartsWithTheFullPathWhereverItComesFrom() {
        Settings settings = Settings.read(List.of("--data=$HOME/muster"), Map.of("HOME", HOME));

        assertThat(settings.get(SettingKeys.DATA)).isEqualTo(Path.of("/home/ann/muster"));
        assertThat(settings.all()).contains(new Setting("data", "/home/ann/muster", "--data"));
    }

    private @Nullable String resolve(String text, @Nullable String home) {
        Settings settings = new Settings();
        settings.addMissing(List.of(new Setting("data", text, "test.yaml:2")));
        new DataPath(here, home).resolve(settings);
        settings.throwIfInvalid();
        warnings.addAll(settings.warnings());
        Setting data = settings.find(SettingKeys.DATA);
        return data == null ? null : data.text();
    }
}
