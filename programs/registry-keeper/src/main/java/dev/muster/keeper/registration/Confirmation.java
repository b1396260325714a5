// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.registration;

/**
 * Confirms that the registry lists an instance in the desired state. Immutable.
 *
 * @param revision the registry revision from which instance lists show that state
 * @param isHidden whether maintenance or an operator keeps calls away from an instance that should be UP
 */
public record Confirmation(long revision, boolean isHidden) {}
