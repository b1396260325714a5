// SPDX-License-Identifier: Apache-2.0
/** Fuzzing of parsers. A test lists its {@link Parser}s in a {@link FuzzTarget}, and passes that to {@link Fuzz#run}. */
@NullMarked
package dev.muster.support.fuzz;

import org.jspecify.annotations.NullMarked;
