// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.keeper.manifest.Manifest;

/**
 * A manifest as a command has read it. Immutable.
 *
 * @param variables the digest of its files of variables
 * @param isAlwaysReplaced whether its process is replaced even without a change
 */
public record Target(Manifest manifest, String variables, boolean isAlwaysReplaced) {}
