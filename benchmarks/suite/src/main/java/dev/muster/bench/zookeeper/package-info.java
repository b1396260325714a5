// SPDX-License-Identifier: Apache-2.0
/** Starts ZooKeeper, and calls it as its users do. */
@NullMarked
package dev.muster.bench.zookeeper;

import org.jspecify.annotations.NullMarked;
