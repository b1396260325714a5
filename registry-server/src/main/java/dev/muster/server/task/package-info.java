// SPDX-License-Identifier: Apache-2.0
/**
 * Background tasks: event loops, and the handling of tasks that throw. Start here: {@link
 * dev.muster.server.task.EventLoop}.
 *
 * <h2>The threads of a node</h2>
 *
 * <p>One thread applies the log, and publishes each immutable state in a volatile field. So no reader needs a lock.
 * Most other mutable data belongs to one {@code EventLoop}; the comment of each class says which threads may use it.
 * The names below are those of a thread dump, without their numbers.
 *
 * <p><b>Never block the apply thread or a thread of connections.</b> The first delays all writes, and the others all
 * clients of that thread. A listener hands its work to its own loop, and returns.
 *
 * <h2>Threads for clients</h2>
 *
 * <ul>
 *   <li>{@code muster-accept} (1): accepts connections of the client port.
 *   <li>{@code muster-io} (one for each CPU, up to 4): TLS and gRPC. Checks requests, and submits commands.
 *   <li>{@code muster-replies} (2): continues calls that have waited, for example for a commit or a leader.
 *   <li>{@code muster-http}, {@code muster-dns} (1 for each port): the connections of these ports.
 *   <li>{@code muster-bridges}, {@code muster-metrics} (on demand): create long responses of the bridges, and pages of
 *       metrics.
 *   <li>{@code muster-backup} (up to 4, on demand): streams one backup.
 * </ul>
 *
 * <h2>Threads for the log</h2>
 *
 * <ul>
 *   <li>{@code muster-group-commit} (1): appends commands that had to wait. The thread that submits a lone command
 *       appends it itself.
 *   <li>{@code ...-SegmentedRaftLogWorker} of Ratis (1): writes and fsyncs the log.
 *   <li>{@code ...-StateMachineUpdater} of Ratis (1): the apply thread: {@code Registry#apply}, and the listeners of
 *       the {@code Replica}.
 *   <li>{@code ...-LogAppenderDaemon} of Ratis (1 for each follower): {@code PeerAppender} sends entries and snapshots.
 *   <li>{@code muster-heartbeat} (1 for each follower): heartbeats and read barriers, which must not wait for a disk.
 *   <li>{@code muster-peers}, {@code muster-peer} (1, and 1 for each connection): accept and read connections of the
 *       Raft port.
 *   <li>{@code muster-leadership} (1): begins and ends the terms of this node, in order, and starts the pings, which
 *       have to go on while the disk hangs.
 *   <li>{@code muster-background} (1): {@code ReplicaWatchdog}, the durable mark, and the schedule of snapshots.
 *   <li>{@code muster-leader-probe}, {@code muster-ping} (1, and up to 64 on demand): failure detection.
 *   <li>{@code muster-group-admin} (up to 16 on demand): gives member changes and leadership transfers to Ratis, which can block.
 *   <li>{@code muster-snapshot-writer} (1): writes a snapshot, and reads it back.
 * </ul>
 *
 * <p>Ratis has further threads for elections, commits and requests.
 *
 * <h2>Event loops</h2>
 *
 * <ul>
 *   <li>{@code muster-lease}: {@code LeaseReaper}, {@code KeepAlives}, {@code CrashDetector}, {@code Sweeper},
 *       {@code ConsulTtlCheckMonitor} and {@code LockTable}: what the leader keeps in memory.
 *   <li>{@code muster-watch}: {@code WatchHub}, and the periodic checks of readiness and access.
 *   <li>{@code muster-events}: {@code EventHistory} and its files.
 *   <li>{@code muster-fleet}: losses and the overview.
 *   <li>{@code muster-explain}: long computations, such as explanations.
 *   <li>{@code muster-reports}: reports of the node for the event log; checks of its membership and of the standby
 *       site.
 *   <li>{@code muster-watch-self}: self-checks, and the default quota.
 *   <li>{@code muster-watch-disk}: the self-checks that can wait for the disk, and {@code StateComparison}.
 *   <li>{@code muster-memory}: {@code MemoryMonitor} with the circuit breaker.
 *   <li>{@code muster-heap-trimmer}: {@code HeapTrimmer}, which shrinks the heap after high load.
 * </ul>
 *
 * <p>The first five come from the {@code Platform}, so the simulation runs them in virtual time.
 */
@NullMarked
package dev.muster.server.task;

import org.jspecify.annotations.NullMarked;
