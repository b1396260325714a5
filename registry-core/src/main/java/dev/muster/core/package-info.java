// SPDX-License-Identifier: Apache-2.0
/**
 * The registry as a pure function: it maps a state and a command to the next state, a result and events. This package
 * and its subpackages use no clock, thread, file, network or randomness. This package has the state and its limits;
 * {@link dev.muster.core.apply.Registry} changes the state.
 *
 * <h2>The size of the state</h2>
 *
 * <p>Each part of the state keeps the sum of its estimated sizes ({@code HeapBytes}), so {@code RegistryState#usedBytes} needs no
 * iteration. After an operation, {@code QuotaGate#check} compares the draft with the {@code Quota} and rejects growth. A command that
 * creates a revision then trims events and tombstones to their limits. The estimated sizes decide the outcomes of commands, so they
 * must not change within a feature level. {@code StateSizeTest} compares them with the real objects.
 *
 * <p>The catalog derives {@code NamespaceSizes}. {@code NamespaceGate} compares them with the quotas and the baseline
 * in {@code NamespaceShares}, which level 6 adds to the snapshot. The baseline is an earlier version of that persistent
 * map, so taking it copies nothing.
 *
 * <p>Nodes report their heap sizes in their status, and on the leader {@code DefaultQuota#run} proposes
 * {@code SetQuota}.
 *
 * <h2>The size of the history</h2>
 *
 * <p>Historical data does not count against the quota, but has limits that are derived from it:
 *
 * <ul>
 *   <li><b>Removed instances</b> may take a sixteenth of the quota, and the part of the quota that is not used.
 *   <li><b>Settled ranges in the ledgers of keyspaces</b> may take 1/64 of the quota, and what data and removed
 *       instances leave. The longest ledgers are shortened first; their counts stay.
 *   <li><b>Dead services (docs/reference/fleet.md#how-long-a-loss-counts)</b> may take 1/32 of the quota, out of the
 *       share of removed instances.
 *   <li><b>Events in memory</b> may take a sixteenth of the quota. Older events are read from the event files.
 *   <li><b>Results of automatic keys (docs/reference/java.md#retries-of-direct-writes)</b> may take 1/32 of the quota.
 *       A registration counts about 230 bytes, so a quota of 64 MiB has room for about 9,000.
 * </ul>
 *
 * <h2>Reliable instances</h2>
 *
 * <p>{@code InstanceReliability} says whether another instance serves. Without enough other reliable instances, maintenance asks, waits or
 * refuses, and crash detection lets the instance serve until its lease expires. A deployment, which counts the units of one keeper with
 * their shared lease, does not stop the unit. {@code muster apply --prune} warns, and {@code --keep-services} refuses only if no other
 * instance is {@code up}.
 *
 * <h2>A restore takes its position from the clock</h2>
 *
 * <p>A fencing token is the ordinal of the epoch times 2^48 plus a revision, and has to rise across all restores. The
 * clock is the only reference that all restores share ({@code EpochPosition}). Revisit before 2049, or when a restored
 * cluster approaches 9 × 10^11 changes.
 *
 * <p>Rejected: an option (nobody knows the highest ordinal after a disaster); refusing a wrong clock (the registry
 * would stay down).
 *
 * <h2>What the feature levels add to the formats</h2>
 *
 * <ul>
 *   <li>Level 2: to commands, {@code SweepLeases}, changes of access. To the snapshot, ended leases, owners, roles and
 *       principals.
 *   <li>Level 3: to commands, a condition of the registration.
 *   <li>Level 4: to commands, locks, {@code MarkDown}, the acknowledgement of losses; the pause for locks in the first
 *       command of a restored cluster. To the snapshot, holds and budget of locks; that pause, as a lease.
 *   <li>Level 5: to commands, {@code SetQuota}, and the quota in the first command; the start and end of maintenance,
 *       {@code AdvanceMaintenance}. To the snapshot, the quota, maintenance.
 *   <li>Level 6: to commands, suspicions, {@code ChangeKeyspace}, quotas of namespaces. To the snapshot, results of
 *       automatic keys, ceilings of keyspaces, quotas and baselines of namespaces, dead services.
 * </ul>
 *
 * <h2>Who is refused at a full quota</h2>
 *
 * <p>When the use passes 15/16 of the quota, the cluster records the size of each namespace as its <b>baseline</b>. Above the quota, a
 * namespace that is no larger than its baseline, as when pods are replaced, may use half of the quota reserve. One that has grown by at
 * most 1/64 of the quota may use a quarter, and one that has grown more is refused.
 *
 * <p>Leases, sessions and locks belong to a principal. One that leaks them can use only an eighth of the reserve.
 *
 * <h2>Formats</h2>
 *
 * <p>All formats are version 1.
 *
 * <ul>
 *   <li>API, in {@code proto/src/main/proto/muster/v1}: Fields are added, never changed or removed.
 *   <li>Log entry, in {@code EntryCodec}: Magic, CRC, version, cluster, group, count, commands.
 *   <li>Command, in {@code muster/internal/v1/log.proto}: Operation numbers are never reused.
 *   <li>Snapshot, in {@code SnapshotCodec}: Framed sections with CRCs. Unknown required sections are refused, optional
 *       ones skipped.
 *   <li>Backup, in {@code BackupFile}: A snapshot, renamed to its final name after it was read back.
 *   <li>Followed backup, in {@code BackupFolder}, {@code FollowLog}: A snapshot and log entries, each with a CRC and
 *       its chain.
 *   <li>Followed site, in {@code FollowedSite}, {@code SiteContact}: The subdirectory {@code site} of a followed
 *       backup; see docs/reference/files-and-ports.md#files.
 *   <li>Event files, in {@code Segment}: Records with a CRC that covers epoch and sequence number.
 *   <li>Client cache, in {@code DiskCache}: Magic, CRC, time and the list as received. Replaced atomically.
 *   <li>Resume, event tokens, in {@code ResumeToken}, {@code EventToken}: Opaque to clients, with a checksum.
 *   <li>Identity, durable mark, in {@code Identity}, {@code DurableMark}: Checksummed; replaced atomically or written
 *       alternately.
 * </ul>
 *
 * <h2>The log contains the public requests</h2>
 *
 * <p>{@code Command} embeds the request messages of the API, so there is one schema to read and to bound. An unknown
 * field is refused, never dropped, because two releases must not apply an entry differently. Credentials must not be
 * stored, and travel in call metadata.
 *
 * <p>Rejected: internal commands (a second model with its own defaults); effects in the log (the leader would decide on
 * uncommitted state).
 *
 * <h2>Revisions are dense and separate from the Raft index</h2>
 *
 * <p>Within an epoch, equal revisions mean equal states on all nodes.
 *
 * <p>Rejected: the Raft index (has gaps, rises without a change, ends with the log); a counter for each service (cannot
 * say "have you seen my write" across services); random ids (no order).
 */
@NullMarked
package dev.muster.core;

import org.jspecify.annotations.NullMarked;
