// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Scale;
import dev.muster.support.Seeds;
import dev.muster.support.Verdict;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.chaos.ChaosRun;
import dev.muster.testing.chaos.Nemesis;
import dev.muster.testing.chaos.OperatorAction;
import dev.muster.testing.chaos.Schedule;
import dev.muster.testing.check.Violation;
import dev.muster.testing.history.Timeline;
import dev.muster.tests.RawNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs all clients while faults are injected, checks the history, and writes a report. Stateless. */
final class Chaos {
    private static final Path REPORTS = Path.of("target", "chaos");
    private static final Duration NORMAL_TIME = Duration.ofSeconds(75);
    private static final int LEASE_HOLDERS = 2;
    private static final int LISTERS_PER_NODE = 3;
    private static final Duration LEASE_GRACE = Duration.ofSeconds(4);
    private static final int MAX_SHOWN_VIOLATIONS = 10;

    private Chaos() {}

    /** An earlier run that failed: its seed and the faults that it needed. */
    record FailedRun(long seed, List<Nemesis> nemeses) {
        private static FailedRun of(String line) {
            String[] parts = line.split(" ", 3);
            return new FailedRun(Long.parseLong(parts[0]), parseFaults(parts[1]));
        }
    }

    /**
     * Returns a random earlier run that failed, or all of them at full scale. Each defect that such a
     * run revealed also has its own test.
     */
    static Stream<FailedRun> failedRuns() {
        List<FailedRun> all = readFailedRuns();
        return Scale.isFull() ? all.stream() : Stream.of(all.get(new Random(seed()).nextInt(all.size())));
    }

    private static List<FailedRun> readFailedRuns() {
        try (InputStream file = Objects.requireNonNull(Chaos.class.getResourceAsStream("/chaos-seeds.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#") && !line.isBlank())
                    .map(FailedRun::of)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Nemesis> parseFaults(String titles) {
        return parse(titles, Nemesis::fromTitle);
    }

    private static <T> List<T> parse(String titles, Function<String, T> fromTitle) {
        return Arrays.stream(titles.split(",", -1)).map(fromTitle).toList();
    }

    /** Returns the seed in {@code -Dchaos.seed}, or that of the commit. */
    static long seed() {
        return Seeds.of(ClusterTest.SEED_PROPERTY);
    }

    /**
     * Injects the types of faults that the host supports, while an operator acts: as many as fit into 75 s, or into
     * {@code -Dchaos.seconds}. At full scale, some faults are held for 45 s; without that property, the run then has all of them, and lasts
     * at least this time. {@code -Dchaos.faults} and {@code -Dchaos.actions} select types, each of which occurs at least once. Fails if a
     * guarantee is violated.
     */
    static void runAll(TestCluster cluster, Duration fullTime) throws IOException {
        Optional<Duration> time =
                Optional.ofNullable(Long.getLong("chaos.seconds")).map(Duration::ofSeconds);
        Optional<List<Nemesis>> faults =
                Optional.ofNullable(System.getProperty("chaos.faults")).map(Chaos::parseFaults);
        Optional<List<OperatorAction>> actions = Optional.ofNullable(System.getProperty("chaos.actions"))
                .map(titles -> parse(titles, OperatorAction::fromTitle));
        if (faults.isPresent() || actions.isPresent()) {
            Schedule chosen =
                    new Schedule(faults.orElse(Nemesis.of(cluster)), actions.orElse(List.of()), Scale.isFull());
            run(cluster, chosen, true, time.orElse(Duration.ZERO), seed());
            return;
        }
        Schedule all = new Schedule(Nemesis.of(cluster), List.of(OperatorAction.values()), Scale.isFull());
        run(cluster, all, time.isEmpty() && Scale.isFull(), time.orElse(Scale.of(NORMAL_TIME, fullTime)), seed());
    }

    /** Injects faults for this time, each type at least once. Fails if a guarantee is violated. */
    static void run(TestCluster cluster, List<Nemesis> nemeses, Duration time, long seed) throws IOException {
        run(cluster, Schedule.of(nemeses), true, time, seed);
    }

    /** Executes one round of the schedule. Fails if a guarantee is violated. */
    static void run(TestCluster cluster, Schedule schedule) throws IOException {
        run(cluster, schedule, true, Duration.ZERO, seed());
    }

    private static void run(TestCluster cluster, Schedule schedule, boolean completesRound, Duration time, long seed)
            throws IOException {
        Path folder = REPORTS.resolve(seed + "-" + cluster.folder().getFileName());
        ChaosRun run = new ChaosRun(cluster, seed);
        StatusReader status = new StatusReader(cluster, run.history());
        run.start();
        List<RawNode> nodes = Arrays.stream(cluster.network().endpoints())
                .map(endpoint -> cluster.closedWithCluster(RawNode.at(cluster, endpoint)))
                .toList();
        startLeaseHolders(run, nodes, seed);
        startListers(run, nodes);
        run.clients().add("status", Duration.ofSeconds(1), status::read);
        List<Violation> violations = new ArrayList<>();
        try {
            run.injectFaults(schedule, completesRound, time);
            violations.addAll(run.check(LEASE_GRACE));
        } finally {
            report(run, folder, violations);
        }
        Verdict.require(() -> assertThat(violations.stream().limit(MAX_SHOWN_VIOLATIONS))
                .as("%s, see %s", run.summary(violations), folder.toAbsolutePath())
                .isEmpty());
    }

    /**
     * Starts clients that send reads directly to each node. After a pause, a deposed leader thus finds reads that
     * arrived during the pause.
     */
    private static void startListers(ChaosRun run, List<RawNode> nodes) {
        for (int i = 0; i < nodes.size() * LISTERS_PER_NODE; i++) {
            Lister lister =
                    new Lister("lister-" + i, run.services().get(0), nodes.get(i % nodes.size()), run.history());
            run.clients().add("lister-" + i, Duration.ofMillis(20), lister::list);
        }
    }

    private static void startLeaseHolders(ChaosRun run, List<RawNode> nodes, long seed) {
        for (int i = 0; i < LEASE_HOLDERS; i++) {
            LeaseHolder holder = new LeaseHolder(
                    run.uniqueName("lease-" + i), nodes, run.history(), run.clients(), new Random(seed + i));
            run.clients().add("lease-" + i, Duration.ofMillis(20), holder::observeLease);
        }
    }

    private static void report(ChaosRun run, Path folder, List<Violation> violations) throws IOException {
        String summary = run.summary(violations);
        System.out.println(summary);
        Files.createDirectories(folder);
        List<Timeline.Mark> marks = violations.stream()
                .map(violation -> new Timeline.Mark(
                        violation.where(), violation.at(), violation.guarantee().title() + ": " + violation.text()))
                .toList();
        Files.writeString(folder.resolve("timeline.html"), Timeline.html(summary, run.history(), marks));
        Files.writeString(
                folder.resolve("history.txt"),
                run.history().operations().stream()
                        .map(operation -> operation.invoked() + " " + operation.returned() + " " + operation + "\n")
                        .collect(Collectors.joining()));
        Files.writeString(
                folder.resolve("status.txt"),
                run.history().statuses().stream()
                        .map(status -> status.span() + ": exit code " + status.exitCode() + "\n" + status.output())
                        .collect(Collectors.joining("\n")));
        Files.writeString(folder.resolve("summary.txt"), summary + "\n");
    }
}
