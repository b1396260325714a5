// SPDX-License-Identifier: Apache-2.0
/**
 * Compares Muster with etcd, ZooKeeper and Eureka: the same workloads on the same machine in one run. Start here:
 * {@link dev.muster.bench.Compare}.
 */
@NullMarked
package dev.muster.bench;

import org.jspecify.annotations.NullMarked;
