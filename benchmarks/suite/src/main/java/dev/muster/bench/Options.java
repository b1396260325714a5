// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench;

import dev.muster.bench.workload.FleetRows;
import dev.muster.bench.workload.LostHostFleetSuite;
import dev.muster.bench.workload.LostHostSuite;
import dev.muster.bench.workload.Scale;
import dev.muster.bench.workload.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The options of the command line. Immutable. */
record Options(
        Scale scale,
        List<String> workloads,
        List<String> systems,
        boolean fleet,
        boolean previous,
        boolean dryRun,
        @Nullable Path charts,
        Path folder) {
    private static final List<String> QUICK_WORKLOADS =
            List.of("register, 64 in flight", "register, 1024 in flight", "lookup of one, 64 in flight");

    static Options parse(String[] arguments, Path folder) {
        Scale scale = Scale.FULL;
        boolean quick = false;
        boolean fleet = false;
        boolean lostHost = false;
        boolean previous = false;
        boolean dryRun = false;
        List<String> workloads = new ArrayList<>();
        List<String> systems = new ArrayList<>();
        Path charts = null;
        Iterator<String> words = List.of(arguments).iterator();
        while (words.hasNext()) {
            String word = words.next();
            switch (word) {
                case "--quick" -> {
                    scale = Scale.QUICK;
                    quick = true;
                }
                case "--fleet" -> fleet = true;
                case "--smoke" -> scale = Scale.SMOKE;
                case "--warm-up" -> scale = scale.warmUp(Duration.ofSeconds(number(word, words)));
                case "--watch-rate" -> scale = scale.watchRate(positiveNumber(word, words));
                case "--rounds" -> scale = scale.rounds(number(word, words));
                case "--faults" -> scale = scale.faults(number(word, words));
                case "--clients" -> scale = scale.clients(number(word, words));
                case "--only" -> workloads.add(value(word, words));
                case "--system" -> systems.add(value(word, words));
                case "--previous" -> previous = true;
                case "--lost-host" -> lostHost = true;
                case "--no-build" -> {
                    // Only for compare.sh.
                }
                case "--dry-run" -> dryRun = true;
                case "--charts" -> charts = Path.of(value(word, words));
                case "--works" -> {
                    names(scale).forEach(System.out::println);
                    System.exit(0);
                }
                default -> {
                    System.err.println(word + ": unknown option (--help lists the options)");
                    System.exit(3);
                }
            }
        }
        if (lostHost && workloads.isEmpty()) {
            workloads.addAll(List.of(LostHostSuite.WORKLOAD, LostHostFleetSuite.WORKLOAD));
        }
        if (quick && !fleet && workloads.isEmpty()) {
            workloads.addAll(QUICK_WORKLOADS);
        }
        Options options = new Options(
                scale, List.copyOf(workloads), List.copyOf(systems), fleet, previous, dryRun, charts, folder);
        options.checkWorkloads();
        return options;
    }

    private static List<String> names(Scale scale) {
        return Suite.all(scale).stream()
                .flatMap(suite -> suite.workloads().stream())
                .toList();
    }

    private void checkWorkloads() {
        for (String text : workloads) {
            if (suites().stream()
                    .flatMap(suite -> suite.workloads().stream())
                    .noneMatch(workload -> workload.contains(text))) {
                System.err.println("--only: no workload" + (fleet ? " of --fleet" : "") + " has " + text
                        + " in its name (--works prints all names)");
                System.exit(3);
            }
        }
    }

    private static int positiveNumber(String option, Iterator<String> words) {
        int number = number(option, words);
        if (number <= 0) {
            System.err.println(option + ": " + Integer.toUnsignedString(number) + " (expected: a positive number)");
            System.exit(3);
        }
        return number;
    }

    private static int number(String option, Iterator<String> words) {
        String value = value(option, words);
        try {
            return Integer.parseUnsignedInt(value);
        } catch (NumberFormatException e) {
            System.err.println(option + ": " + value + " (expected: a number)");
            System.exit(3);
            throw e;
        }
    }

    private static String value(String option, Iterator<String> words) {
        if (!words.hasNext()) {
            System.err.println(option + ": value missing");
            System.exit(3);
        }
        return words.next();
    }

    /** The suites among which {@code --only} selects. */
    List<Suite> suites() {
        return fleet ? FleetRows.suites(scale, this::wants) : Suite.all(scale);
    }

    /** Whether at least one workload of the suite is selected. */
    boolean wants(Suite suite) {
        return suite.workloads().stream().anyMatch(this::wants);
    }

    /** Whether the workload is selected. */
    boolean wants(String workload) {
        List<String> names = names(scale);
        return workloads.isEmpty()
                || workloads.stream()
                        .anyMatch(text -> names.contains(text) ? workload.equals(text) : workload.contains(text));
    }

    /** Whether the system is selected. */
    boolean wantsSystem(String title) {
        return systems.isEmpty() || systems.stream().anyMatch(title::equalsIgnoreCase);
    }
}
