// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class ClassVersionUpgraderTest {
    @Tag("system")
    @Test
    void eachClassOfPicocliHasTheNewFormatAndPassesTheVerifier(@TempDir Path folder) throws Exception {
        Path copy = folder.resolve("copy.jar");
        ClassVersionUpgrader.copy(
                Path.of(CommandLine.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI()),
                copy);

        int classes = 0;
        try (ZipFile jar = new ZipFile(copy.toFile());
                URLClassLoader loader =
                        new URLClassLoader(new URL[] {copy.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().matches("picocli/.*\\.class")) {
                    assertThat(jar.getInputStream(entry).readNBytes(8)[7]).isEqualTo((byte) 52);
                    Class.forName(entry.getName().replace(".class", "").replace('/', '.'), true, loader);
                    classes++;
                }
            }
        }
        assertThat(classes).isGreaterThan(200);
    }
}
