// SPDX-License-Identifier: Apache-2.0
/**
 * Runs two operations of one real node in many orders of their threads, and checks the rules of Raft after each. The
 * simulation has no Ratis, and a chaos test cannot stop a single thread, so only these tests find such races.
 *
 * <p>{@code StepLoader} loads the node again, with a call of {@code Trace} at each <b>step</b>: an operation on a lock,
 * a hand-over between threads, or a write of a file. A first run records the steps of an operation. {@code Explorer}
 * then tries two kinds of <b>orders</b>, each with a new node:
 *
 * <ul>
 *   <li>It holds the first operation at one step, lets the second run until it ends or waits, and releases the first.
 *   <li>It also holds the second operation at one step, and releases it after the first has ended or waits. That finds
 *       a check which falls into the middle of the other operation. Both steps enter or leave the server lock of Ratis.
 * </ul>
 *
 * <p>The gate tries a seeded sample of pairs and steps, and {@code -Dtest.scale=full} all orders. {@code -Dinterleaving.pairs}
 * selects pairs by a regular expression, such as {@code APPEND,VOTE}. A failure shows where each thread was held.
 *
 * <p>Not tried: three operations at once, more than two holds, and holds between two reads of memory.
 */
@NullMarked
package dev.muster.server.raft.interleaving;

import org.jspecify.annotations.NullMarked;
