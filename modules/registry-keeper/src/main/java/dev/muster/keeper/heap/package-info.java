// SPDX-License-Identifier: Apache-2.0
/**
 * Judges the heap of a JVM by series of measurements, without clock or I/O. Start here: {@link
 * dev.muster.keeper.heap.LeakDetector} and {@link dev.muster.keeper.heap.GcOverhead}.
 */
@NullMarked
package dev.muster.keeper.heap;

import org.jspecify.annotations.NullMarked;
