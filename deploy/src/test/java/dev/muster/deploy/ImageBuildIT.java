// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.Manifests.keys;
import static dev.muster.deploy.Manifests.text;
import static dev.muster.deploy.Manifests.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.muster.support.Child.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The two ways to build the container image: {@code build.sh} and the Dockerfile. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(600)
final class ImageBuildIT {
    private static final String BUILD = Path.of("src/main/image/build.sh").toAbsolutePath()
            + " $DISTRIBUTION 1.0.0 %s 2026-01-01T00:00:00Z $PWD/image.tar\n";

    /** Keeps its images in the current folder, and needs no container runtime. */
    private static final String BUILDAH = """
            export BUILDAH_ISOLATION=chroot
            buildah() { command buildah --root "$PWD/images" --runroot "$PWD/run" --storage-driver vfs "$@"; }
            """;

    @TempDir
    private Path folder;

    @Test
    void everyUserCanReadAnImageThatWasBuiltWithAStrictUmask() throws Exception {
        ContainerImageIT.requireImage();
        succeeds("umask 077; " + BUILD.formatted(System.getProperty("java.home")));

        List<String> files = succeeds("""
                for layer in $(tar -xOf image.tar ./manifest.json | grep -o 'blobs/sha256/[0-9a-f]*' | tail -n +2); do
                  tar -xOf image.tar ./$layer | tar -tvz --numeric-owner | awk '{print $1, $2, $6}'
                done""").lines().toList();

        assertThat(files)
                .filteredOn(file -> !file.matches("(l.{9}|d.{6}r.[xt]|-..x...r-x|-..-...r--) .*"))
                .containsExactly("drwxrws--- 0/10001 var/lib/muster/");
        assertThat(files.stream().map(file -> file.substring(file.indexOf("./") + 1)))
                .contains("/usr/share/doc/bash-static/copyright", "/usr/share/doc/busybox-static/copyright")
                .contains("/usr/share/doc/libc6/copyright", "/usr/share/doc/libstdc++6/copyright")
                .contains("/usr/share/common-licenses/GPL-2", "/usr/share/common-licenses/LGPL-2.1");
    }

    @Test
    void buildThatMakesNoImageFails() throws Exception {
        Path earlier = Files.createFile(folder.resolve("image.tar"));

        Result result = shell(BUILD.formatted("no-jdk"));

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.text()).contains("there is no program", "-Dimage.skip", "Dockerfile");
        assertThat(earlier).doesNotExist();
    }

    /** The base has the files of the other image without Muster, and of its configuration only the path of Java. */
    @Test
    void dockerfileMakesAnImageThatRunsInTheSameWay() throws Exception {
        ContainerImageIT.requireImage();
        Programs.require("buildah");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: only root can build without a runtime");
        succeeds(BUILDAH + """
                mkdir image; tar -xf $IMAGE -C image
                blobs=($(grep -o 'blobs/sha256/[0-9a-f]*' image/manifest.json))
                cp image/${blobs[0]} expected.json
                base=$(buildah from scratch)
                tar -xzf image/${blobs[1]} --exclude ./etc/passwd --exclude ./etc/group -C $(buildah mount $base)
                buildah config --env PATH=/usr/bin:/bin:/opt/java/bin --env JAVA_HOME=/opt/java $base
                buildah commit --rm $base base
                cp -R $DISTRIBUTION unpacked; chmod -R go= unpacked
                buildah build --pull-never --format docker --build-arg BASE=base -t muster unpacked
                buildah inspect --type image muster >actual.json""");

        JsonElement expected = JsonParser.parseString(Files.readString(folder.resolve("expected.json")));
        JsonElement actual = JsonParser.parseString(Files.readString(folder.resolve("actual.json")))
                .getAsJsonObject()
                .get("Docker");
        for (String key : List.of("config/User", "config/StopSignal", "config/WorkingDir")) {
            assertThat(text(actual, key)).isEqualTo(text(expected, key));
        }
        for (String key : List.of("config/Env", "config/Entrypoint", "config/Cmd")) {
            assertThat(texts(actual, key)).containsExactlyInAnyOrderElementsOf(texts(expected, key));
        }
        for (String key : List.of("config/Volumes", "config/ExposedPorts")) {
            assertThat(keys(actual, key)).containsExactlyInAnyOrderElementsOf(keys(expected, key));
        }
        assertThat(succeeds(BUILDAH + """
                container=$(buildah from --pull-never muster)
                stat -c '%u:%g %a' $(buildah mount $container)/var/lib/muster
                buildah run $container -- sh -c 'id; muster version'"""))
                .contains("uid=10001(muster)", System.getProperty("muster.version"), "0:10001 2770");
    }

    private String succeeds(String commands) throws Exception {
        Result result = shell(commands);
        assertThat(result.code()).as(result.text()).isZero();
        return result.text();
    }

    private Result shell(String commands) throws Exception {
        Map<String, String> variables =
                Map.of("DISTRIBUTION", Rack.DISTRIBUTION.toString(), "IMAGE", ContainerImageIT.IMAGE.toString());
        return Script.run(folder, variables, "bash", "-eo", "pipefail", "-c", commands);
    }
}
