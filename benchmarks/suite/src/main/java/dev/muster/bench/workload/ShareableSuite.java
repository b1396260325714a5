// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.system.Cluster;
import java.time.Duration;
import java.util.List;

/** A suite that can also run on a cluster that others have used. It has names of its own, and leaves all nodes running. */
interface ShareableSuite extends Suite {
    /** Measures the selected workloads on a running cluster. */
    void measure(Trial trial, Cluster cluster) throws Exception;

    /** Estimates the duration of some of the workloads. */
    default Duration lengthOf(List<String> selected, Scale scale) {
        return length(scale).multipliedBy(selected.size()).dividedBy(workloads().size());
    }

    @Override
    default void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start()) {
            measure(trial, cluster);
        }
    }
}
