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
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs all clients while faults are injected, checks the history, and writes a report. Stateless. */
final class Chaos {
    private static final Path REPORTS = Path.of("target", "chaos");
    private static final long NORMAL_SECONDS = 75;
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
        return Arrays.stream(titles.split(",", -1)).map(Nemesis::fromTitle).toList();
    }

    /** Returns the seed in {@code -Dchaos.seed}, or that of the commit. */
    static long seed() {
        return Seeds.of(ClusterTest.SEED_PROPERTY);
    }

    /**
     * Injects the types of faults that the host supports: as many as fit into 75 s, or into {@code -Dchaos.seconds}. At
     * full scale and without that property, injects all of them, for at least this time. {@code -Dchaos.faults} selects
     * types, each of which is injected once, or for the seconds of that property. Fails if a guarantee is violated.
     */
    static void runAll(TestCluster cluster, Duration fullTime) throws IOException {
        Long seconds = Long.getLong("chaos.seconds");
        String chosen = System.getProperty("chaos.faults");
        if (chosen != null) {
            run(cluster, parseFaults(chosen), Duration.ofSeconds(seconds == null ? 0 : seconds), seed());
        } else if (seconds == null && Scale.isFull()) {
            run(cluster, Nemesis.of(cluster), fullTime, seed());
        } else {
            run(
                    cluster,
                    Nemesis.of(cluster),
                    1,
                    Duration.ofSeconds(seconds == null ? NORMAL_SECONDS : seconds),
                    seed());
        }
    }

    /** Injects faults for this time, each type at least once. Fails if a guarantee is violated. */
    static void run(TestCluster cluster, List<Nemesis> nemeses, Duration time, long seed) throws IOException {
        run(cluster, nemeses, nemeses.size(), time, seed);
    }

    private static void run(TestCluster cluster, List<Nemesis> nemeses, int minFaults, Duration time, long seed)
            throws IOException {
        Path folder = REPORTS.resolve(seed + "-" + cluster.folder().getFileName());
        ChaosRun run = new ChaosRun(cluster, seed);
        run.start();
        List<RawNode> nodes = Arrays.stream(cluster.network().endpoints())
                .map(endpoint -> cluster.closedWithCluster(RawNode.at(cluster, endpoint)))
                .toList();
        startLeaseHolders(run, nodes, seed);
        startListers(run, nodes);
        List<Violation> violations = new ArrayList<>();
        try {
            run.injectFaults(nemeses, minFaults, time);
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
        Files.writeString(folder.resolve("summary.txt"), summary + "\n");
    }
}
