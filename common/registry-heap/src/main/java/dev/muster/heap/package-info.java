// SPDX-License-Identifier: Apache-2.0
/**
 * Finds what holds the memory in a heap dump of HotSpot. A dump is not trusted, and only its names and references are
 * read, never the values of the program. Start here: {@link dev.muster.heap.HolderSearch}.
 */
@NullMarked
package dev.muster.heap;

import org.jspecify.annotations.NullMarked;
