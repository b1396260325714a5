// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Charts;
import dev.muster.bench.report.Measurement;
import dev.muster.bench.report.Ratios;
import dev.muster.bench.report.Report;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Node;
import dev.muster.bench.workload.FleetRows;
import dev.muster.bench.workload.Rehearsal;
import dev.muster.bench.workload.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures Muster, its previous release and other systems, each on new clusters. Prints a table of medians, and writes
 * all measurements to a file and as charts. The same command continues an interrupted run.
 */
public final class Compare {
    private final Options options;
    private final Plan plan;
    private final Progress progress;
    private final Map<String, String> versions;
    private final List<String> failed = new ArrayList<>();

    private Compare(Options options, Plan plan, Map<String, String> versions, Progress progress) {
        this.versions = versions;
        this.options = options;
        this.plan = plan;
        this.progress = progress;
    }

    /**
     * Runs the comparison. The system property {@code bench.folder} is the folder for clusters and results. The exit
     * code is 1 if a step failed, and 3 if the options or the limits of this machine allow no run.
     */
    public static void main(String[] arguments) throws Exception {
        Options options = Options.parse(arguments, Path.of(System.getProperty("bench.folder")));
        Path results = options.charts();
        if (results != null) {
            Charts.write(Report.read(MusterCluster.KIND.title(), results), options.folder());
            return;
        }
        Plan plan = Plan.of(options);
        List<String> obstacles = plan.obstacles();
        if (!obstacles.isEmpty()) {
            obstacles.forEach(System.err::println);
            System.exit(3);
        }
        Files.createDirectories(options.folder());
        Map<String, String> versions = new TreeMap<>();
        for (Cluster.Kind kind : plan.kinds()) {
            versions.put(kind.title(), kind.version());
        }
        Compare compare =
                new Compare(options, plan, versions, Progress.of(options.folder(), identity(options, plan, versions)));
        compare.printDuration();
        if (!options.dryRun()) {
            compare.run();
            System.exit(compare.failed.isEmpty() ? 0 : 1);
        }
    }

    /** Everything that influences the results except the machine. */
    private static String identity(Options options, Plan plan, Map<String, String> versions) {
        return String.join(
                "\n",
                options.scale().toString(),
                options.workloads().toString(),
                plan.steps().stream().map(Plan.Step::name).toList().toString(),
                Boolean.toString(options.fleet()),
                versions.toString(),
                Node.HEAP,
                Runtime.version().toString(),
                System.getProperty("bench.builds", ""));
    }

    private void printDuration() {
        List<Plan.Step> left = stepsLeft();
        int done = plan.steps().size() - left.size();
        if (done > 0) {
            System.err.printf(
                    "Goes on with the same run: %d of %d steps are done%n",
                    done, plan.steps().size());
        }
        Duration rehearsals = Rehearsal.length(options.scale())
                .plus(Plan.CLUSTER_OVERHEAD)
                .multipliedBy(toRehearse().size());
        Duration length =
                left.stream().map(step -> step.length(options.scale())).reduce(rehearsals, Duration::plus);
        long minutes = length.plusSeconds(59).toMinutes();
        System.err.printf(
                "%d steps, about %d h %02d min if each warm-up takes its maximum%n",
                left.size(), minutes / 60, minutes % 60);
    }

    private List<Plan.Step> stepsLeft() {
        return plan.steps().stream().filter(step -> !progress.isDone(step)).toList();
    }

    private List<Cluster.Kind> toRehearse() {
        if (Rehearsal.length(options.scale()).isZero()) {
            return List.of();
        }
        return stepsLeft().stream()
                .filter(step -> step.suite().hasLoadInThisProcess())
                .map(Plan.Step::kind)
                .distinct()
                .filter(Rehearsal.KINDS::contains)
                .toList();
    }

    private Trial trial(Cluster.Kind kind, int round, List<Measurement> results) {
        Path folder = options.folder();
        return new Trial(
                kind,
                options.scale(),
                round,
                folder.resolve("cluster"),
                folder.resolve("threads"),
                options::wants,
                results::add);
    }

    private void run() throws Exception {
        for (Cluster.Kind kind : toRehearse()) {
            System.err.println("Warming up the clients of " + kind.title());
            Rehearsal.run(trial(kind, 0, new ArrayList<>()));
        }
        for (Plan.Step step : stepsLeft()) {
            run(step);
        }
        Report report = report();
        Charts.write(report, options.folder());
        System.out.println(report.setup());
        System.out.print(report.table());
        if (options.fleet()) {
            System.out.print(Ratios.table(report, FleetRows.comparisons(options.scale())));
        }
        if (failed.isEmpty()) {
            progress.clear();
        } else {
            failed.forEach(System.err::println);
            System.err.println("The same command measures again what failed, and nothing else");
        }
    }

    /** Runs one step. If it fails, the run continues with the next step, and the failure is printed at the end. */
    private void run(Plan.Step step) throws InterruptedException, IOException {
        List<Measurement> results = new ArrayList<>();
        try {
            step.suite().run(trial(step.kind(), step.round(), results));
            progress.done(step, results);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            e.printStackTrace();
            failed.add("FAILED: " + step.name() + ": " + e);
        }
        report().write(options.folder().resolve("results.json"));
    }

    private Report report() {
        return new Report(MusterCluster.KIND.title(), versions, progress.results(plan));
    }
}
