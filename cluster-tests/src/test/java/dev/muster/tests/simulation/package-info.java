// SPDX-License-Identifier: Apache-2.0
/**
 * Tests in virtual time, and the contract that ties the simulated log to the real one.
 *
 * <h2>A seeded simulation tests what is above the log</h2>
 *
 * <p>Tests in real time rarely reach the orders of events around a hanging node or a restore. So services take clocks
 * and threads from a {@code Platform} and channels from a {@code NodeConnector}, and can run in virtual time.
 *
 * <p>Rejected: Ratis in virtual time (it has its own threads and clocks); a log that is told who leads (produces
 * histories that Raft cannot); the in-process transport of gRPC (neither delays nor loses messages).
 */
@NullMarked
package dev.muster.tests.simulation;

import org.jspecify.annotations.NullMarked;
