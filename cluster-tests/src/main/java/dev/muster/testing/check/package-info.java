// SPDX-License-Identifier: Apache-2.0
/**
 * Checks of a recorded {@link dev.muster.testing.history.History}. Each class checks one guarantee without using clocks
 * or threads, and returns the calls that violate it. Start here: {@link dev.muster.testing.check.Linearizability}.
 *
 * <p>These are the promises:
 *
 * <ul>
 *   <li>{@code Linearizability}: Each instance behaves like one variable: there is an order of all calls that agrees
 *       with time and in which every answer is correct (Wing and Gong 1993, Lowe 2017). Calls with unknown outcome may
 *       have happened or not.
 *   <li>{@code RevisionOrder}: Later calls have higher revisions; no two writes share one.
 *   <li>{@code EventLogCheck}: Each acknowledged write is in the event log once, and each change there has one write as
 *       its cause.
 *   <li>{@code IssuedNumbers}: No number is issued twice; the ledger is complete.
 *   <li>{@code WatchedLists}: Each list that a watch showed is the list of its revision.
 *   <li>{@code LeaseTimes}: No lease ends before its time, none lasts 4 s longer. After a restart of a majority, a
 *       lease that the present leader has not renewed may last for 65 s.
 *   <li>{@code LockHolders}: One client at a time holds a lock, and fencing tokens rise.
 *   <li>{@code FalseHealth}: After all writes have failed for 15 s, {@code muster status} reports no healthy cluster.
 * </ul>
 *
 * <p>The state hashes of all nodes have to agree at the end. Each clause of each checker has a fixed history that
 * violates it.
 */
@NullMarked
package dev.muster.testing.check;

import org.jspecify.annotations.NullMarked;
