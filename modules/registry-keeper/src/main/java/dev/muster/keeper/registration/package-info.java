// SPDX-License-Identifier: Apache-2.0
/**
 * Registers units in the registry. The desired state is set without blocking, and applied as soon as the registry is
 * reachable. Start here: {@link dev.muster.keeper.registration.UnitRegistrations}.
 */
@NullMarked
package dev.muster.keeper.registration;

import org.jspecify.annotations.NullMarked;
