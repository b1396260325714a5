// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RatiosTest {
    private static final List<Measurement> MEASURED = List.of(
            measured("Muster", 1, 100, 2),
            measured("Muster", 2, 300, 2),
            measured("Muster", 3, 900, 2),
            measured("etcd", 1, 100, 1),
            measured("etcd", 2, 100, 1),
            measured("etcd", 3, 100, 1),
            measured("ZooKeeper", 1, 200, 8),
            measured("ZooKeeper", 2, 150, 8),
            measured("ZooKeeper", 3, 100, 8));

    @Test
    void comparesTheMedianWithThatOfTheBetterPeerInEachFigure() {
        assertThat(line(Figure.OPERATIONS_PER_SECOND, "etcd", "ZooKeeper"))
                .isEqualToNormalizingWhitespace("work ops/s 300 150 ZooKeeper 2.00x (0.50-9.00)");
        assertThat(line(Figure.P50_MILLIS, "etcd", "ZooKeeper"))
                .isEqualToNormalizingWhitespace("work p50 ms 2.00 1.00 etcd 0.50x (0.50-0.50)");
    }

    @Test
    void hasNoRatioIfAPeerIsMissing() {
        assertThat(line(Figure.OPERATIONS_PER_SECOND, "etcd", "Eureka"))
                .isEqualToNormalizingWhitespace("work ops/s 300 Eureka not measured");
    }

    private static String line(Figure figure, String... others) {
        List<String> lines = Ratios.table(
                        new Report("Muster", MEASURED), List.of(new Comparison("work", figure, List.of(others))))
                .lines()
                .toList();
        return lines.get(lines.size() - 1);
    }

    private static Measurement measured(String system, int round, double perSecond, double millis) {
        return new Measurement(
                system,
                "work",
                round,
                Figures.of(Figure.OPERATIONS_PER_SECOND, perSecond)
                        .and(Figure.P50_MILLIS, millis)
                        .all());
    }
}
