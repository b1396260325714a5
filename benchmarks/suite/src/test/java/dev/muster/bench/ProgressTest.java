// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.report.Measurement;
import dev.muster.bench.workload.Scale;
import dev.muster.bench.workload.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProgressTest {
    private static final Suite SUITE = Suite.all(Scale.SMOKE).get(0);
    private static final Plan.Step FIRST = new Plan.Step(SUITE, MusterCluster.KIND, 1);
    private static final Plan.Step SECOND = new Plan.Step(SUITE, MusterCluster.KIND, 2);
    private static final Plan PLAN = new Plan(List.of(FIRST, SECOND));
    private static final List<Measurement> RESULTS = List.of(new Measurement(
            "Muster",
            SUITE.workloads().get(0),
            1,
            Figures.of(Figure.OPERATIONS_PER_SECOND, 100)
                    .and(Figure.P50_MILLIS, 1.5)
                    .all()));

    @TempDir
    private Path folder;

    @Test
    void interruptedRunGoesOnWithTheResultsOfItsFinishedSteps() throws IOException {
        Progress.of(folder, "run").done(FIRST, RESULTS);

        Progress again = Progress.of(folder, "run");

        assertThat(again.isDone(FIRST)).isTrue();
        assertThat(again.isDone(SECOND)).isFalse();
        assertThat(again.results(PLAN)).isEqualTo(RESULTS);
    }

    @Test
    void otherRunHasResultsOfItsOwn() throws IOException {
        Progress.of(folder, "run").done(FIRST, RESULTS);
        Progress other = Progress.of(folder, "other run");
        assertThat(other.isDone(FIRST)).isFalse();

        other.clear();

        assertThat(Progress.of(folder, "run").isDone(FIRST)).isTrue();
    }

    @Test
    void finishedRunBeginsAnew() throws IOException {
        Progress progress = Progress.of(folder, "run");
        progress.done(FIRST, RESULTS);

        progress.clear();

        assertThat(Progress.of(folder, "run").isDone(FIRST)).isFalse();
        assertThat(folder).isEmptyDirectory();
    }
}
