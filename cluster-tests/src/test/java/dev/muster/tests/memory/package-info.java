// SPDX-License-Identifier: Apache-2.0
/**
 * Nodes whose registry is full, and all reads that they offer.
 *
 * <p>{@code MixedLoadTest} mixes all greedy clients. {@code -Dmemory.seed=42 -Dtest.seeds=1} repeats one of its seeds.
 */
@NullMarked
package dev.muster.tests.memory;

import org.jspecify.annotations.NullMarked;
