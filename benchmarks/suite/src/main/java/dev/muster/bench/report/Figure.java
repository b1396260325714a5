// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

/** The kinds of measured values, with their units. */
public enum Figure {
    /** Acknowledged operations. */
    OPERATIONS_PER_SECOND("ops/s", Better.HIGHER),
    /** Events that reached a watcher with their own revision, summed over all watchers. */
    EVENTS_PER_SECOND("events/s", Better.HIGHER),
    /** Acquisitions of a lock by another contender than the last holder. */
    HAND_OVERS_PER_SECOND("hand-overs/s", Better.HIGHER),
    /** All acquisitions of a lock. */
    ACQUISITIONS_PER_SECOND("acquired/s", Better.HIGHER),
    /** By how much the fewest acquisitions of a contender are below the most. 100 if a contender had none. */
    SPREAD_PERCENT("spread %", Better.LOWER),
    /** The median latency. */
    P50_MILLIS("p50 ms", Better.LOWER),
    /** By how many times the median latency is longer than with a tenth of the data. */
    GROWTH("growth", Better.LOWER),
    /** The median latency with a tenth of the data. */
    SMALL_P50_MILLIS("small p50 ms", Better.LOWER),
    /** The latency of operations, or the delay from the start of a write to its event. */
    P99_MILLIS("p99 ms", Better.LOWER),
    /** The latency of operations. */
    P999_MILLIS("p99.9 ms", Better.LOWER),
    /** The longest latency. */
    LONGEST_MILLIS("longest ms", Better.LOWER),
    /** The longest time between two consecutive acknowledged writes around a fault. */
    GAP_MILLIS("gap ms", Better.LOWER),
    /** The same with the best writer that the benchmark has for the system. */
    BEST_GAP_MILLIS("best gap ms", Better.LOWER),
    /** The same of the median writer among many. */
    MEDIAN_GAP_MILLIS("p50 gap ms", Better.LOWER),
    /** The total time. */
    SECONDS("seconds", Better.LOWER),
    /** The total time of the first run, in which the servers are not warm. */
    FIRST_SECONDS("first s", Better.LOWER),
    /** The part of the total time after all nodes were ready. */
    SERVING_SECONDS("serving s", Better.LOWER),
    /** The part of the total time after all nodes accepted connections. */
    LISTENING_SECONDS("listening s", Better.LOWER),
    /** The whole CPU time of the servers. */
    SERVER_SECONDS("srv s", Better.LOWER),
    /** The CPU time of a server for one TLS handshake. */
    HANDSHAKE_MILLIS("handshake ms", Better.LOWER),
    /** The whole CPU time of the clients. */
    CLIENT_SECONDS("cli s", Better.LOWER),
    /** CPU time per minute of the node that has used the most. */
    BUSIEST_CPU_PER_MINUTE("busiest s/min", Better.LOWER),
    /** Open connections of each client. */
    CONNECTIONS("connections", Better.LOWER),
    /** Leases that ended although their clients were alive. */
    ENDED_LEASES("leases ended", Better.LOWER),
    /** Elections with a winner, after the first. */
    LEADER_CHANGES("new leaders", Better.LOWER),
    /** CPU time of the servers for 100,000 operations or events. */
    SERVER_CPU("srv s/100k", Better.LOWER),
    /** CPU time of the client for 100,000 operations or events. */
    CLIENT_CPU("cli s/100k", Better.LOWER),
    /** CPU time of the servers per minute. */
    SERVER_CPU_PER_MINUTE("srv s/min", Better.LOWER),
    /** CPU time of the servers per minute without load. */
    IDLE_CPU_PER_MINUTE("idle s/min", Better.LOWER),
    /** The share of the JIT compilers in the CPU time of the servers during the measurement. */
    SERVER_COMPILER_PERCENT("srv JIT %", Better.LOWER),
    /** The same of the load generator. */
    CLIENT_COMPILER_PERCENT("cli JIT %", Better.LOWER),
    /** The time until the JIT compilers had settled, or the longest warm-up if they had not. */
    WARM_UP_SECONDS("warm-up s", Better.LOWER),
    /** Resident memory, the mean of the nodes. */
    RESIDENT_MEGABYTES("RSS MB/node", Better.LOWER),
    /** Live heap after a full garbage collection, the mean of the nodes. */
    HEAP_MEGABYTES("heap MB/node", Better.LOWER),
    /** The highest resident memory of the process that runs health checks. */
    CHECKER_MEGABYTES("checker RSS MB", Better.LOWER),
    /** Live heap of a mirror after a full garbage collection. */
    MIRROR_MEGABYTES("mirror heap MB", Better.LOWER),
    /** Changes of the registry. */
    REVISIONS("revisions", Better.LOWER),
    /** Failed operations. */
    FAILURES("failed", Better.LOWER);

    private final String title;
    private final Better better;

    /** Whether higher or lower values are better. */
    enum Better {
        HIGHER,
        LOWER
    }

    Figure(String title, Better better) {
        this.title = title;
        this.better = better;
    }

    /** The column title in the table. */
    public String title() {
        return title;
    }

    /** How many times {@code value} is better than {@code other}. */
    double ratio(double value, double other) {
        return better == Better.HIGHER ? value / other : other / value;
    }
}
