// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Runs tests of built modules, and gives their reports to the findings.
 *
 * @param options Maven options for each call of Surefire
 * @param reports the directory that keeps the reports of each step
 */
record TestRunner(
        Checkout checkout, List<TestCase> known, Shell shell, List<String> options, Path reports, Findings findings) {
    /** Failures are read from the reports. So the build goes on after one, also with the modules that depend on it. */
    static final String GO_ON = "-Dmaven.test.failure.ignore";

    private static final List<String> ALONE = List.of("-Dtest.forks=1");

    /** Runs the tests of one {@link TestCase#step}. Timed tests get no agent. Returns whether Maven came to its end. */
    boolean run(List<TestCase> tests, List<String> agent) {
        TestCase first = tests.get(0);
        return judge(first.step(), tests, () -> surefire(tests, first.timed() ? ALONE : agent));
    }

    /** Runs a task. It may repeat the tests of other steps, with other versions of their libraries. */
    boolean run(Task task) {
        boolean succeeded = shell.succeeds(task.command(), List.of());
        List<ClassResult> results = takeReports(task.name());
        findings.judge(results, failed -> List.of());
        findings.compare(
                known.stream()
                        .filter(test -> test.module().matches(task.modules()))
                        .toList(),
                List.of(),
                results);
        return succeeded;
    }

    /** Runs a command that has to run exactly these tests. */
    boolean judge(String step, List<TestCase> tests, BooleanSupplier command) {
        boolean succeeded = command.getAsBoolean();
        List<ClassResult> results = takeReports(step);
        findings.judge(results, failed -> {
            System.out.println("\n=== once more, alone: " + failed.name());
            List<TestCase> again = tests.stream().filter(failed::accountsFor).toList();
            boolean ended = !again.isEmpty() && surefire(again, ALONE);
            List<ClassResult> repeated = takeReports("repeated");
            return ended ? repeated : List.of();
        });
        findings.compare(
                tests,
                known.stream()
                        .filter(Predicate.not(Set.copyOf(tests)::contains))
                        .toList(),
                results);
        return succeeded;
    }

    private boolean surefire(List<TestCase> tests, List<String> more) {
        TestCase first = tests.get(0);
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(more);
        arguments.add("--projects=" + first.module());
        arguments.add("-Dtest.tags=" + first.level().expression + (first.timed() ? " & timed" : " & !timed"));
        arguments.add(
                "-Dtest=" + tests.stream().map(TestCase::className).distinct().collect(Collectors.joining(",")));
        return shell.succeeds("./mvnw surefire:test " + GO_ON, arguments);
    }

    /** Reads the reports that were written since the last call, and moves them away. */
    private List<ClassResult> takeReports(String step) {
        List<ClassResult> results = new ArrayList<>();
        try {
            for (String module : checkout.modules()) {
                Path written = checkout.root().resolve(module).resolve("target/surefire-reports");
                for (Path report : Checkout.filesBelow(written, "TEST-.*\\.xml")) {
                    results.add(ClassResult.read(module, report));
                    Path kept = Files.createDirectories(
                            reports.resolve(step.replace(' ', '-')).resolve(module));
                    Files.move(report, kept.resolve(report.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return results;
    }
}
