/**
 * The replica on Apache Ratis. Only this package and those below it use Ratis. Where their code works around a fault of Ratis,
 * a comment names the fault. This package only composes the others. Start here: {@link dev.muster.server.raft.RaftReplica}.
 *
 * <p>If a member keeps rejecting entries, the leader logs that and retries once a second.
 *
 * <h2>No reflection into Ratis for speed</h2>
 *
 * <p>Ratis fixes the class of its log, and the threads that answer, commit and apply. Reflection could remove only a
 * few of the thread changes of an entry. That does not pay for more code that each release of Ratis can break.
 *
 * <h2>Damage</h2>
 *
 * <ul>
 *   <li>At start {@code StoragePreflight#check} cuts a torn entry above the durable mark, and refuses damage below it.
 *   <li>Raft messages have a {@code MessageChecksum}. {@code EntryVerifier} checks the entries that a follower
 *       receives, and {@code DamagedCopies} decides what a node does with its own damaged copy.
 * </ul>
 */
@NullMarked
package dev.muster.server.raft;

import org.jspecify.annotations.NullMarked;
