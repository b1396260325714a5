// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Runs the steps of the gate, and goes on after a failure as far as that makes sense. Used by one thread. */
public final class Gate {
    /** A machine may be slower than the plan assumes. A chosen suite starts only if it should end within this time of the run. */
    private static final Duration LATEST_END = Duration.ofMinutes(45);

    /** A step that still runs at this time of an ordinary run is ended, and has failed. So the gate ends within 50 minutes. */
    private static final Duration LIMIT = Duration.ofMinutes(49);

    private static final Duration LIMIT_OF_NAMED_SUITES = Duration.ofHours(24);
    private static final int USAGE_ERROR = 3;
    private static final List<String> ALONE = List.of("-Dcluster.test.forks=1");

    private final long start = System.nanoTime();
    private final Checkout checkout = new Checkout(Path.of("").toAbsolutePath());
    private final Findings findings = new Findings(checkout.guaranteeTests());
    private final List<TestClass> classes = checkout.testClasses();
    private final List<Suite> suites = checkout.suites();
    private final Path work = Path.of(System.getProperty("gate.work"));
    private final Shell plain = new Shell(checkout.root(), Map.of("JAVA_HOME", System.getProperty("java.home")));
    private final Options options;

    private Gate(Options options) {
        this.options = options;
    }

    /** Takes the options of {@code .ci/run}, which sets the properties {@code gate.*}. */
    public static void main(String[] arguments) {
        if (List.of(arguments).contains("--help")) {
            System.out.println(Options.USAGE);
            return;
        }
        try {
            System.exit(new Gate(Options.parse(List.of(arguments))).run() ? 0 : 1);
        } catch (IllegalArgumentException e) {
            System.err.println("ci: " + e.getMessage());
            System.exit(USAGE_ERROR);
        }
    }

    private boolean run() {
        Plan plan = options.followsChange() ? planOfChange() : Plan.requiring(options.select(suites));
        System.out.println("ci: runs " + names(plan.required()));
        if (options.followsChange()) {
            System.out.println("ci: runs for this change: " + names(plan.chosen()));
        }
        if (options.planOnly()) {
            System.out.print(Findings.describeLeftOut(plan.leftOut()));
            return true;
        }
        runSteps(plan);
        plan.leftOut().forEach(findings::leaveOut);
        System.out.print(findings.summary(elapsed().toSeconds()));
        return findings.passed();
    }

    private Plan planOfChange() {
        Change change = Change.of(checkout, plain, options.since());
        System.out.println("ci: " + change.files().size() + " files differ from " + change.base());
        return Plan.of(suites, change.files(), checkout.files());
    }

    private void runSteps(Plan plan) {
        boolean whole = !options.onlySuites();
        List<String> install = new ArrayList<>(List.of(".ci/install", work.toString()));
        plan.required().forEach(suite -> install.add(suite.name()));
        plan.chosen().forEach(suite -> install.add(suite.name()));
        Process installation = plain.start(install);
        if (whole) {
            step("checks on JDK 25", this::check);
        }
        step("programs for tests", () -> Shell.succeeds(installation, remaining()));
        Shell equipped = plain.with(installedPrograms());
        Maven maven = Maven.in(work, checkout, equipped, Path.of(System.getProperty("gate.tmpdir")));
        if (whole) {
            step("linters", () -> lint(equipped));
            // With nothing that the gate has installed, like a newcomer.
            step("./mvnw verify", () -> plain.with(Maven.GO_ON).succeeds(Words.of("./mvnw verify"), remaining()));
        }
        List<ClassResult> verified = maven.takeReports("verify");
        boolean built = step("build for the suites", () -> maven.install(remaining()));
        if (whole) {
            findings.judge(verified, failed -> built ? repeat(maven, failed, Suite.UNTAGGED, List.of()) : List.of());
            Coverage.ofVerify(suites, classes, reported(verified)).forEach(findings::fail);
        }
        if (!built) {
            plan.required().forEach(findings::leaveOut);
            plan.chosen().forEach(findings::leaveOut);
            return;
        }
        plan.required().forEach(suite -> step(suite.name(), () -> run(suite, maven)));
        Duration timeOfRequired = elapsed();
        for (Suite suite : plan.chosen()) {
            if (elapsed().plus(plan.expectedTime(suite, timeOfRequired)).compareTo(LATEST_END) > 0) {
                findings.leaveOut(suite);
            } else {
                step(suite.name(), () -> run(suite, maven));
            }
        }
    }

