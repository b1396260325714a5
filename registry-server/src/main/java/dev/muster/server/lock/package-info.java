// SPDX-License-Identifier: Apache-2.0
/**
 * What only the leader knows about locks: who waits, and how much time a holder has left. Start with {@link
 * dev.muster.server.lock.LockTable}; {@code LockQueue} makes the decisions.
 *
 * <p>{@code LockTable} passes each call to the {@code LockQueue} of its lock, on the leader. The queue keeps the {@code Waiters}
 * and a {@code HoldTimer}, and decides with the {@code LockState} of the newest state. Grants, releases and expiries are
 * commands, which {@code LockChanges} executes. Renewals and refusals are answered from memory, after
 * {@code TermCommandSubmitter#answerWhenConfirmed}. Grants beyond the {@code EventBudget}, and their releases, have no events.
 */
@NullMarked
package dev.muster.server.lock;

import org.jspecify.annotations.NullMarked;
