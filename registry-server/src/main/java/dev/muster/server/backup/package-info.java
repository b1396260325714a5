// SPDX-License-Identifier: Apache-2.0
/**
 * The recent log entries of a node, for clients outside the cluster that follow its log. Start here:
 * {@link dev.muster.server.backup.EntryTail}.
 *
 * <p>{@code Backups/Follow} streams a state and then each entry. {@code EntryTail} keeps the last 8 MiB; a client that
 * was away longer gets a whole state.
 *
 * <p>{@code CriticalChanges} defines the changes that a restore must not lose, such as those of
 * keyspaces. It derives from the events which revision a backup needs. Because a busy cluster soon discards events, it also computes a
 * fingerprint of the state. {@code Cluster/Status} returns both on request. It names no keyspaces, because the roles
 * {@code backup} and {@code keeper} may not list them. A second fingerprint covers the access rules.
 */
@NullMarked
package dev.muster.server.backup;

import org.jspecify.annotations.NullMarked;
