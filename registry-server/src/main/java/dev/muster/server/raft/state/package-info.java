// SPDX-License-Identifier: Apache-2.0
/**
 * Applies the log to the registry, in a running node and in a recovery.
 *
 * <p>{@code SnapshotScheduler} adapts the settings {@code snapshot.*}. The limit of entries grows in proportion when
 * snapshots are larger than {@code snapshot.bytes}. After a snapshot that is smaller than a quarter of
 * {@code snapshot.bytes}, the next one is due when the log has grown by four times the snapshot's size, and by at least
 * 4 MiB. After one that is larger than {@code snapshot.bytes}, the next one is due when the log has grown by the
 * snapshot's size. A node that stops, or has few writes, also writes a snapshot if the log has grown by at least
 * 256 KiB and by a quarter of the size of the last snapshot. A shutdown waits up to 0.6 s for this snapshot. With few
 * writes, the first member begins after 2 s, and each further one when the snapshot of the one before it should be
 * done.
 *
 * <p>A snapshot is written and read back at 4 MiB/s. It runs at full speed if a caller or a stop waits for it, if the
 * next one is due, or if the log has grown by 4 MiB since its start.
 */
@NullMarked
package dev.muster.server.raft.state;

import org.jspecify.annotations.NullMarked;
