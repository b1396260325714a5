// SPDX-License-Identifier: Apache-2.0
/**
 * Coordinates the units of a host: the table of units, the order of their deployments, and the shutdown. Start here:
 * {@link dev.muster.keeper.rollout.Rollout}.
 *
 * <p>{@code StartupManifestLoader} reads the manifests when the keeper starts.
 *
 * <p><b>A rollout is not stored.</b> {@code Rollout} goes through the units, and each unit stores its own deployment
 * and the manifest file that must not take effect until it is deployed. A restarted keeper therefore begins no
 * deployment that no operator is watching.
 */
@NullMarked
package dev.muster.keeper.rollout;

import org.jspecify.annotations.NullMarked;
