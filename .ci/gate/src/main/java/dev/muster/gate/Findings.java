// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Judges the results of one run, and describes them. Used by one thread. */
final class Findings {
    /** More failed classes than these are a broken build, and a repetition only takes time. */
    private static final int MAX_REPEATS = 3;

    private static final int SLOWEST_CLASSES = 30;

    /** A shallow clone cannot build earlier releases. This is the only skip that passes. */
    private static final String NO_HISTORY = "the git history does not have";

    enum Kind {
        STEP,
        CLASS,
        PASSED,
        SKIPPED,
        REPEATED,
        FLAKY,
        FAILED,
        GUARANTEE,
        COVERAGE
    }

    private final Map<Integer, Set<String>> guarantees;
    private final List<String> lines;

    /** Takes the tests of each guarantee as {@code Class#method}, and the {@link #lines} of an interrupted run. */
    Findings(Map<Integer, Set<String>> guarantees, List<String> lines) {
        this.guarantees = guarantees;
        this.lines = new ArrayList<>(lines);
    }

    List<String> lines() {
        return List.copyOf(lines);
    }

    void add(Kind kind, String text) {
        lines.add(kind + " " + text.replaceAll("\\R", " "));
    }

    void add(Kind kind, double seconds, String name) {
        add(kind, String.format(Locale.ROOT, "%5.0f s  %s", seconds, name));
    }

    List<String> all(Kind kind) {
        return lines.stream()
                .filter(line -> line.startsWith(kind + " "))
                .map(line -> line.split(" ", 2)[1])
                .toList();
    }

    /** Judges the classes of a step. {@code repeat} runs a failed class once more, alone. */
    void judge(List<ClassResult> results, Function<ClassResult, List<ClassResult>> repeat) {
        for (ClassResult result : results) {
            add(Kind.CLASS, result.seconds(), result.name());
            for (String skip : result.skips()) {
                add(skip.contains(NO_HISTORY) ? Kind.SKIPPED : Kind.FAILED, "skipped " + result.name() + "#" + skip);
            }
            if (result.passed()) {
                result.methods().forEach(method -> add(Kind.PASSED, result.simpleName() + "#" + method));
            } else if (!result.failures().isEmpty()) {
                Kind kind = passesAlone(result, repeat) ? Kind.FLAKY : Kind.FAILED;
                result.failures().forEach(failure -> add(kind, result.name() + "#" + failure));
            }
        }
    }

    /** Keeps the failures of an interrupted step. The step runs again, which counts as the repetition. */
    void recall(ClassResult result) {
        Kind kind = mayBeRepeated(result) ? Kind.FLAKY : Kind.FAILED;
        result.failures().forEach(failure -> add(kind, "before the interruption: " + result.name() + "#" + failure));
    }

    /** The verdict of a checker and the test of a guarantee are never repeated: a lost write that shows once is a lost write. */
    private boolean mayBeRepeated(ClassResult failed) {
        return !failed.hasVerdict()
                && guarantees.values().stream()
                        .flatMap(Set::stream)
                        .noneMatch(test -> test.startsWith(failed.simpleName() + "#"));
    }

    private boolean passesAlone(ClassResult failed, Function<ClassResult, List<ClassResult>> repeat) {
        if (!mayBeRepeated(failed) || all(Kind.REPEATED).size() == MAX_REPEATS) {
            return false;
        }
        add(Kind.REPEATED, failed.name());
        List<ClassResult> again = repeat.apply(failed);
        return !again.isEmpty() && again.stream().allMatch(ClassResult::passed);
    }

    /** Fails unless a step has run each of its own tests, and none of the others. */
    void compare(List<TestCase> own, List<TestCase> others, List<ClassResult> results) {
        own.stream()
                .filter(test -> results.stream().noneMatch(result -> result.accountsFor(test)))
                .forEach(test -> add(Kind.FAILED, test.id() + " has not run"));
        others.stream()
                .filter(test -> results.stream().anyMatch(result -> result.has(test)))
                .forEach(test -> add(Kind.FAILED, test.id() + " has run outside of its step '" + test.step() + "'"));
    }

    /** Fails unless a test of each guarantee has passed. */
    void requireGuarantees() {
        Set<String> passed = Set.copyOf(all(Kind.PASSED));
        guarantees.forEach((number, tests) -> {
            long count = tests.stream().filter(passed::contains).count();
            add(
                    count > 0 ? Kind.GUARANTEE : Kind.FAILED,
                    "guarantee " + number + ": " + count + " of its " + tests.size() + " tests ran and passed");
        });
    }

    boolean passed() {
        return all(Kind.FAILED).isEmpty();
    }

    String summary() {
        long seconds = all(Kind.STEP).stream()
                .mapToLong(step -> Long.parseLong(step.strip().split(" ", 2)[0]))
                .sum();
        return section(
                        "Slowest classes",
                        all(Kind.CLASS).stream()
                                .sorted(Comparator.reverseOrder())
                                .limit(SLOWEST_CLASSES)
                                .toList())
                + section("Steps", all(Kind.STEP))
                + section("Guarantees", all(Kind.GUARANTEE))
                + section("Coverage of lines and branches", all(Kind.COVERAGE))
                + section("Skipped for lack of the git history", all(Kind.SKIPPED))
                + section("FLAKY: failed, and passed alone. Each is a defect to repair", all(Kind.FLAKY))
                + section("FAILED", all(Kind.FAILED))
                + "\nci: " + (passed() ? "passed" : "FAILED") + " in " + seconds + " s, with "
                + all(Kind.PASSED).size() + " passed tests\n";
    }

    private static String section(String title, List<String> lines) {
        return lines.isEmpty() ? "" : "\n" + title + ":\n  " + String.join("\n  ", lines) + "\n";
    }
}
