// SPDX-License-Identifier: Apache-2.0
/**
 * Registers units in the registry. The desired state is set without blocking, and applied as soon as the registry is
 * reachable. Start here: {@link dev.muster.keeper.registration.UnitRegistrations}.
 *
 * <p><b>Registrations have no gap.</b> The next keeper continues each registration with its claim
 * ({@code Registration#claim}): same incarnation, new lease. The keeper therefore never closes its client.
 *
 * <p><b>The keeper never waits for the registry.</b> The newest desired registration of each unit is sent as soon as a
 * registry node is available.
 */
@NullMarked
package dev.muster.keeper.registration;

import org.jspecify.annotations.NullMarked;
