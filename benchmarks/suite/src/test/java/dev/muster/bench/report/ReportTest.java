// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReportTest {
    private static final String OURS = "Muster";

    @Test
    void theTableHasTheMedianOfTheRoundsAndTheirEnds() {
        Report report = report(
                of(OURS, Figure.OPERATIONS_PER_SECOND, 900),
                of(OURS, Figure.OPERATIONS_PER_SECOND, 100),
                of(OURS, Figure.OPERATIONS_PER_SECOND, 200));

        assertThat(report.table()).containsPattern("work +Muster +200 +\\(100-900\\)");
    }

    @Test
    void moreOperationsThanAPeerAreARatioAboveOne() {
        Report report =
                report(of(OURS, Figure.OPERATIONS_PER_SECOND, 300), of("peer", Figure.OPERATIONS_PER_SECOND, 100));

        assertThat(report.table()).contains("3.00x");
    }

    @Test
    void aShorterGapThanAPeersIsARatioAboveOne() {
        Report report = report(of(OURS, Figure.GAP_MILLIS, 100), of("peer", Figure.GAP_MILLIS, 400));

        assertThat(report.table()).contains("4.00x");
    }

    @Test
    void whatCostLessThanCanBeMeasuredHasNoRatio(@TempDir Path folder) throws IOException {
        Report report =
                report(of(OURS, Figure.SERVER_CPU_PER_MINUTE, -0.1), of("peer", Figure.SERVER_CPU_PER_MINUTE, 16));

        Charts.write(report, folder);

        assertThat(report.table()).contains("-0.10").doesNotContainPattern("\\dx");
        assertThat(Files.readString(folder.resolve("ratios.svg"))).doesNotContain("work, peer");
    }

    @Test
    void whatWasWrittenReadsTheSame(@TempDir Path folder) throws IOException {
        Report report = report(of(OURS, Figure.SECONDS, 1.5), of("peer", Figure.SECONDS, 3));
        Path file = folder.resolve("results.json");

        report.write(file);

        assertThat(Report.read(OURS, file).table()).isEqualTo(report.table());
    }

    @Test
    void theChartHasABarForEachPeer(@TempDir Path folder) throws IOException {
        Charts.write(
                report(of(OURS, Figure.SECONDS, 1), of("a < b", Figure.SECONDS, 2), of("c", Figure.SECONDS, 4)),
                folder);

        assertThat(Files.readString(folder.resolve("ratios.svg")))
                .contains(">work, a &lt; b<", ">2.00x<", ">work, c<", ">4.00x<")
                .doesNotContain(">work, " + OURS);
    }

    @Test
    void worksThatDifferInOneNumberMakeACurve(@TempDir Path folder) throws IOException {
        Charts.write(
                report(
                        of("gap at kill -9 of 1 instance", OURS, Figure.SECONDS, 1),
                        of("gap at kill -9 of 10 instances", OURS, Figure.SECONDS, 2),
                        of("gap at kill -9 of 100 instances", OURS, Figure.SECONDS, 3),
                        of("load, 1 in flight", OURS, Figure.SECONDS, 6),
                        of("load, 2 in flight", OURS, Figure.SECONDS, 7),
                        of("load, 3 in flight", OURS, Figure.SECONDS, 8),
                        of("load of 1", OURS, Figure.SECONDS, 4),
                        of("load of 2", OURS, Figure.SECONDS, 5)),
                folder);

        assertThat(Files.readString(folder.resolve("growth.svg")))
                .contains(">gap at kill -9 of N instances: seconds<", ">1.00<", ">2.00<", ">3.00<")
                .contains(">load, N in flight: seconds<")
                .doesNotContain("load of", ">4.00<");
    }

    private static Report report(Measurement... all) {
        return new Report(OURS, List.of(all));
    }

    private static Measurement of(String system, Figure figure, double value) {
        return of("work", system, figure, value);
    }

    private static Measurement of(String workload, String system, Figure figure, double value) {
        return new Measurement(system, workload, 1, Figures.of(figure, value).all());
    }
}