    /** The null checks need a newer compiler than that of JDK 17. */
    private boolean check() {
        String profiles = "./mvnw --quiet -Papplications,benchmarks ";
        boolean passed = plain.with(Map.of("JAVA_HOME", System.getProperty("gate.jdk25")))
                .succeeds(
                        Words.of(profiles + "-Pchecks --fail-at-end -DskipTests -Dassembly.skipAssembly"
                                + " -Dcyclonedx.skip clean package"),
                        remaining());
        return plain.succeeds(Words.of(profiles + "clean"), remaining()) && passed;
    }

    private boolean lint(Shell equipped) {
        List<String> complaints = new Linters(checkout, equipped).complaints();
        complaints.forEach(System.out::println);
        return complaints.isEmpty();
    }

    /** Returns false if a command has failed. Failed tests go to the findings. */
    private boolean run(Suite suite, Maven maven) {
        boolean ended = true;
        List<TestClass> members = classes.stream().filter(suite::contains).toList();
        if (suite.command().isEmpty()) {
            Map<String, List<String>> byModule = members.stream()
                    .collect(Collectors.groupingBy(
                            TestClass::module, TreeMap::new, Collectors.mapping(TestClass::name, Collectors.toList())));
            for (Map.Entry<String, List<String>> module : byModule.entrySet()) {
                ended &= maven.test(module.getKey(), module.getValue(), suite.tag(), suite.options(), remaining());
            }
        } else {
            ended = maven.shell().succeeds(suite.command(), remaining());
        }
        List<ClassResult> results = maven.takeReports(suite.name());
        findings.judge(
                results,
                failed -> suite.command().isEmpty() ? repeat(maven, failed, suite.tag(), suite.options()) : List.of());
        Set<String> reported = reported(results);
        members.stream()
                .filter(test -> !reported.contains(test.name()))
                .forEach(test -> findings.fail(test.name() + " of the suite " + suite.name() + " has not run"));
        return ended;
    }

    private List<ClassResult> repeat(Maven maven, ClassResult failed, String tag, List<String> suiteOptions) {
        System.out.println("\n=== once more, alone: " + failed.name());
        List<String> all = new ArrayList<>(suiteOptions);
        all.addAll(ALONE);
        boolean ended = maven.test(failed.module(), List.of(failed.name()), tag, all, remaining());
        List<ClassResult> results = maven.takeReports("repeated");
        return ended ? results : List.of();
    }

    private boolean step(String name, BooleanSupplier action) {
        System.out.println("\n=== " + name);
        Duration before = elapsed();
        long processorBefore = Shell.processorSeconds();
        boolean passed = action.getAsBoolean();
        findings.step(name, elapsed().minus(before).toSeconds(), Shell.processorSeconds() - processorBefore);
        if (!passed) {
            findings.fail("step '" + name + "': see its output above");
        }
        return passed;
    }

    /** Returns the variables that {@code .ci/install} has written, one on each line. */
    private Map<String, String> installedPrograms() {
        Path file = work.resolve("environment");
        return (Files.exists(file) ? checkout.read(file.toString()) : "")
                .lines()
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private Duration remaining() {
        return (options.followsChange() ? LIMIT : LIMIT_OF_NAMED_SUITES).minus(elapsed());
    }

    private static Set<String> reported(List<ClassResult> results) {
        return results.stream()
                .filter(result -> result.tests() > 0)
                .map(ClassResult::name)
                .collect(Collectors.toSet());
    }

    private static String names(List<Suite> suites) {
        return suites.isEmpty() ? "none" : suites.stream().map(Suite::name).collect(Collectors.joining(", "));
    }
}
