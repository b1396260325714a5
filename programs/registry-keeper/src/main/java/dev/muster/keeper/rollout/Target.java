// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.keeper.manifest.Manifest;

/**
 * A manifest that a rollout is to deploy, as the operator's command has read it. Immutable.
 *
 * @param variables the digest of its environment files
 * @param isAlwaysReplaced whether its process is replaced even without a change
 * @param isPrepared whether its command {@code before} is skipped
 */
public record Target(Manifest manifest, String variables, boolean isAlwaysReplaced, boolean isPrepared) {
    public Target(Manifest manifest, String variables, boolean isAlwaysReplaced) {
        this(manifest, variables, isAlwaysReplaced, false);
    }

    /** Returns a copy that skips the {@code before} command, as a rollback does. */
    public Target prepared() {
        return new Target(manifest, variables, isAlwaysReplaced, true);
    }
}
