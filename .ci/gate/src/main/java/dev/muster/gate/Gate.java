// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Runs the steps of a command of {@code .ci/run} in their order, and goes on after a failed test. Used by one thread. */
public final class Gate {
    private static final Duration GATE_LIMIT = Duration.ofMinutes(49);
    private static final Duration LIMIT = Duration.ofHours(24);
    private static final int USAGE_ERROR = 3;
    private static final Path WORK = Path.of(System.getProperty("gate.work"));
    private static final Path TMPDIR = Path.of(System.getProperty("gate.tmpdir"));
    private static final Checkout CHECKOUT = new Checkout(Path.of("").toAbsolutePath());
    private static final Path TARGET = CHECKOUT.root().resolve(".ci/target");

    private final List<TestCase> tests = CHECKOUT.tests();
    private final Selection selection;
    private final Shell plain;
    private final Path results;
    private final Progress progress;
    private final Coverage coverage;
    private boolean built;

    private Gate(Selection selection) throws IOException {
        this.selection = selection;
        long deadline = System.nanoTime() + (selection.isGate() ? GATE_LIMIT : LIMIT).toNanos();
        plain = new Shell(CHECKOUT.root(), Map.of("JAVA_HOME", System.getProperty("java.home")), deadline);
        if (selection.isRelease() && commit().isEmpty()) {
            throw new IllegalArgumentException(
                    "a release run tests one commit; commit or remove what 'git status' shows");
        }
        // A trial with uncommitted changes must not delete the progress of an interrupted run.
        String suffix = selection.isNightly() && commit().isEmpty() ? "-uncommitted" : "";
        results = TARGET.resolve(selection.name().replace(' ', '-') + suffix);
        boolean continues = selection.isRelease() || selection.isNightly();
        progress = new Progress(results, continues ? this::commit : Optional::empty, CHECKOUT.guarantees());
        coverage = new Coverage(CHECKOUT, results.resolve("coverage"));
    }

