// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.unit.Unit;
import java.util.List;
import java.util.Optional;

/**
 * The step that a {@link Rollout} is at with its present unit. Immutable.
 *
 * <pre>
 * from       to         when
 * Pending    Guarded    a process has to be stopped
 * Pending    Deploying  the unit is new, or the rollout is forced
 * Pending    Removing   the rollout is forced
 * Pending    Renaming   the unit gets a new id without a new process
 * Pending    Done       the manifest is loaded without a new process
 * Guarded    Deploying,
 *            Removing   the {@link StopGuard} allows it
 * Deploying  Done       the deployment has succeeded
 * Removing   Done       the keeper has forgotten the unit
 * Renaming   Done       the registry has confirmed the id, or does not answer
 * Done       Pending    the plan has a further change
 * any        Failed     the step fails, an operator cancels, or an earlier unit has not lasted
 * </pre>
 */
sealed interface RolloutStep {
    /** The change waits for the units that were deployed before, and for its dependencies. */
    record Pending() implements RolloutStep {}

    /** The change waits until the {@link StopGuard} has decided whether the running process may be stopped. */
    record Guarded(StopGuard guard) implements RolloutStep {}

    /** The unit's deployment is running. The guard keeps watching the other copies. */
    record Deploying(Unit unit, Optional<StopGuard> guard) implements RolloutStep {}

    record Removing(Unit unit) implements RolloutStep {}

    /**
     * The rollout waits for the registry to confirm a new instance id. If it is refused, the unit gets its former
     * manifest back.
     */
    record Renaming(Manifest former) implements RolloutStep {}

    record Done() implements RolloutStep {}

    /**
     * The rollout has failed.
     *
     * @param log the last log lines of the program that has failed
     * @param logHint says where to find its full log
     */
    record Failed(String reason, List<String> log, Optional<String> logHint) implements RolloutStep {
        Failed(String reason) {
            this(reason, List.of(), Optional.empty());
        }
    }
}
