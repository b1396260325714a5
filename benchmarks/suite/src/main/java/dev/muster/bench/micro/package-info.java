// SPDX-License-Identifier: Apache-2.0
/** JMH benchmarks of single functions. Run them with {@code benchmarks/micro.sh}. */
@NullMarked
package dev.muster.bench.micro;

import org.jspecify.annotations.NullMarked;
