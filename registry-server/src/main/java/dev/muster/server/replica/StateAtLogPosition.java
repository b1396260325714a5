// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.core.RegistryState;

/**
 * A state and its position in the Raft log, as one value. Immutable.
 *
 * @param state the state after the last applied entry
 * @param term the term of that entry
 * @param index the log index of that entry
 */
public record StateAtLogPosition(RegistryState state, long term, long index) {}
