// SPDX-License-Identifier: Apache-2.0
/**
 * What the replay of old logs and backups has to know about their feature levels. No other class compares a level with one below the
 * floor.
 *
 * <p>A node replays each level, but serves only from the floor on. A leader raises an older cluster through the log, so every node applies
 * the same old entries with the old rules, and the raise at the same index. A restore raises a backup before the new epoch begins, so that
 * it gets the protections of the present.
 *
 * <p>Rejected: converting each data directory at the start (a node does not know which entries at the end of its log are committed); a
 * frozen copy of the core for each level (thousands of lines in place of a few dozen branches); an upgrade through an intermediate release
 * (the data of each release has to open).
 */
@NullMarked
package dev.muster.core.replay;

import org.jspecify.annotations.NullMarked;
