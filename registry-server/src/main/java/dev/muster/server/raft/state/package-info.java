// SPDX-License-Identifier: Apache-2.0
/**
 * Applies the log to the registry, in a running node and in a recovery.
 *
 * <p>{@code SnapshotScheduler} adapts the settings {@code snapshot.*}. The limit of entries grows in proportion when
 * snapshots are larger than {@code snapshot.bytes}. After a snapshot that is smaller than a quarter of
 * {@code snapshot.bytes}, the next one is due after four times its size, and at least 4 MiB. After one that is larger
 * than {@code snapshot.bytes}, the next one is due when the log has reached its size. A node that stops, or has had few
 * writes for up to 4 s, also writes a snapshot if the log has 256 KiB and a quarter of the size of the last one. A stop
 * waits 0.6 s for it.
 */
@NullMarked
package dev.muster.server.raft.state;

import org.jspecify.annotations.NullMarked;
