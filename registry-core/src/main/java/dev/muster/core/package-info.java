// SPDX-License-Identifier: Apache-2.0
/**
 * The registry as a pure function: it maps a state and a command to the next state, a result and events. This package
 * and its subpackages use no clock, thread, file, network or randomness. This package has the state and its limits;
 * {@link dev.muster.core.apply.Registry} changes the state.
 */
@NullMarked
package dev.muster.core;

import org.jspecify.annotations.NullMarked;
