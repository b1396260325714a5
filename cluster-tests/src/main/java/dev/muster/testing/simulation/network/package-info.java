// SPDX-License-Identifier: Apache-2.0
/** A network for gRPC in virtual time, with delays, cuts and resets that follow from the seed. */
@NullMarked
package dev.muster.testing.simulation.network;

import org.jspecify.annotations.NullMarked;
