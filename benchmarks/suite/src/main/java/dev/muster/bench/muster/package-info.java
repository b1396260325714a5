// SPDX-License-Identifier: Apache-2.0
/** Starts Muster, and calls it as its users do. */
@NullMarked
package dev.muster.bench.muster;

import org.jspecify.annotations.NullMarked;
