// SPDX-License-Identifier: Apache-2.0
/**
 * Detects memory errors of other JVMs, and calculates larger memory sizes. Start here: {@link
 * dev.muster.keeper.memory.MemoryWatch} and {@link dev.muster.keeper.memory.MemorySizing}.
 *
 * <p>{@code MemoryWatch} has one thread for each process of a unit. The package {@code keeper.jvm} provides access to a
 * JVM, and {@code keeper.heap} analyzes its heap samples without I/O. What is detected is listed in
 * docs/reference/memory-errors.md#what-is-detected.
 *
 * <h2>Sources</h2>
 *
 * <ul>
 *   <li>{@code MemoryProbe} reads {@code VM.events} and {@code VM.info} over the attach socket. This source shows each
 *       error that the JVM has thrown.
 *   <li>{@code CounterFile} reads {@code hsperfdata}, found through the JVM's mappings and kept open. This source shows
 *       heap and collections, also during a pause and after the exit.
 *   <li>{@code LogFollower} reads the output, at most the last MiB in each read. This source shows stack traces, and
 *       errors that end the JVM.
 * </ul>
 *
 * <p>{@code ErrorLedger} merges these sources. An answer of the JVM confirms or refutes all errors that were logged
 * before. Without an answer, {@code LoggedError} decides whether an error is genuine by the form of the line, its age,
 * the exit code, and recent full collections. An error that was reported from the log is subtracted from the JVM's next
 * counters. A stack trace within 10 s after a report is taken for the reported error.
 *
 * <p>The counters of {@code VM.info} give the number of errors, and the ring buffer of {@code VM.events} gives their
 * kinds. If the counters are ahead, {@code MemoryProbe} reads the ring buffer again. HEAP, THREADS and ARRAY_SIZE share
 * a counter: such an error counts as HEAP if other exceptions have overwritten its entry.
 *
 * <p>A JVM executes one command at a time, and its socket queues six more. Commands that have timed out stay in that
 * queue, so {@code AttachedJvm} waits for a free slot.
 *
 * <h2>Rejected alternatives</h2>
 *
 * <ul>
 *   <li>The counters alone for leaks: old garbage and soft references look like live data.
 *   <li>Waiting for full collections: G1 has its first one when more than 90% of the heap are live.
 *   <li>{@code GC.class_histogram -all}, which needs no collection: it still stops the JVM, and counts garbage.
 *   <li>Early detection with ZGC: its counters include what was allocated during a cycle, and a histogram would cause
 *       the pause that its users avoid.
 *   <li>Mapping {@code hsperfdata}: a truncated file would raise SIGBUS in the keeper.
 *   <li>{@code -Xlog:exceptions}: it writes 30,000 lines for one stack overflow.
 *   <li>{@code -XX:OnOutOfMemoryError}: it acts once, and not for stacks or direct buffers.
 *   <li>The flight recorder, an agent: the first misses errors that the JVM creates, and the second slows every
 *       exception.
 * </ul>
 */
@NullMarked
package dev.muster.keeper.memory;

import org.jspecify.annotations.NullMarked;
