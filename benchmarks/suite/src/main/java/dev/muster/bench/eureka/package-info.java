// SPDX-License-Identifier: Apache-2.0
/** Starts Eureka with Spring Cloud. Eureka supports only the load workloads. */
@NullMarked
package dev.muster.bench.eureka;

import org.jspecify.annotations.NullMarked;
