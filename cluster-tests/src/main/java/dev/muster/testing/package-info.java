// SPDX-License-Identifier: Apache-2.0
/**
 * A test kit for clusters of real nodes. They run in the JVM of the test, or as processes that tests kill, stop and pause
 * with signals. Writers record every acknowledged write, and after each test all nodes must contain all of these writes.
 * Start here: {@link dev.muster.testing.ClusterTest}.
 */
@NullMarked
package dev.muster.testing;

import org.jspecify.annotations.NullMarked;
