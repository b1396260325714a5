// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

import java.util.List;

/**
 * A line in the table of ratios. Immutable.
 *
 * @param workload the name of the workload
 * @param figure what is compared
 * @param others the titles of the systems, of which the best counts
 */
public record Comparison(String workload, Figure figure, List<String> others) {}
