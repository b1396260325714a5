// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.support.Verdict;
import dev.muster.testing.simulation.client.Applications;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs consecutive seeds until one fails, and counts what has occurred in them. Not thread-safe. */
public final class Series {
    /** What the log does because of the faults. */
    private static final List<String> OF_THE_LOG = List.of(
            "deposed leader",
            "election",
            "lagging replica",
            "leader steps down",
            "leadership transfer",
            "snapshot installed",
            "start from a snapshot",
            "unknown outcome, committed",
            "unknown outcome, lost");

    private static final Path TRACES = Path.of("target", "simulation");

    /** So many seeds share the processors. */
    private static final int BATCH = 20;

    /** A kind that has not occurred in so many seeds is out of their reach. */
    private static final int SEEDS_FOR_ALL_KINDS = 1_000;

    private final long firstSeed;
    private final long started = System.nanoTime();
    private final Map<String, Long> counts = new TreeMap<>();
    private Duration virtualTime = Duration.ZERO;
    private int seeds;

    public Series(long firstSeed) {
        this.firstSeed = firstSeed;
    }

    /**
     * Runs this many further seeds.
     *
     * @throws Verdict for the first one that fails
     */
    public void run(int count) {
        for (int left = count; left > 0; left -= BATCH) {
            long first = firstSeed + seeds;
            LongStream.range(first, first + Math.min(left, BATCH))
                    .parallel()
                    .mapToObj(seed -> Run.of(seed, false))
                    .toList()
                    .forEach(this::add);
        }
    }

    /**
     * Runs further seeds until each kind of fault and outcome has occurred.
     *
     * @throws AssertionError if one does not
     */
    public void requireAllKinds() {
        while (!missingKinds().isEmpty() && seeds < SEEDS_FOR_ALL_KINDS) {
            run(2);
        }
        if (!missingKinds().isEmpty()) {
            throw new Verdict("in " + seeds + " seeds never occurred: " + missingKinds());
        }
    }

    private List<String> missingKinds() {
        return Stream.of(
                        Stream.of(Fault.values()).map(Fault::title),
                        OF_THE_LOG.stream(),
                        Applications.outcomes().stream())
                .flatMap(kinds -> kinds)
                .filter(kind -> !counts.containsKey(kind))
                .toList();
    }

    private void add(Run run) {
        seeds++;
        if (!run.hasPassed()) {
            Verdict verdict = new Verdict(report(run));
            if (run.crash() != null) {
                verdict.addSuppressed(run.crash());
            }
            throw verdict;
        }
        virtualTime = virtualTime.plus(run.virtualTime());
        run.counts().forEach((kind, count) -> counts.merge(kind, count, Long::sum));
    }

    private String report(Run run) {
        return """
                seed %d fails, number %d of this series:
                  %s
                to repeat it: ./mvnw -pl cluster-tests -am verify -Dtest='SeedsTest#seedsPass' \
                -Dsurefire.failIfNoSpecifiedTests=false -Dsimulation.seed=%d
                the whole trace: %s
                with each message: %s
                before the first finding:
                %s""".formatted(
                        run.seed(),
                        seeds,
                        String.join("\n  ", run.findings()),
                        run.seed(),
                        save(run, ".txt"),
                        save(Run.of(run.seed(), true), "-messages.txt"),
                        String.join("\n", run.lastLines()));
    }

    private static Path save(Run run, String suffix) {
        try {
            Files.createDirectories(TRACES);
            return Files.write(TRACES.resolve(run.seed() + suffix), run.trace().lines())
                    .toAbsolutePath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The number of seeds, their speed, and the counts. */
    public String summary() {
        double seconds = (System.nanoTime() - started) / 1e9;
        return String.format(
                Locale.ROOT,
                "simulation: %d seeds from %d, %d virtual seconds in %.1f s, %.0f times real time; %s",
                seeds,
                firstSeed,
                virtualTime.toSeconds(),
                seconds,
                virtualTime.toSeconds() / seconds,
                counts);
    }
}
