// SPDX-License-Identifier: Apache-2.0
/** A reader with Orbitz's client of Consul that knows nothing of Muster. */
@NullMarked
package dev.muster.bridge.orbitz;

import org.jspecify.annotations.NullMarked;
