// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

/** The decision after a memory error: a larger size for the next instance, or a reason for not growing. */
public sealed interface MemoryGrowth {
    /**
     * The next instance gets a larger size.
     *
     * @param option the option that sets the size
     * @param fromBytes the old size
     * @param toBytes the new size
     */
    record Grown(MemoryOption option, long fromBytes, long toBytes) implements MemoryGrowth {}

    /**
     * The size does not grow.
     *
     * @param reason a constant for incident texts
     * @param text the problem, the expected value and the remedy
     */
    record Refused(Reason reason, String text) implements MemoryGrowth {}

    /** The reason for not replacing an instance after a memory error. */
    enum Reason {
        /** The maximum number of replacements did not solve the problem. */
        MAX_RESTARTS,
        /** The size has reached its cap. */
        MAX_SIZE,
        /** The host has too little memory for a second, larger instance. */
        NO_HOST_MEMORY,
        /** No memory option of the JVM prevents this kind of error. */
        NO_KNOB,
        /** The present size is unknown, so the new size cannot be calculated. */
        UNKNOWN_SIZE,
        /** A replacement would interrupt a process that has survived a stack overflow. */
        NO_OVERLAP,
        /** The last replacement at the same size is too recent. */
        TOO_SOON,
        /**
         * The program needs about as much memory as its limit right after its start, so a new process would not help.
         */
        NEEDED_AT_START,
        /** Without the registry, callers would not learn the port of a successor. */
        NO_REGISTRY
    }
}
