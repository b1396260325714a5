// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/** Formats how many times Muster is better than other systems. Stateless. */
public final class Ratios {
    private static final String LINE = "%-56s %-13s %10s %10s  %-17s %7s  %s%n";

    private Ratios() {}

    /**
     * Formats a line for each comparison whose workload was measured. The ratio is that of the medians. A comparison that lacks one
     * of its systems has none, because that system might be the best.
     */
    public static String table(Report report, List<Comparison> comparisons) {
        StringBuilder text = new StringBuilder(String.format("%nHow many times Muster is better:%n"));
        text.append(String.format(LINE, "work", "figure", "Muster", "other", "system", "ratio", "(rounds)"));
        for (Comparison comparison : comparisons) {
            List<Report.Summary> all = report.summaries(comparison.workload());
            if (!all.isEmpty() && report.isOwn(all.get(0))) {
                text.append(line(comparison, all.get(0), all));
            }
        }
        return text.toString();
    }

    private static String line(Comparison comparison, Report.Summary own, List<Report.Summary> all) {
        Figure figure = comparison.figure();
        String value = Report.number(own.median(figure));
        List<String> missing = new ArrayList<>(comparison.others());
        all.forEach(summary -> missing.remove(summary.system()));
        if (!missing.isEmpty()) {
            return String.format(
                    LINE,
                    comparison.workload(),
                    figure.title(),
                    value,
                    "",
                    String.join(", ", missing),
                    "",
                    "not measured");
        }
        Report.Summary best = all.stream()
                .filter(summary -> comparison.others().contains(summary.system()))
                .min(Comparator.comparingDouble(other -> figure.ratio(own.median(figure), other.median(figure))))
                .orElseThrow();
        return String.format(
                LINE,
                comparison.workload(),
                figure.title(),
                value,
                Report.number(best.median(figure)),
                best.system(),
                Report.number(figure.ratio(own.median(figure), best.median(figure))) + "x",
                range(figure, own, best));
    }

    /** The lowest and the highest ratio within a round. */
    private static String range(Figure figure, Report.Summary own, Report.Summary other) {
        DoubleSummaryStatistics ratios = own.rounds().stream()
                .filter(other.rounds()::contains)
                .mapToDouble(round -> figure.ratio(
                        own.of(round).median(figure), other.of(round).median(figure)))
                .summaryStatistics();
        return ratios.getCount() == 0
                ? ""
                : "(" + Report.number(ratios.getMin()) + "-" + Report.number(ratios.getMax()) + ")";
    }
}
