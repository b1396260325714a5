// SPDX-License-Identifier: Apache-2.0
/**
 * The connections of a client. {@code NodePool} opens those that the router selects, {@code Discovery} finds more nodes, and
 * {@code HomeCluster} decides when the client moves to another cluster. {@code UnaryCalls} and {@code NodeStream} carry the calls.
 */
@NullMarked
package dev.muster.client.internal.connection;

import org.jspecify.annotations.NullMarked;
