// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.deployment;

import dev.muster.host.control.Attribution;
import java.util.Objects;

/**
 * How a manifest is deployed. Immutable. Part of the unit's file.
 *
 * @param isForced whether the old process is stopped even if the registry or the routes do not confirm the drain
 * @param isPrepared whether another copy has run the command {@code before}
 * @param isNew whether the unit has no former manifest, so that a failure removes it
 * @param attribution who deploys what, for the incidents
 */
public record DeploymentOptions(boolean isForced, boolean isPrepared, boolean isNew, Attribution attribution) {
    /** Supplies a default for state files of Muster 0.7.0 and older, which lack {@code attribution}. */
    public DeploymentOptions {
        attribution = Objects.requireNonNullElse(attribution, Attribution.NONE);
    }
}
