// SPDX-License-Identifier: Apache-2.0
/** The program behind {@code .ci/run}. {@link dev.muster.gate.Gate} has the order of the steps. */
@NullMarked
package dev.muster.gate;

import org.jspecify.annotations.NullMarked;
