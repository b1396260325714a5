// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.keeper.manifest.Manifests;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The current keeper reads the manifests of an earlier release with the same result. */
final class RecordedManifestsTest {
    @TempDir
    private Path folder;

    static Stream<Release> releases() {
        return Release.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyKeyIsAccepted(Release release) throws IOException {
        assertThat(read(release, "every-key").problems())
                .as("These manifests use every key of release %s. Keep each key.", release)
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void defaultsAreTheSame(Release release) throws IOException {
        Manifests withDefaults = read(release, "explicit-defaults");
        assertThat(withDefaults.units()).hasSize(1);
        assertThat(read(release, "minimal"))
                .as("A minimal manifest means the same as one with the defaults of release %s.", release)
                .usingRecursiveComparison()
                .ignoringFields("units.source")
                .isEqualTo(withDefaults);
    }

    private Manifests read(Release release, String name) throws IOException {
        return Manifests.read(release.unpack("manifests", folder.resolve(name)).resolve(name), "web-1");
    }
}
