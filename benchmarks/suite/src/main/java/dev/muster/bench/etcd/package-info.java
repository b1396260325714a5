// SPDX-License-Identifier: Apache-2.0
/** Starts etcd, and calls it as its users do. */
@NullMarked
package dev.muster.bench.etcd;

import org.jspecify.annotations.NullMarked;
