// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FindingsTest {
    private static final String FAILURE = "<failure message='too late'>java.lang.AssertionError: too late</failure>";

    private Findings findings = new Findings(Map.of(1, Set.of("LeaseTest#ends")), List.of());
    private final List<String> repeated = new ArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void classThatPassesAloneIsPrintedAsFlaky() throws IOException {
        judge(List.of(result(FAILURE)), List.of(result("")));

        assertThat(findings.passed()).isTrue();
        assertThat(findings.summary()).containsPattern("FLAKY.*\n  a.LockTest#isFair: too late\n");
    }

    @Test
    void classThatFailsTwiceFailsTheGate() throws IOException {
        judge(List.of(result(FAILURE)), List.of(result(FAILURE)));

        assertThat(repeated).containsExactly("a.LockTest");
        assertThat(findings.summary())
                .endsWith("FAILED:\n  a.LockTest#isFair: too late\n\nci: FAILED in 0 s, with 0 passed tests\n");
    }

    @Test
    void repetitionThatDidNotRunHasNotPassed() throws IOException {
        judge(List.of(result(FAILURE)), List.of());

        assertThat(findings.passed()).isFalse();
    }

    @Test
    void verdictOfACheckerIsNeverRepeated() throws IOException {
        judge(
                List.of(result("<error>java.lang.Error\nSuppressed: dev.muster.testing.Verdict: a lost write</error>")),
                List.of(result("")));

        assertThat(repeated).isEmpty();
        assertThat(findings.passed()).isFalse();
    }

    @Test
    void testOfAGuaranteeIsNeverRepeated() throws IOException {
        findings = new Findings(Map.of(1, Set.of("LockTest#ends")), List.of());
        judge(List.of(result(FAILURE)), List.of(result("")));

        assertThat(repeated).isEmpty();
        assertThat(findings.passed()).isFalse();
    }

    @Test
    void eachGuaranteeNeedsAPassedTest() throws IOException {
        findings = new Findings(Map.of(1, Set.of("LockTest#isFair"), 2, Set.of("LockTest#ends")), List.of());
        judge(List.of(result("")), List.of());
        findings.requireGuarantees();

        assertThat(findings.all(Findings.Kind.FAILED)).containsExactly("guarantee 2: 0 of its 1 tests ran and passed");
    }

    @Test
    void stepHasToRunExactlyItsOwnTests() throws IOException {
        TestCase fair = new TestCase(Level.SYSTEM, Area.SERVER, "m", "a.LockTest", "isFair", false);
        TestCase ends = new TestCase(Level.UNIT, Area.SERVER, "m", "a.LockTest", "ends", false);
        findings.compare(List.of(fair), List.of(ends), List.of(result("")));
        assertThat(findings.passed()).isTrue();

        findings.compare(List.of(ends), List.of(fair), List.of(result("")));
        assertThat(findings.summary()).contains("#ends has not run", "#isFair has run outside of its step");
    }

    @Test
    void onlyAFewClassesAreRepeated() throws IOException {
        judge(Collections.nCopies(4, result(FAILURE)), List.of(result("")));

        assertThat(repeated).hasSize(3);
        assertThat(findings.passed()).isFalse();
    }

    @Test
    void skipFailsTheGateUnlessTheHistoryIsMissing() throws IOException {
        judge(List.of(result("<skipped>the git history does not have the release</skipped>")), List.of());
        assertThat(findings.passed()).isTrue();
        assertThat(findings.summary()).containsPattern("Skipped for lack.*\n  skipped a.LockTest#isFair");

        judge(List.of(result("<skipped message='the machine is busy'/>")), List.of());
        assertThat(findings.summary()).contains("FAILED:\n  skipped a.LockTest#isFair: the machine is busy");
    }

    private void judge(List<ClassResult> first, List<ClassResult> second) {
        findings.judge(first, failed -> {
            repeated.add(failed.name());
            return second;
        });
    }

    private ClassResult result(String outcome) throws IOException {
        String report = "<testsuite name='a.LockTest' time='1,200.5'><testcase name='isFair'>" + outcome
                + "</testcase></testsuite>";
        return ClassResult.read("m", Files.writeString(folder.resolve("TEST-a.LockTest.xml"), report));
    }
}
