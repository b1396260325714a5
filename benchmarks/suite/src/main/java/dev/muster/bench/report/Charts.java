// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

import dev.muster.bench.report.Report.Summary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;

/** Draws a report as charts with logarithmic scales. Stateless. */
public final class Charts {
    private static final int WIDTH = 860;
    private static final int LABELS = 400;
    private static final int NUMBERS = 70;
    private static final int BAR = 14;
    private static final int GAP = 10;
    private static final int TOP = 40;

    private static final Map<String, String> COLOURS = Map.of(
            "Muster",
            "#2b6cb0",
            "Muster, 5 nodes",
            "#63b3ed",
            "previous release",
            "#90cdf4",
            "etcd",
            "#dd6b20",
            "etcd 30/300",
            "#f6ad55",
            "ZooKeeper",
            "#718096",
            "Eureka",
            "#38a169");
    private static final String OTHER_COLOUR = "#4a5568";

    private static final List<Figure> PERCENTILES = List.of(Figure.P50_MILLIS, Figure.P99_MILLIS, Figure.P999_MILLIS);

    private Charts() {}

    /** One bar of a chart. */
    private record Bar(String label, double value, String text, String colour) {}

    /** Writes {@code ratios.svg}, {@code percentiles.svg} and {@code growth.svg} into the folder. */
    public static void write(Report report, Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(
                folder.resolve("ratios.svg"),
                draw("How many times Muster is better than each peer (the line: as good as it)", ratios(report)));
        Files.writeString(
                folder.resolve("percentiles.svg"),
                draw("Latencies in milliseconds (the line: 1 ms)", percentiles(report)));
        Files.writeString(folder.resolve("growth.svg"), Curves.draw(report));
    }

    private static List<Bar> ratios(Report report) {
        List<Bar> bars = new ArrayList<>();
        for (String workload : report.workloads()) {
            List<Summary> all = report.summaries(workload);
            for (Summary peer : all.subList(1, all.size())) {
                double ratio = report.isOwn(all.get(0)) ? report.ratio(all.get(0), peer) : 0;
                if (ratio > 0) {
                    bars.add(new Bar(
                            workload + ", " + peer.system(), ratio, Report.number(ratio) + "x", colour(peer.system())));
                }
            }
        }
        return bars;
    }

    private static List<Bar> percentiles(Report report) {
        List<Bar> bars = new ArrayList<>();
        for (String workload : report.workloads()) {
            for (Summary summary : report.summaries(workload)) {
                for (Figure figure : PERCENTILES) {
                    if (summary.figures().contains(figure)) {
                        double millis = summary.median(figure);
                        bars.add(new Bar(
                                workload + ", " + summary.system() + " "
                                        + figure.title().replace(" ms", ""),
                                millis,
                                Report.number(millis),
                                colour(summary.system())));
                    }
                }
            }
        }
        return bars;
    }

    /** The colour of a system in all charts. */
    static String colour(String system) {
        return COLOURS.getOrDefault(system, OTHER_COLOUR);
    }

    private static String draw(String title, List<Bar> all) {
        // A logarithmic scale has no place for 0.
        List<Bar> bars = all.stream()
                .filter(bar -> Double.isFinite(Math.log10(bar.value())))
                .toList();
        double lowest = Math.min(0, decades(bars, Math::min));
        double highest = Math.max(lowest + 1, decades(bars, Math::max));
        double decade = (WIDTH - LABELS - NUMBERS) / (highest - lowest);
        double lineX = LABELS - lowest * decade;
        int height = TOP + bars.size() * (BAR + GAP) + GAP;
        Svg svg = new Svg(WIDTH, height);
        svg.text(GAP, TOP / 2.0, Svg.Anchor.START, title);
        svg.line(lineX, TOP - GAP, height - GAP);
        double y = TOP;
        for (Bar bar : bars) {
            double end = LABELS + (Math.log10(bar.value()) - lowest) * decade;
            svg.text(LABELS - NUMBERS, y + BAR - 3, Svg.Anchor.END, bar.label());
            svg.rectangle(Math.min(lineX, end), y, Math.abs(end - lineX), BAR, bar.colour());
            svg.text(Math.max(lineX, end) + 4, y + BAR - 3, Svg.Anchor.START, bar.text());
            y += BAR + GAP;
        }
        return svg.toString();
    }

    /** The logarithm of the lowest or highest value. */
    private static double decades(List<Bar> bars, DoubleBinaryOperator selector) {
        return bars.stream()
                .mapToDouble(Bar::value)
                .map(Math::log10)
                .reduce(selector)
                .orElse(0);
    }
}
