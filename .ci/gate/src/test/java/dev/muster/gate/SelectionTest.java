// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SelectionTest {
    private static final Checkout PROJECT =
            new Checkout(Path.of("../..").toAbsolutePath().normalize());
    private static final List<TestCase> TESTS = PROJECT.tests();

    @Test
    void highestTagIsTheLevelAndOtherTagsAreRefused() {
        assertThat(parse("@Tag(\"system\")", "@Tag(\"integration\")").level()).isEqualTo(Level.SYSTEM);
        assertThat(parse("@Timed", "@Tag(\"nightly\")").step()).isEqualTo("nightly keeper cluster-tests timed");
        assertThatThrownBy(() -> parse("", "@Tag(\"slow\")")).hasMessageContaining("holds has the tags [slow]");
        assertThatThrownBy(() -> parse("", "@Timed")).hasMessageContaining("holds has the tags [timed]");
    }

    @Test
    void commandsSelectWhatTheManualPromises() {
        assertThat(selected())
                .contains("AllFaultsTest#allFaultsUnderLoadViolateNoGuarantee")
                .anyMatch(test -> test.startsWith("RecordedEdgesTest#"));
        assertThat(selected("release")).anyMatch(test -> test.startsWith("UpgradeTest#"));
        assertThat(PROJECT.guarantees().values())
                .hasSizeGreaterThanOrEqualTo(19)
                .allSatisfy(tests -> assertThat(tests).containsAnyElementsOf(selected("release")));
        assertThat(selected("nightly")).hasSameSizeAs(TESTS);
        assertThat(selected("system", "keeper")).isNotEmpty().noneMatch(test -> test.startsWith("FaultyDiskTest#"));
        assertThatThrownBy(() -> selected("system", "keper")).hasMessageContaining("keeper");
    }

    @Test
    void guaranteeWithoutARowInTheTableHasNoTests(@TempDir Path root) throws IOException {
        Files.createDirectories(root.resolve("docs/internals"));
        Files.writeString(root.resolve("docs/guarantees.md"), "1. Writes stay.\n2. Reads are current.\n");
        Files.writeString(root.resolve("docs/internals/testing.md"), "| 1. writes | `A#b`, `C#d` |\n`E#f`\n");

        assertThat(new Checkout(root).guarantees()).isEqualTo(Map.of(1, Set.of("A#b", "C#d"), 2, Set.of()));
    }

    @Test
    void nightlyWorkflowHasEachAreaAndEachMutantHasOne() {
        assertThat(PROJECT.read(".github/workflows/nightly.yml")).contains("area: " + List.of(Area.values()));
        assertThat(PROJECT.mutants(TESTS).values().stream().flatMap(List::stream))
                .hasSameSizeAs(PROJECT.files(".*\\.patch"));
    }

    private static List<String> selected(String... arguments) {
        Selection selection = Selection.parse(List.of(arguments));
        return TESTS.stream()
                .filter(test -> selection.has(test.level(), test.area()))
                .map(test -> test.id().replaceFirst(".*\\.", ""))
                .toList();
    }

    private static TestCase parse(String ofClass, String ofMethod) {
        String source = ofClass + "\nfinal class ATest {\n    @Test\n    " + ofMethod + "\n    void holds() {}\n}";
        return TestCase.parse("cluster-tests/src/test/java/tests/keeper/ATest.java", source)
                .get(0);
    }
}
