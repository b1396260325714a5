// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.host.control.Attribution;
import dev.muster.hosts.files.FileTree;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a host deletes of the service "web", with all files below a directory. Scripts stand for the keeper and the tools for users. */
@EnabledOnOs(OS.LINUX)
final class ServiceDeletionTest {
    private static final String USER = "muster-web";
    private static final String OLD = "a".repeat(12);
    private static final String OLDER = "b".repeat(12);
    private static final String RELEASES = "opt/muster-releases/web/";
    private static final String HOME = "var/lib/muster-homes/web";
    private static final String SECRETS = "etc/muster/deployed/web/secrets";

    @TempDir
    private Path root;

    /** Runs the request that its second argument names, on the host whose root directory is the first. */
    static final class Request {
        public static void main(String[] arguments) throws IOException {
            Path root = Path.of(arguments[0]);
            DeployedService service = service(root);
            switch (arguments[1]) {
                case "finish" -> service.releases().finish(List.of(OLD, OLDER), List.of());
                case "remove" -> service.remove(USER, true, true, Attribution.NONE);
                default -> {
                    FileTree files = FileTree.ofDirectory(root.resolve(RELEASES + OLDER));
                    ByteArrayOutputStream archive = new ByteArrayOutputStream();
                    files.writeArchive(archive);
                    service.releases().copy(OLD, files.checksum(), new ByteArrayInputStream(archive.toByteArray()));
                }
            }
        }
    }

    @BeforeEach
    void deploy() throws IOException {
        for (String file :
                List.of(SECRETS, RELEASES + OLD + "/run", RELEASES + OLDER + "/run", "volume/data", "calls")) {
            write(file, "");
        }
        write("etc/muster/layout", "separate\n");
        Files.createDirectories(root.resolve(HOME));
        program("bin/getent", "test $2 = " + USER + " && echo \"$2:x:900:900:Muster service web:/home:\" || exit 2");
        for (String tool : List.of("userdel", "groupdel", "usermod")) {
            program("bin/" + tool, "echo \"" + tool + " $*\" >>\"$ROOT/calls\"");
        }
        keeper("");
    }

    @Test
    void fileThatTheServiceWritesAtItsStopNeedsConsent() throws IOException {
        keeper("touch \"$ROOT/" + HOME + "/state\"");

        assertThatThrownBy(() -> service(root).remove(USER, true, false, Attribution.NONE))
                .hasMessageContainingAll(HOME, "--yes", "--keep-data");

        assertThat(root.resolve(HOME + "/state")).exists();
        service(root).remove(USER, true, true, Attribution.NONE);
        assertThat(root.resolve(HOME)).doesNotExist();
    }

    @Test
    void removalKeepsOnlyTheUser() throws IOException {
        service(root).remove(USER, true, false, Attribution.NONE);

        assertThat(root.resolve("calls")).hasContent("usermod --expiredate 1 " + USER);
        assertThat(List.of(HOME, RELEASES, SECRETS)).noneMatch(file -> Files.exists(root.resolve(file)));
    }

    @ParameterizedTest
    @CsvSource({"var/lib/muster-keeper/bundles, ''", "bundles, --archive=%s", "my bundles, --archive \"%s\""})
    void heapDumpsOfAllCopiesGoWithTheSecrets(String archive, String option) throws IOException {
        write("etc/muster/start-keeper", "exec muster keeper run " + option.replace("%s", root + "/" + archive));
        write("etc/muster/keeper/web-3.yaml", "");
        String bundle = archive + "/20270101T020507123Z_";
        List<String> deleted = List.of("web_a/heap.hprof.gz", "web-2_b/heap.hprof.gz", "web_c.part/heap.hprof.gz.part");
        List<String> kept = List.of("web_a/bundle.json", "web-3_d/heap.hprof.gz", "web_api_e/heap.hprof.gz");
        for (List<String> files : List.of(deleted, kept)) {
            for (String file : files) {
                write(bundle + file, "");
            }
        }

        service(root).remove(USER, false, false, Attribution.NONE);

        assertThat(deleted).noneMatch(file -> Files.exists(root.resolve(bundle + file)));
        assertThat(kept).allMatch(file -> Files.exists(root.resolve(bundle + file)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"aaaaaaaaaaaa", ".draft.aaaaaaaaaaaa"})
    @Tag("integration")
    void oldReleaseWithAMountStaysAndFailsNoDeployment(String release) throws IOException {
        Child.Result result = withVolumeAt(RELEASES + release + "/uploads", "finish");

        assertThat(result.code()).as(result.text()).isZero();
        assertThat(result.text()).contains(release + "/uploads: is a mount point");
        assertThat(root.resolve(RELEASES).toFile().list()).containsExactly(release);
    }

    @ParameterizedTest
    @CsvSource({"remove, " + HOME, "remove, " + RELEASES + "uploads", "copy, " + RELEASES + "aaaaaaaaaaaa/uploads"})
    @Tag("integration")
    void mountIsNeitherEmptiedNorMoved(String request, String point) throws IOException {
        Child.Result result = withVolumeAt(point, request);

        assertThat(result.code()).isNotZero();
        assertThat(result.text()).contains(point + ": is a mount point");
        assertThat(root.resolve(point)).exists();
        assertThat(Files.exists(root.resolve(SECRETS))).isEqualTo(request.equals("copy"));
    }

    /** Runs a request in a mount namespace of its own, and checks that the volume keeps its data. */
    private Child.Result withVolumeAt(String point, String request) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can create a mount namespace");
        List<String> words = new ArrayList<>(
                List.of("unshare", "--mount", "sh", "-ec", "mount --bind \"$0\" \"$1\"; shift; exec \"$@\""));
        words.add(root.resolve("volume").toString());
        words.add(Files.createDirectories(root.resolve(point)).toString());
        words.addAll(Jvm.command(List.of(), Request.class, root.toString(), request));
        Child.Result result = Child.of(words).run();
        assertThat(root.resolve("volume/data")).exists();
        return result;
    }

    private static DeployedService service(Path root) {
        Map<String, String> variables =
                Map.of("ROOT", root.toString(), "PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
        Reply reply = new Reply() {
            @Override
            public void output(String line) {}

            @Override
            public void error(String line) {
                System.err.println(line);
            }
        };
        return new LocalHost(new HostSystem(root, variables, ConditionPoller.REAL), "", reply).service("web");
    }

    private void keeper(String commands) throws IOException {
        program("opt/muster/bin/muster", commands);
        OwnedFiles.setMode(root.resolve("opt/muster"), 0755);
        OwnedFiles.setMode(root.resolve("opt/muster/bin"), 0755);
    }

    private void program(String file, String commands) throws IOException {
        write(file, "#!/bin/sh\n" + commands + "\n");
        OwnedFiles.setMode(root.resolve(file), 0755);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
