// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;

/**
 * What the decisions about a unit need to know of the host.
 *
 * @param boot the boot id
 * @param totalMemory in bytes
 * @param availableMemory the bytes that a new process can get now
 * @param privateMemory the resident bytes of a process id without its files; 0 if unknown
 * @param lacksRegistry whether no node serves at present, so that no caller would learn of a new port
 */
public record HostFacts(
        String boot,
        long totalMemory,
        LongSupplier availableMemory,
        LongUnaryOperator privateMemory,
        BooleanSupplier lacksRegistry,
        RandomGenerator random) {}
