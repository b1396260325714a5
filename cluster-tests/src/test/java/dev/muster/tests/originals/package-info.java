// SPDX-License-Identifier: Apache-2.0
/**
 * Compares the bridges with the servers that they replace. A {@link dev.muster.tests.originals.Comparison} sends each request to both
 * and collects the differences, and {@link dev.muster.tests.originals.ListedDifferences} checks them against the manual.
 */
@NullMarked
package dev.muster.tests.originals;

import org.jspecify.annotations.NullMarked;
