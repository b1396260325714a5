// SPDX-License-Identifier: Apache-2.0
/** The workloads, in one suite for each kind. Start here: {@link dev.muster.bench.workload.Suite}. */
@NullMarked
package dev.muster.bench.workload;

import org.jspecify.annotations.NullMarked;
