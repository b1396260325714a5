// SPDX-License-Identifier: Apache-2.0
/**
 * The memory that a node has for its clients, their requests and responses, and caches. The node and its bridges share
 * these classes. Start with {@link dev.muster.memory.MemoryBudget}.
 */
@NullMarked
package dev.muster.memory;

import org.jspecify.annotations.NullMarked;
