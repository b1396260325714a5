// SPDX-License-Identifier: Apache-2.0
/**
 * What each command does to the state. Start with {@link dev.muster.core.apply.Registry}.
 *
 * <h2>Each rule has one implementation</h2>
 *
 * <p>{@code Registry#apply} applies every command, on immutable values. What makes it fast serves all commands:
 * {@code InstanceReader}, {@code WireWriter}, {@code OrderedMap}, and a state hash that is computed when it is read.
 * Revisit when one client has to register faster than a cluster allows.
 *
 * <p>Rejected: a second path for registrations (each rule would exist twice, for a small gain with a single client);
 * mutable maps that are frozen after an entry (little gain).
 */
@NullMarked
package dev.muster.core.apply;

import org.jspecify.annotations.NullMarked;
