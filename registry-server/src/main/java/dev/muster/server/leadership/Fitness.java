// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import java.util.Comparator;
import java.util.List;

/**
 * Whether a node is fit to lead, and why not, as the node tells the other members. Immutable.
 *
 * @param faults the {@linkplain StepDownReason#label labels} of the faults that the node has now, or whose backoff after a
 *     step-down has not ended
 * @param recentFaults the labels of earlier faults, which only decide between nodes that are equally fit
 */
public record Fitness(List<String> faults, List<String> recentFaults) {
    /** No faults. Also assumed for a node whose release does not report its fitness. */
    public static final Fitness FIT = new Fitness(List.of(), List.of());

    static final Comparator<Fitness> FITTEST_FIRST =
            Comparator.comparing(Fitness::harm).thenComparing(fitness -> worst(fitness.recentFaults));

    public Fitness {
        faults = List.copyOf(faults);
        recentFaults = List.copyOf(recentFaults);
    }

    Harm harm() {
        return worst(faults);
    }

    private static Harm worst(List<String> labels) {
        return labels.stream()
                .map(StepDownReason::harmOf)
                .max(Comparator.naturalOrder())
                .orElse(Harm.NONE);
    }
}
