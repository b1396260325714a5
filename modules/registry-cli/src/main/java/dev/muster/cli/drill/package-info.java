// SPDX-License-Identifier: Apache-2.0
/**
 * {@code muster drill}: causes a fault under load, and checks that nothing was lost.
 */
@NullMarked
package dev.muster.cli.drill;

import org.jspecify.annotations.NullMarked;
