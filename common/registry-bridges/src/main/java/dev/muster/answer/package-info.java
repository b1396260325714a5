// SPDX-License-Identifier: Apache-2.0
/**
 * Answers that grow with the registry, and the memory for them and for their clients. The node and its bridges share these classes.
 * Start with {@link dev.muster.answer.MemoryBudget}.
 */
@NullMarked
package dev.muster.answer;

import org.jspecify.annotations.NullMarked;
