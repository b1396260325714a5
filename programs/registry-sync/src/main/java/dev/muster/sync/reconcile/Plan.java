// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.InstanceKey;
import java.util.List;

/**
 * The result of comparing the wanted instances with those in the registry. Immutable.
 *
 * @param steps the changes in the order of execution
 * @param unchanged the number of wanted instances that need no change
 * @param surplus the instances that belong to the reconciler's owners and are not wanted, but stay because pruning is off
 * @param obstacles the reasons why nothing may be written, one line each
 * @param warnings the changes that are allowed, but may be accidents, one line each
 */
public record Plan(
        List<Step> steps, int unchanged, List<InstanceKey> surplus, List<String> obstacles, List<String> warnings) {
    /** Copies the lists. */
    public Plan {
        steps = List.copyOf(steps);
        surplus = List.copyOf(surplus);
        obstacles = List.copyOf(obstacles);
        warnings = List.copyOf(warnings);
    }

    public long count(Step.Kind kind) {
        return steps.stream().filter(step -> step.kind() == kind).count();
    }
}
