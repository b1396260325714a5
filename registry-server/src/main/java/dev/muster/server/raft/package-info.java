/**
 * The replica on Apache Ratis. Only this package and those below it use Ratis. Where their code works around a fault of Ratis,
 * a comment names the fault. This package only composes the others. Start here: {@link dev.muster.server.raft.RaftReplica}.
 *
 * <p>If a member keeps rejecting entries, the leader logs that and retries once a second.
 */
@NullMarked
package dev.muster.server.raft;

import org.jspecify.annotations.NullMarked;
