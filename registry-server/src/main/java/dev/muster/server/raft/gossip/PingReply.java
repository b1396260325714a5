// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.gossip;

import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.Optional;

/**
 * The answer of another node to a ping of its Raft port. Immutable.
 *
 * @param roundTrip how long the ping took, or the new connection if that took longer
 * @param health the part of its status that other members check; empty if the node is starting
 */
public record PingReply(Duration roundTrip, Optional<StatusResponse> health) {}
