// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.keeper.manifest.Manifest;
import java.util.Optional;

/** How the deployment of one unit has ended. Immutable. */
public record DeploymentOutcome(Manifest manifest, Optional<String> failure) {}
