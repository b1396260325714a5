// SPDX-License-Identifier: Apache-2.0
/**
 * The memory of a node: measurements of the JVM, the quota that follows from the heaps, warnings, and the trimming of the heap. The budget for
 * clients is in {@code dev.muster.memory}.
 */
@NullMarked
package dev.muster.server.memory;

import org.jspecify.annotations.NullMarked;
