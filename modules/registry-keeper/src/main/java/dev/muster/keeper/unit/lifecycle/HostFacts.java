// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * What the decisions about a unit need to know of the host.
 *
 * @param boot the boot id
 * @param totalMemory in bytes
 * @param availableMemory the bytes that a new process can get now
 */
public record HostFacts(String boot, long totalMemory, LongSupplier availableMemory, RandomGenerator random) {}
