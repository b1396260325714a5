// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real linters. */
final class LintersTest {
    private static final Path PROJECT = Path.of("../..");
    private static final String BAD_SHELL = "#!/bin/sh\nrm $1\n";

    @TempDir
    private Path folder;

    @Test
    void exemptFilesExist() throws IOException {
        assertThat(Files.readAllLines(PROJECT.resolve(Linters.EXEMPT)))
                .filteredOn(line -> !line.startsWith("#"))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(PROJECT.resolve(file)).exists());
    }

    @Test
    @Tag("system")
    void eachToolFindsTheFaultsOfItsLanguage() throws IOException {
        write("bin/start", BAD_SHELL);
        write(".github/workflows/a.yml", "on: push\njobs:\n  a:\n    steps:\n      - run: make\n");
        write("test/unused.py", "import os\n");
        write("untyped.py", "def twice(x):\n    return 2 * x\n");
        write("test/unused.mjs", "const x = 1;\n");
        write("untyped.js", "export function twice(x) { return 2 * x; }\n");

        assertThat(complaints())
                .satisfiesExactly(
                        text -> assertThat(text).contains("bin/start", "SC2086"),
                        text -> assertThat(text).contains("a.yml", "runs-on"),
                        text -> assertThat(text).contains("test/unused.py", "F401"),
                        text -> assertThat(text).contains("untyped.py", "no-untyped-def"),
                        text -> assertThat(text).contains("test/unused.mjs", "no-unused-vars"),
                        text -> assertThat(text).contains("untyped.js", "TS7006"));
    }

    @Test
    @Tag("system")
    void testsNeedNoTypesAndExemptFilesNothing() throws IOException {
        write("old.sh", BAD_SHELL);
        write("old.js", "export function twice(x) { const y = 1; return 2 * x; }\n");
        write("new.ts", "import { twice } from './old.js';\nexport const four: number = twice(2);\n");
        write("new.py", "def twice(x: int) -> int:\n    return 2 * x\n");
        write("test/untyped.py", "def twice(x):\n    return 2 * x\n");
        write("test/untyped.js", "export function twice(x) { return 2 * x; }\n");

        assertThat(complaints()).isEmpty();
    }

    private List<String> complaints() throws IOException {
        Shell shell = new Shell(
                folder,
                Map.of("NODE_PATH", System.getenv().getOrDefault("NODE_PATH", "")),
                System.nanoTime() + Duration.ofMinutes(5).toNanos());
        assumeTrue(
                shell.output("which shellcheck actionlint ruff mypy eslint tsc", List.of())
                                .code()
                        == 0,
                "the linters are not on the path; .ci/install installs them");
        for (String settings : List.of(".ci/lint/ruff.toml", ".ci/lint/eslint.config.cjs")) {
            write(settings, Files.readString(PROJECT.resolve(settings)));
        }
        write(Linters.EXEMPT, "old.sh\nold.js\n");
        return new Linters(new Checkout(folder), shell).complaints();
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(folder.resolve(file).getParent());
        Files.writeString(folder.resolve(file), text);
    }
}