    /** Takes the arguments of {@code .ci/run}, which sets the properties {@code gate.*}. */
    public static void main(String[] arguments) throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            Shell.stopAll();
            List.of(TMPDIR, WORK).forEach(Shell::delete);
        }));
        try {
            switch (String.join(" ", arguments)) {
                case "--help", "-h" -> System.out.println(Selection.USAGE);
                case "list" ->
                    CHECKOUT.tests()
                            .forEach(test -> System.out.println(test.level() + "\t" + test.area() + "\t" + test.id()));
                default -> System.exit(runAlone(Selection.parse(List.of(arguments))) ? 0 : 1);
            }
        } catch (IllegalArgumentException e) {
            System.err.println("ci: " + e.getMessage());
            System.exit(USAGE_ERROR);
        }
    }

    /** Two runs in one checkout would share their builds and reports. */
    private static boolean runAlone(Selection selection) throws IOException {
        Path lock = Files.createDirectories(TARGET).resolve("lock");
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (channel.tryLock() == null) {
                throw new IllegalArgumentException(
                        "another .ci/run uses this checkout; wait for it, or use another clone");
            }
            return new Gate(selection).run();
        }
    }

    private boolean run() throws IOException {
        Findings findings = progress.findings;
        try {
            runSteps();
            if (selection.isRelease()) {
                findings.requireGuarantees();
                reportCoverage(findings);
            }
            progress.finish();
        } catch (CancellationException e) {
            findings.add(Findings.Kind.FAILED, e.getMessage() + "; the remaining steps have not run");
            System.out.print(findings.summary());
        }
        return findings.passed();
    }

    private void reportCoverage(Findings findings) {
        try {
            coverage.report().forEach(line -> findings.add(Findings.Kind.COVERAGE, line));
        } catch (IOException e) {
            findings.add(Findings.Kind.FAILED, "no coverage report: " + e);
        }
    }

    private void runSteps() throws IOException {
        boolean whole = selection.isGate() || selection.isRelease();
        List<Path> reports = CHECKOUT.modules().stream()
                .map(module -> Path.of(module, "target", "surefire-reports"))
                .toList();
        progress.recall(reports);
        reports.forEach(Shell::delete);
        Process installation = plain.start(
                ".ci/install", List.of(WORK.toString(), selection.levels().contains(Level.SYSTEM) ? "all" : ""));
        if (whole) {
            progress.once("checks", this::check);
        }
        prepare("programs for tests", () -> plain.succeeds(installation));
        Shell equipped = plain.with(environment());
        String profiles = "-Papplications" + (selection.has(Level.SYSTEM, Area.INSTALLATION) ? ",packages" : "");
        List<String> options = List.of(
                profiles, "-Dtest.tmpdir=" + TMPDIR, "-Dtest.scale=" + (selection.isNightly() ? "full" : "normal"));
        TestRunner runner = new TestRunner(CHECKOUT, tests, equipped, options, results, progress.findings);
        if (whole) {
            progress.once("linters", new Linters(CHECKOUT, equipped)::pass);
            // Without the installed programs, like a newcomer. The repetition of a failed class needs the build.
            progress.once(
                    "./mvnw verify, and build",
                    () -> runner.judge(
                            "verify",
                            testsOf(Level.UNIT),
                            () -> plain.succeeds("./mvnw verify " + TestRunner.GO_ON, agent("verify"))
                                    && build(equipped, profiles)));
        }
        if (!built) {
            prepare("build", () -> build(equipped, profiles));
        }
        for (Level level : selection.levels()) {
            if (level != Level.UNIT || !whole) {
                runLevel(level, runner);
            }
        }
        if (selection.isRelease()) {
            progress.once(
                    "README with JDK 25",
                    () -> followReadme("readme-25", System.getProperty("java.home"), equipped, options));
            progress.once("README, TLS and crash detection with the newest JDK", () -> tryNewestJdk(equipped, options));
        }
        for (Map.Entry<Area, List<String>> area : CHECKOUT.mutants(tests).entrySet()) {
            if (selection.has(Level.NIGHTLY, area.getKey())) {
                progress.once(
                        "mutants " + area.getKey(),
                        () -> equipped.succeeds("cluster-tests/mutants.sh", area.getValue()));
            }
        }
    }

    private boolean tryNewestJdk(Shell equipped, List<String> options) {
        String jdk = WORK + "/newest-jdk/jdk";
        if (!plain.succeeds(".ci/newest-jdk", List.of(WORK + "/newest-jdk"))
                || !followReadme("readme-newest", jdk, equipped, options)) {
            return false;
        }
        boolean failsOverWithTls = new Newcomer(plain, WORK.resolve("readme-newest"), jdk)
                .succeeds("./deploy/quickstart.sh --secure --stop --dir deploy/target/secure");
        List<TestCase> crashes = tests.stream()
                .filter(test -> test.className().endsWith(".CrashDetectionTest"))
                .toList();
        TestRunner runner = new TestRunner(CHECKOUT, tests, equipped.withJdk(jdk), options, results, progress.findings);
        return addsNoFailure(() -> runner.run(crashes, List.of())) && failsOverWithTls;
    }

    /**
     * Runs the two commands of the README as a {@link Newcomer}, and returns whether both have passed. The tests run while the cluster of
     * the quick start is still up.
     */
    private boolean followReadme(String step, String jdk, Shell equipped, List<String> options) {
        Newcomer user = new Newcomer(plain, WORK.resolve(step), jdk);
        if (!user.prepare()) {
            return false;
        }
        Path clone = user.sources();
        TestRunner runner = new TestRunner(
                new Checkout(clone), tests, equipped.in(clone).withJdk(jdk), options, results, progress.findings);
        try {
            return user.succeeds("./deploy/quickstart.sh")
                    && addsNoFailure(() -> runner.judge(
                            step, testsOf(Level.UNIT), () -> user.succeeds("./mvnw verify " + TestRunner.GO_ON)));
        } finally {
            user.succeeds("./deploy/cluster.sh down");
        }
    }

    /** Runs tests, and returns whether all have passed. A step that fails for that reason tells with which JDK a test has failed. */
    private boolean addsNoFailure(BooleanSupplier run) {
        int failures = progress.findings.all(Findings.Kind.FAILED).size();
        return run.getAsBoolean() && progress.findings.all(Findings.Kind.FAILED).size() == failures;
    }

    /** Tasks come first, because the quick start leaves class archives that make the tests of the distribution faster. */
    private void runLevel(Level level, TestRunner runner) throws IOException {
        for (Task task : Task.ALL) {
            if (task.level() == level && selection.has(level, task.area())) {
                progress.once(level + " " + task.area() + " " + task.name(), () -> runner.run(task));
            }
        }
        Map<String, List<TestCase>> steps = testsOf(level).stream().collect(Collectors.groupingBy(TestCase::step));
        for (Map.Entry<String, List<TestCase>> step : new TreeMap<>(steps).entrySet()) {
            progress.once(step.getKey(), () -> runner.run(step.getValue(), agent(step.getKey())));
        }
    }

    private List<TestCase> testsOf(Level level) {
        return tests.stream()
                .filter(test -> test.level() == level && selection.has(level, test.area()))
                .filter(test -> Task.owning(test.module()).isEmpty())
                .toList();
    }

    private List<String> agent(String step) {
        Path jar = WORK.resolve("gate/org.jacoco.agent-runtime.jar");
        return selection.isRelease() ? List.of(coverage.option(jar, step)) : List.of();
    }

    private boolean build(Shell shell, String profiles) {
        built = shell.succeeds("./mvnw --quiet -DskipTests install", List.of(profiles));
        return built;
    }

    private void prepare(String name, BooleanSupplier action) {
        if (!progress.always(name, action)) {
            throw new CancellationException("step '" + name + "': see its output");
        }
    }

    /** Builds all modules from clean sources, with the checks. The later steps reuse the classes. */
    private boolean check() {
        String maven = "./mvnw -Papplications,benchmarks,checks --fail-at-end -DskipTests -Dassembly.skipAssembly"
                + " -Dcyclonedx.skip clean package";
        // --quiet would hide the warnings that fail the build.
        return plain.succeeds(maven, List.of("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"));
    }

    /** Returns the variables of {@code .ci/install}. The modules get a Maven repository in front of that of the user. */
    private static Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>();
        CHECKOUT.read(WORK + "/environment")
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> variables.put(pair[0], pair[1]));
        variables.put(
                "MAVEN_ARGS",
                "-Dmaven.repo.local=" + WORK + "/repository -Dmaven.repo.local.tail=" + System.getProperty("user.home")
                        + "/.m2/repository");
        return variables;
    }

    /** Returns the commit, unless the checkout differs from it. */
    private Optional<String> commit() {
        boolean clean = plain.output("git status --porcelain", List.of()).text().isEmpty();
        return clean ? Optional.of(plain.output("git rev-parse HEAD", List.of()).text()) : Optional.empty();
    }
}
