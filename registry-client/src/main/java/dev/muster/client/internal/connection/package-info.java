// SPDX-License-Identifier: Apache-2.0
/**
 * Which node and which cluster a client talks to. {@code NodePool} selects a node, {@code Discovery} finds more of them, and
 * {@code HomeCluster} decides when the client moves to another cluster. {@code UnaryCalls} and {@code NodeStream} carry the calls.
 */
@NullMarked
package dev.muster.client.internal.connection;

import org.jspecify.annotations.NullMarked;
