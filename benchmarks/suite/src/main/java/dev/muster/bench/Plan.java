// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Limits;
import dev.muster.bench.workload.Scale;
import dev.muster.bench.workload.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The steps of a run, in order. The systems alternate within a round, and each round starts with another system. Other
 * load on the machine thus affects all systems equally. Immutable.
 */
record Plan(List<Step> steps) {
    /** The time for the start and the end of a cluster. */
    static final Duration CLUSTER_OVERHEAD = Duration.ofSeconds(10);

    /** One suite on one system in one round. */
    record Step(Suite suite, Cluster.Kind kind, int round) {
        /** A name that is unique in the plan. */
        String name() {
            return kind.title() + ", round " + round + ": " + String.join("; ", suite.workloads());
        }

        Duration length(Scale scale) {
            return suite.length(scale, kind).plus(CLUSTER_OVERHEAD);
        }
    }

    /** Creates the plan. Prints the systems that are not available on this machine to standard error. */
    static Plan of(Options options) {
        List<Suite> suites = options.suites().stream().filter(options::wants).toList();
        suites.stream()
                .flatMap(suite -> kinds(suite, options))
                .distinct()
                .filter(kind -> kind.missing() != null)
                .forEach(kind -> System.err.println(kind.title() + " is left out: " + kind.missing()));
        List<Step> steps = new ArrayList<>();
        for (Suite suite : suites) {
            if (suite.missing() != null) {
                System.err.println(String.join("; ", suite.workloads()) + " is left out: " + suite.missing());
                continue;
            }
            List<Cluster.Kind> kinds =
                    kinds(suite, options).filter(kind -> kind.missing() == null).toList();
            for (int round = 1; round <= options.scale().rounds(); round++) {
                for (int i = 0; i < kinds.size(); i++) {
                    steps.add(new Step(suite, kinds.get((round + i) % kinds.size()), round));
                }
            }
        }
        return new Plan(List.copyOf(steps));
    }

    /** The systems of the steps. */
    List<Cluster.Kind> kinds() {
        return steps.stream().map(Step::kind).distinct().toList();
    }

    /** Why this machine cannot run the plan, one line for each suite; empty if it can. */
    List<String> obstacles() {
        List<String> obstacles = new ArrayList<>();
        for (Suite suite : steps.stream().map(Step::suite).distinct().toList()) {
            String missing = Limits.missing(suite.connections());
            if (missing != null) {
                obstacles.add(String.join("; ", suite.workloads()) + ": " + missing);
            }
        }
        return obstacles;
    }

    private static Stream<Cluster.Kind> kinds(Suite suite, Options options) {
        Stream<Cluster.Kind> selected = suite.kinds().stream().filter(kind -> options.wantsSystem(kind.title()));
        return options.previous() && suite.kinds().contains(MusterCluster.KIND)
                ? Stream.concat(selected, Stream.of(MusterCluster.PREVIOUS))
                : selected;
    }
}
