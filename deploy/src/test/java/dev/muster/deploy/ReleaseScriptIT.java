// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code .ci/release} in a small repository, with scripts in place of the builds and the GitHub CLI. */
@Tag("system")
final class ReleaseScriptIT {
    @TempDir
    private Path folder;

    @BeforeEach
    void tagARelease() throws Exception {
        Path project = folder.resolve("project");
        Script.write(project.resolve(".ci/release"), Files.readString(Path.of("../.ci/release")));
        Files.writeString(
                project.resolve("pom.xml"),
                Files.readString(Path.of("../pom.xml")).replace(System.getProperty("muster.version"), "1.2.3"));
        Files.writeString(project.resolve("CHANGELOG.md"), "# Changes\n## 1.2.3\nnew things\n## 1.2.2\nold things\n");
        Files.writeString(project.resolve(".gitignore"), "target/\n");
        Script.write(project.resolve("mvnw"), """
                #!/bin/sh
                mkdir -p target/repository deploy/target && cd deploy/target
                touch muster-1.2.3.tar.gz muster_1.2.3_all.deb muster-1.2.3-image.tar sbom.json
                """);
        Script.write(project.resolve(".ci/manual"), "#!/bin/sh\nmkdir target/manual\n");
        Script.write(folder.resolve("bin/gh"), "#!/bin/sh\necho gh \"$@\"; cat\n");
        Result tagged = run("git init; git config user.name Test; git config user.email test@example.org;"
                + " git add .; git commit -m release; git tag v1.2.3");
        assertThat(tagged.code()).as(tagged.text()).isZero();
    }

    @Test
    void draftHasTheFilesAndTheNotesOfThisVersion() throws Exception {
        Result result = run(".ci/release build; .ci/release draft");

        assertThat(result.code()).as(result.text()).isZero();
        assertThat(result.text())
                .contains("gh release create v1.2.3 --draft", "SHA256SUMS", "muster-1.2.3-maven.tar.gz", "new things")
                .contains("muster-1.2.3-manual.tar.gz")
                .doesNotContain("old things");
        assertThat(Files.readAllLines(folder.resolve("project/target/release/SHA256SUMS")))
                .hasSize(6);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "touch forgotten | the checkout has changes",
                "git commit --allow-empty -m later | HEAD lacks the tag v1.2.3",
                "sed -i 's/3$/3, not yet released/' *.md; git commit -am x; git tag -f v1.2.3 | (expected: ## 1.2.3)",
                "true | run: .ci/release build",
                ".ci/release build; echo >target/release/sbom.json | sbom.json: FAILED"
            })
    void nothingIsUploadedAfterAMistake(String mistake, String message) throws Exception {
        Result result = run(mistake + "; .ci/release draft");

        assertThat(result.code()).as(result.text()).isOne();
        assertThat(result.text()).contains(message).doesNotContain("gh release");
    }

    private Result run(String commands) throws Exception {
        Map<String, String> variables = Map.of(
                "PATH",
                folder.resolve("bin") + ":" + System.getenv("PATH"),
                "GIT_CONFIG_GLOBAL",
                "/dev/null",
                "LC_ALL",
                "C");
        return Script.run(
                folder,
                variables,
                "bash",
                "-ec",
                "cd \"$0\"; " + commands,
                folder.resolve("project").toString());
    }
}
