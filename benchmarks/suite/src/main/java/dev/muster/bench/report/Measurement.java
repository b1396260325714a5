// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

import com.google.gson.annotations.SerializedName;
import java.util.Map;

/**
 * The result of one workload on one system in one round. Immutable.
 *
 * @param system the title of the system
 * @param workload the name of the workload
 * @param round the number of the round, from 1; workloads that repeat a fault have several measurements in a round
 * @param figures the measured values; systems are compared by the first one
 */
public record Measurement(
        String system, @SerializedName("work") String workload, int round, Map<Figure, Double> figures) {}
