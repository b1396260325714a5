// SPDX-License-Identifier: Apache-2.0
/** Settings that the tests of all modules share. */
@NullMarked
package dev.muster.defaults;

import org.jspecify.annotations.NullMarked;
