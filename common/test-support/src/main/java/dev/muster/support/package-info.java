// SPDX-License-Identifier: Apache-2.0
/** What the tests of all modules and the benchmarks share. */
@NullMarked
package dev.muster.support;

import org.jspecify.annotations.NullMarked;
