// SPDX-License-Identifier: Apache-2.0
/** Clients of this release that hold locks as release 0.3.0 does. */
@NullMarked
package dev.muster.testing.oldlocks;

import org.jspecify.annotations.NullMarked;
