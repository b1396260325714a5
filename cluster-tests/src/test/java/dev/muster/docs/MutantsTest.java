// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that the patches in {@code cluster-tests/mutants} still apply and name existing tests. */
final class MutantsTest {
    private static final Pattern FILE = Pattern.compile("(?m)^--- a/");
    private static final Pattern HUNK = Pattern.compile("(?m)^@@ ");
    private static final Pattern TEST = Pattern.compile("(?m)^test: (.*)$");

    private final List<Path> patches = Repository.files(".patch");

    @Test
    void eachPatchNamesAnExistingTest() {
        TestSources tests = new TestSources();
        assertThat(patches).isNotEmpty().allMatch(patch -> tests.has(testOf(patch)), "names a test that runs");
    }

    @Test
    void eachPatchApplies() {
        for (Path patch : patches) {
            List<String> files =
                    FILE.splitAsStream(Repository.read(patch)).skip(1).toList();
            assertThat(files).as("%s changes a file", patch).isNotEmpty();
            files.forEach(file -> assertFits(patch, file));
        }
    }

    private static void assertFits(Path patch, String file) {
        String source = Repository.read(Repository.path(file.lines().findFirst().orElseThrow()));
        assertThat(HUNK.splitAsStream(file).skip(1))
                .as("%s changes", patch)
                .isNotEmpty()
                .allSatisfy(hunk -> assertThat(source)
                        .contains(hunk.lines()
                                .skip(1)
                                .filter(line -> line.startsWith(" ") || line.startsWith("-"))
                                .map(line -> line.substring(1) + "\n")
                                .collect(Collectors.joining())));
    }

    private static String testOf(Path patch) {
        return TEST.matcher(Repository.read(patch))
                .results()
                .map(match -> match.group(1))
                .findFirst()
                .orElseThrow();
    }
}
