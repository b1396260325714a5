// SPDX-License-Identifier: Apache-2.0
/** Loads for drills and measurements. */
@NullMarked
package dev.muster.cli.load;

import org.jspecify.annotations.NullMarked;
