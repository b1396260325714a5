// SPDX-License-Identifier: Apache-2.0
/**
 * Cluster tests. Each class injects one fault, or a few related ones, into a cluster of real nodes. The classes of
 * this package run with default settings if possible, so that those with embedded nodes share a running cluster. Start
 * here: {@link dev.muster.tests.KilledLeaderTest}.
 */
@NullMarked
package dev.muster.tests;

import org.jspecify.annotations.NullMarked;
