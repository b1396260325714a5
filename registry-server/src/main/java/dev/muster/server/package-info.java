/**
 * The server process and the composition of its components. Start here: {@link dev.muster.server.MusterServer}.
 *
 * <h2>Where to change what</h2>
 *
 * <ul>
 *   <li>Which changes need a new backup: {@code CriticalChanges}; {@code GoodBackups} saves, {@code StaleBackupWarnings}
 *       warns.
 *   <li>When a leader or a connection is replaced: {@code LeadershipPolicy} for a leader, {@code SilentLeaderDetector} for
 *       followers; {@code AppendStallDetector}, {@code ConnectionCheck}.
 *   <li>When a client counts as crashed: {@code CrashDetector}, {@code DisconnectBurstDetector}, {@code SuspicionChanges}.
 *   <li>Readiness and self-checks: {@code NodeHealth#notReady}, {@code FollowerReadiness}, {@code HealthMonitor}.
 *   <li>{@code muster explain}: {@code InstanceStateExplainer}.
 *   <li>What is "worst" in lists: {@code HealthRank}.
 *   <li>Settings: {@code SettingKeys}, {@code ServerConfig}, docs/reference/settings.md; {@code RatisProperties}.
 * </ul>
 *
 * <h2>One registration, step by step</h2>
 *
 * <ol>
 *   <li>{@code MusterClient#register} creates a registration that the client renews until it is closed or fenced, and
 *       submits the write to {@code client.internal.session.ClientSession#submit}.
 *   <li>The session gives the write a sequence number, keeps it until it is answered, and sends it with others in one
 *       frame to the home node of the client.
 *   <li>Any node accepts the stream. A follower forwards it to the leader ({@code Forwarder#interceptCall}).
 *   <li>{@code SessionHandler#onNext} checks size and form. {@code SessionCommands#of} puts each request into a
 *       command. The instance of a registration is not parsed: {@code EncodedRegistration#read} takes the bytes from
 *       the client if their encoding is canonical.
 *   <li>{@code GroupCommit#submit} queues the command. {@code GroupCommit#nextEntry} adds time and term to all waiting
 *       commands, and {@code GroupCommit#batch} encodes them as one log entry.
 *   <li>Ratis writes the entry and {@code PeerAppender} sends it to the followers. Under load it goes first to the
 *       {@code FastestFollower}, and to the other one of a cluster of three up to 5 ms later. It is committed when a
 *       majority has fsynced it. From here on it cannot be lost.
 *   <li>{@code RegistryStateMachine#applyTransaction} runs on every node. {@code EntryOutcome#of} applies the commands
 *       of the entry one after the other, and {@code RegistryStateMachine#publish} sets the one volatile field that all
 *       readers use.
 *   <li>On the leader {@code Batch#complete} completes the waiting calls, and {@code ReplyStream#add} puts the answers
 *       into the next frame.
 *   <li>{@code WatchHub#onApplied} compares each watched service with the state before and sends the difference.
 *   <li>In the watching process {@code ServiceListCopy#delta} applies the difference, and {@code LiveView#instances}
 *       returns the new list.
 * </ol>
 *
 * <h2>Storage and membership</h2>
 *
 * <ul>
 *   <li>{@code DataFolder#open} gives an empty directory a random storage id, which is part of the Raft peer id.
 *       {@code PeerRequests} refuses messages for another id.
 *   <li>{@code Founding#decide} bootstraps a cluster, or joins one.
 *   <li>{@code StoragePreflight#check} repairs or refuses damaged files at the start, and {@code EntryVerifier} checks
 *       the entries that a follower receives.
 *   <li>{@code SnapshotWriter#writeNow} writes the state on its own thread, paced unless it is urgent, and reads it
 *       back before the log is purged.
 *   <li>A restored backup becomes the first snapshot of a new cluster, whose first command begins an epoch
 *       ({@code Restoration#begin}). {@code EpochPosition} and {@code LockInstanceNames} protect locks.
 *   <li>A log that cannot be written ends the process at once ({@code Fatal#end}); the exit code says why.
 *   <li>{@code StandbyCheck} and {@code TakeoverRecord} end a node whose site was replaced, also before the replica starts.
 *   <li>{@code StateComparison} compares state hashes between nodes, and {@code LogDivergence} ends a follower that has
 *       committed another entry than the leader.
 * </ul>
 */
@NullMarked
package dev.muster.server;

import org.jspecify.annotations.NullMarked;
