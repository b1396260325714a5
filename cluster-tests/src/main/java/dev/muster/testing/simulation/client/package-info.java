// SPDX-License-Identifier: Apache-2.0
/**
 * Simulated applications with real clients. {@link dev.muster.testing.simulation.client.Applications} starts them. Each process has a
 * writer, a registrant, a viewer, a taker of numbers, contenders for locks and candidates. They note what they see in {@code Observations},
 * and {@code Judge} compares that with the {@code Truth}.
 */
@NullMarked
package dev.muster.testing.simulation.client;

import org.jspecify.annotations.NullMarked;
