// SPDX-License-Identifier: Apache-2.0
/** Consul, for the comparison of health checks. */
@NullMarked
package dev.muster.bench.consul;

import org.jspecify.annotations.NullMarked;
