// SPDX-License-Identifier: Apache-2.0
/**
 * The recent log entries of a node, for clients outside the cluster that follow its log. Start here:
 * {@link dev.muster.server.backup.EntryTail}.
 *
 * <p>{@code Backups/Follow} streams a state and then each entry. {@code EntryTail} keeps the last 8 MiB; a client that
 * was away longer gets a whole state.
 *
 * <p>{@code CriticalChanges} derives what a backup has to contain: a revision from the events, and a fingerprint from
 * the state, because a busy cluster forgets events. {@code Cluster/Status} tells both on request, without names,
 * because the roles {@code backup} and {@code keeper} may not list keyspaces. For changes of access it tells a further
 * fingerprint.
 */
@NullMarked
package dev.muster.server.backup;

import org.jspecify.annotations.NullMarked;
