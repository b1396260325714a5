// SPDX-License-Identifier: Apache-2.0
/**
 * The memory that a node has for its clients, their requests and responses, and caches. The node and its bridges share
 * these classes. Start with {@link dev.muster.memory.MemoryBudget}.
 *
 * <p>For operators, docs/operating/memory.md describes the quota, the budget and the circuit breaker. The package
 * {@code dev.muster.core} says how the state is counted.
 *
 * <h2>The budget</h2>
 *
 * <p>The budget is three quarters of the heap, less one and a half times the size of the data, and at least a sixteenth
 * of the heap.
 *
 * <ul>
 *   <li><b>Connection:</b> counts as 8 KB. Without room: it is closed before anything is read.
 *   <li><b>Stream, or call that waits for a lock:</b> counts as 2 KB. Without room: {@code UNAVAILABLE} for a stream,
 *       {@code LIMIT} for the call.
 *   <li><b>Watch:</b> counts as 300 bytes; 900 for the first of a service. Without room: {@code LIMIT} for this watch,
 *       or HTTP 429.
 *   <li><b>Other call, session:</b> counts as 2 KB. Without room: {@code LIMIT}, or {@code UNAVAILABLE} for a session.
 *   <li><b>Answer over gRPC:</b> counts as its size, until it is sent. Without room: {@code LIMIT} for a read. A watch
 *       waits. Sessions, event streams and xDS end with {@code UNAVAILABLE} if a message has more than 128 KB.
 *   <li><b>Answer over HTTP of more than 64 KB:</b> counts as 128 KB, or 400 KB with gzip; a list that is in memory
 *       also counts once. Without room: 429 with {@code Retry-After}; in a stream, the event {@code failure}.
 *   <li><b>Answer that a follower forwards:</b> counts as its size, and 128 KB while its client does not read. Without
 *       room: the session's stream ends with {@code UNAVAILABLE}.
 *   <li><b>HTTP request of more than 8 KB, until it is answered:</b> counts as its body and headers. Without room: 429
 *       with {@code Retry-After}.
 *   <li><b>Request over gRPC, while it arrives:</b> counts as its size; at most half of the budget in all. Without
 *       room: the caller with the most waiting bytes is evicted, with a warning in the log.
 *   <li><b>Parsed request, until it is answered:</b> counts as an upper bound of its size. Without room: {@code LIMIT}
 *       or HTTP 429, and nothing is executed. A session is slowed down first, and then its stream ends with
 *       {@code UNAVAILABLE}.
 *   <li><b>Lists of bridges that clients share:</b> counts as at most an eighth of the budget. Without room: the oldest
 *       ones are removed; a longer list is streamed.
 *   <li><b>Overview for the console, the fleet calls (docs/reference/fleet.md) and the metrics of services:</b> counts
 *       as about 220 bytes for each instance, and up to 1.7 KB for each loss; it gets what data, clients and requests
 *       leave. Without room: {@code LIMIT} or HTTP 429; {@code /metrics} answers, with the last totals or NaN.
 * </ul>
 *
 * <p>The first three uses may use three quarters of the budget, so the calls and renewals of admitted clients go on.
 * Requests that count as more than 64 KB may use half of the budget. Smaller requests, and answers of up to 128 KB,
 * have a reserve.
 *
 * <h2>Long answers</h2>
 *
 * <p>An answer that grows with the registry is no copy in the heap. A {@code ListMessage} or a {@code Body} refers to
 * the immutable state, and creates each element when it is written. What remains counts in the {@code MemoryBudget}.
 *
 * <ul>
 *   <li>HTTP: {@code ChunkedResponseSender} creates one chunk after the other, at the speed of the client. {@code ResponseWriter}
 *       closes a client that does not read.
 *   <li>gRPC copies a whole message into buffers outside of the heap. {@code BudgetedCall} counts them until they are
 *       sent. The frame of a watch waits for room.
 *   <li>Connections ({@code BoundedServerChannel}), calls ({@code BudgetInterceptor}), watches and the names of xDS
 *       take a fixed share when they begin.
 *   <li>A request over gRPC counts in {@code ReceiveBufferLimiter} while it arrives. Then {@code ParsedSize} estimates its
 *       objects before they are created, and {@code BudgetedCall} or the {@code FrameMemory} of a session counts them
 *       until the answer.
 *   <li>A request over HTTP counts in {@code RequestMemory} until its exchange ends, and in parsed form in
 *       {@code LocalCalls}. {@code LeaderBuffers} counts what a follower has received for a forwarded call.
 *   <li>The overview of the fleet counts as {@code DerivedDataBudget} while it is built. {@code HostTallies} creates one host
 *       at a time.
 *   <li>Each call that holds memory is in {@code EvictableCalls}, with a task that evicts it ({@code CallAborter}). A refusal
 *       evicts the overdue calls. The {@code CircuitBreaker}, which {@code MemoryMonitor} runs, evicts the largest
 *       ones.
 *   <li>{@code EarlierStates} bounds what slow readers and reads of the past keep of earlier states, and a
 *       {@code SearchQueue} how many searches collect events at once.
 * </ul>
 *
 * <h2>Slow readers and searches</h2>
 *
 * <p>A backup, and a long answer over HTTP, come from the state of the moment at which they began. The node keeps what
 * has been replaced since then. A read of the past computes an earlier state, too, and an explanation holds events. All
 * these readers together may hold a quarter of the heap, or one complete state if that is larger, plus a 32nd of the
 * heap. Only the circuit breaker refuses or ends a single reader.
 *
 * <ul>
 *   <li>A read of the past or an explanation that needs more gets {@code LIMIT}, or HTTP 429.
 *   <li>If changes of the registry exceed the bound, the oldest reader is ended, with a warning in the log: a backup
 *       with {@code UNAVAILABLE}, and an HTTP answer by closing the connection before the end of the body.
 * </ul>
 *
 * <p>A node computes one state of the past at a time, and one explanation for each 128 MB of heap. Up to 64 of each
 * kind wait, and further ones get {@code UNAVAILABLE}.
 *
 * <h2>Answers are written from the state, within one budget</h2>
 *
 * <p>The state is immutable, so an answer can be written from it piece by piece. One budget for all protocols follows
 * the size of the state, because separate bounds add up to more than the heap. It counts estimates: the measured heap
 * includes garbage, and would refuse at random. One forgotten estimate would end a node, so a circuit breaker also
 * measures, and sheds load shortly before the limit.
 *
 * <p>Rejected: pages for lookups (released clients expect whole lists); a limit on the size of answers (data that can
 * be written but not read); a restart at the limit (the same clients would end the next node).
 */
@NullMarked
package dev.muster.memory;

import org.jspecify.annotations.NullMarked;
