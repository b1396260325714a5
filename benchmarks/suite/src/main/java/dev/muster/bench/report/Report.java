// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All measurements of a run, and the machine. Formats them as a table of medians, and stores them in a file. Immutable.
 */
public final class Report {
    private static final Gson GSON = new GsonBuilder().setPrettyPrinting().create();
    private static final int WORK_WIDTH = 56;
    private static final int SYSTEM_WIDTH = 16;

    private final String ownTitle;
    private final Content content;

    /** The content of the file. Files of earlier releases have no versions. */
    private record Content(
            String java,
            int processors,
            String kernel,
            @Nullable Map<String, String> versions,
            List<Measurement> measured) {}

    /** Creates a report of measurements on this machine. Other systems are compared with the one of this title. */
    public Report(String ownTitle, List<Measurement> measured) {
        this(ownTitle, Map.of(), measured);
    }

    /** Like {@link #Report(String, List)}, with the version of each system by its title. */
    public Report(String ownTitle, Map<String, String> versions, List<Measurement> measured) {
        this(
                ownTitle,
                new Content(
                        Runtime.version().toString(),
                        Runtime.getRuntime().availableProcessors(),
                        System.getProperty("os.version"),
                        new TreeMap<>(versions),
                        List.copyOf(measured)));
    }

    private Report(String ownTitle, Content content) {
        this.ownTitle = ownTitle;
        this.content = content;
    }

    /** Reads a file that {@link #write} has written. */
    public static Report read(String ownTitle, Path file) throws IOException {
        return new Report(ownTitle, GSON.fromJson(Files.readString(file), Content.class));
    }

    /** Writes all measurements and the machine to a file. */
    public void write(Path file) throws IOException {
        Files.writeString(file, GSON.toJson(content));
    }

    /** The workloads in the order of their measurement. */
    List<String> workloads() {
        return content.measured().stream().map(Measurement::workload).distinct().toList();
    }

    /** The summaries of a workload, one for each system, Muster first. */
    List<Summary> summaries(String workload) {
        List<Measurement> all = content.measured().stream()
                .filter(measured -> measured.workload().equals(workload))
                .toList();
        Set<String> systems = new LinkedHashSet<>();
        all.stream().map(Measurement::system).filter(ownTitle::equals).forEach(systems::add);
        all.stream().map(Measurement::system).sorted().forEach(systems::add);
        return systems.stream()
                .map(system -> new Summary(
                        system,
                        all.stream()
                                .filter(measured -> measured.system().equals(system))
                                .toList()))
                .toList();
    }

    /** Whether the summary is that of Muster. */
    boolean isOwn(Summary summary) {
        return summary.system().equals(ownTitle);
    }

    /** How many times one system is better than another. Not positive if a value was too low to be measured. */
    double ratio(Summary system, Summary other) {
        Figure headline = other.headline();
        return headline.ratio(system.median(headline), other.median(headline));
    }

    /**
     * Formats all workloads as a table: the medians over the rounds, the lowest and highest value of the compared
     * figure, and the ratio to Muster.
     */
    public String table() {
        Map<List<Figure>, List<String>> byColumns = workloads().stream()
                .collect(Collectors.groupingBy(this::columns, LinkedHashMap::new, Collectors.toList()));
        StringBuilder text = new StringBuilder();
        byColumns.forEach((columns, workloads) -> {
            head(text, columns);
            for (String workload : workloads) {
                List<Summary> summaries = summaries(workload);
                summaries.forEach(summary -> line(text, workload, summary, summaries.get(0), columns));
            }
        });
        return text.toString();
    }

    /** Names the systems with their versions, and the machine, in one line. */
    public String setup() {
        List<String> parts = new ArrayList<>();
        Map<String, String> versions = content.versions();
        if (versions != null) {
            versions.forEach((system, version) -> parts.add(system + " " + version));
        }
        parts.add("Java " + content.java());
        parts.add(content.processors() + " processors");
        return String.join("; ", parts);
    }

    /** The figures that were measured on at least one system. */
    private List<Figure> columns(String workload) {
        return summaries(workload).stream()
                .map(Summary::figures)
                .flatMap(Collection::stream)
                .distinct()
                .toList();
    }

    private static void head(StringBuilder text, List<Figure> columns) {
        text.append(String.format("%n%-" + WORK_WIDTH + "s %-" + SYSTEM_WIDTH + "s", "work", "system"));
        text.append(String.format("%12s %21s", columns.get(0).title(), "(lowest-highest)"));
        columns.stream().skip(1).forEach(column -> text.append(String.format(" %12s", column.title())));
        text.append(String.format(" %8s%n", "ratio"));
    }

    private void line(StringBuilder text, String workload, Summary summary, Summary first, List<Figure> columns) {
        text.append(String.format("%-" + WORK_WIDTH + "s %-" + SYSTEM_WIDTH + "s", workload, summary.system()));
        Figure headline = columns.get(0);
        text.append(String.format("%12s", number(summary.median(headline))));
        text.append(String.format(
                " %21s", "(" + number(summary.lowest(headline)) + "-" + number(summary.highest(headline)) + ")"));
        columns.stream()
                .skip(1)
                .forEach(column -> text.append(String.format(
                        " %12s", summary.figures().contains(column) ? number(summary.median(column)) : "")));
        boolean peer = isOwn(first) && !isOwn(summary);
        double ratio = peer ? ratio(first, summary) : 0;
        text.append(String.format(" %8s%n", ratio > 0 ? String.format(Locale.ROOT, "%.2fx", ratio) : ""));
    }

    /** Formats a number with a readable precision. */
    static String number(double value) {
        return String.format(Locale.ROOT, Math.abs(value) >= 100 ? "%.0f" : "%.2f", value);
    }

    /** The measurements of one workload on one system. */
    record Summary(String system, List<Measurement> runs) {
        Set<Figure> figures() {
            return runs.get(0).figures().keySet();
        }

        List<Integer> rounds() {
            return runs.stream().map(Measurement::round).distinct().toList();
        }

        /** The measurements of one of the {@link #rounds}. */
        Summary of(int round) {
            return new Summary(
                    system, runs.stream().filter(run -> run.round() == round).toList());
        }

        /** The figure by which systems are compared. */
        Figure headline() {
            return figures().iterator().next();
        }

        double median(Figure figure) {
            double[] sorted = sorted(figure);
            int middle = sorted.length / 2;
            return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        }

        double lowest(Figure figure) {
            return sorted(figure)[0];
        }

        double highest(Figure figure) {
            double[] sorted = sorted(figure);
            return sorted[sorted.length - 1];
        }

        private double[] sorted(Figure figure) {
            return runs.stream()
                    .map(Measurement::figures)
                    .mapToDouble(figures -> figures.getOrDefault(figure, Double.NaN))
                    .sorted()
                    .toArray();
        }
    }
}
