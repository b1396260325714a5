// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.report.Figures;
import dev.muster.bench.report.Measurement;
import dev.muster.bench.system.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parameters for one suite on one system in one round. Immutable.
 *
 * @param kind the system
 * @param scale the sizes and durations
 * @param round the number of the round, from 1
 * @param folder the folder of the cluster
 * @param profiles the folder for the processor time by kind of thread
 * @param wants tests whether a workload is selected
 * @param results receives the measurements
 */
public record Trial(
        Cluster.Kind kind,
        Scale scale,
        int round,
        Path folder,
        Path profiles,
        Predicate<String> wants,
        Consumer<Measurement> results) {
    /** Starts a new cluster. The previous one must be closed. */
    Cluster start() throws Exception {
        return kind.start(emptyFolder());
    }

    /** Deletes the files of the previous cluster. */
    Path emptyFolder() throws IOException {
        delete(folder);
        return Files.createDirectories(folder);
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Returns a copy with another scale and selection. */
    Trial with(Scale newScale, Predicate<String> newWants) {
        return new Trial(kind, newScale, round, folder, profiles, newWants, results);
    }

    boolean wants(String workload) {
        return wants.test(workload);
    }

    /** Stores a result with its profile, and prints it to standard error. */
    void report(String workload, Figures figures) {
        results.accept(new Measurement(kind.title(), workload, round, figures.all()));
        System.err.printf(
                "round %d  %-16s %-50s %s%n",
                round,
                kind.title(),
                workload,
                figures.all().entrySet().stream()
                        .map(figure -> figure.getKey().title() + " " + String.format("%.2f", figure.getValue()))
                        .collect(Collectors.joining("  ")));
        if (!figures.profile().isEmpty()) {
            String name = workload + " " + kind.title() + " " + round;
            try {
                Files.writeString(
                        Files.createDirectories(profiles).resolve(name.replaceAll("[^A-Za-z0-9]+", "-") + ".txt"),
                        workload + ", " + kind.title() + ", round " + round + ": " + figures.profile());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
