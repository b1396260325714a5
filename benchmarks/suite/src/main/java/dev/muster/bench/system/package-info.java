// SPDX-License-Identifier: Apache-2.0
/** The interfaces to all systems, and their processes. Start here: {@link dev.muster.bench.system.Cluster}. */
@NullMarked
package dev.muster.bench.system;

import org.jspecify.annotations.NullMarked;
