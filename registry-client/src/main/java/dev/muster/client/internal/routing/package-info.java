// SPDX-License-Identifier: Apache-2.0
/** Where a client connects: the state machine {@code Router} and its parts. No I/O; confined to the event loop. */
@NullMarked
package dev.muster.client.internal.routing;

import org.jspecify.annotations.NullMarked;
