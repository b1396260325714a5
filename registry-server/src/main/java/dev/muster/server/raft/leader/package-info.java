// SPDX-License-Identifier: Apache-2.0
/** The terms of this node as the leader. Connects Ratis and its detectors to {@link dev.muster.server.leadership.LeadershipController}. */
@NullMarked
package dev.muster.server.raft.leader;

import org.jspecify.annotations.NullMarked;
