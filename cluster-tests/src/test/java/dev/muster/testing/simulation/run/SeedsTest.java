// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import dev.muster.support.Scale;
import dev.muster.support.SeedRunner;
import dev.muster.support.Seeds;
import dev.muster.testing.simulation.client.Applications;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real clients and services under the faults that seeds choose. */
final class SeedsTest {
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

    private final Multiset<String> reached = ConcurrentHashMultiset.create();

    @Test
    @Tag("integration")
    void seedsPass() {
        run(40);
    }

    @Test
    @Tag("integration")
    @Timeout(value = 12, unit = TimeUnit.HOURS)
    void manySeedsPass() {
        run(Scale.of(80, 500));
    }

    @Test
    @Tag("integration")
    void seedGivesTheSameTraceTwice() {
        long firstSeed = Seeds.of("simulation.seed");
        for (long seed = firstSeed; seed < firstSeed + 2; seed++) {
            Run first = Run.of(seed, true);
            Run second = Run.of(seed, true);

            assertThat(first.virtualTime()).isGreaterThan(Duration.ofSeconds(60));
            assertThat(second.trace().lines())
                    .containsExactlyElementsOf(first.trace().lines());
            assertThat(Run.of(seed, false).trace().fingerprint())
                    .isEqualTo(first.trace().fingerprint());
        }
    }

    private void run(int seeds) {
        List<String> kinds = Stream.of(
                        Stream.of(Fault.values()).map(Fault::title),
                        OF_THE_LOG.stream(),
                        Applications.outcomes().stream())
                .flatMap(each -> each)
                .toList();
        SeedRunner.of("simulation.seed", this::runSeed).parallel().run(seeds, reached, kinds);
    }

    private void runSeed(long seed) throws IOException {
        Run run = Run.of(seed, false);
        if (!run.hasPassed()) {
            throw new AssertionError(report(run), run.crash());
        }
        run.counts().forEach((kind, count) -> reached.add(kind, Math.toIntExact(count)));
    }

    /** One at a time, because a trace with each message is large. */
    private static synchronized String report(Run run) throws IOException {
        return String.join(
                "\n",
                String.join("\n", run.findings()),
                "the whole trace: " + save(run, ".txt"),
                "with each message: " + save(Run.of(run.seed(), true), "-messages.txt"),
                "before the first finding:",
                String.join("\n", run.lastLines()));
    }

    private static Path save(Run run, String suffix) throws IOException {
        Path file = Files.createDirectories(TRACES).resolve(run.seed() + suffix);
        return Files.write(file, run.trace().lines()).toAbsolutePath();
    }
}
