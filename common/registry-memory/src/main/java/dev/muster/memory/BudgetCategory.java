// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import java.util.Locale;

/** The purposes for which a node spends its {@link MemoryBudget}. */
public enum BudgetCategory {
    /** Connections, streams, watches, waiters and short calls. */
    CLIENTS,
    /** Requests that are too large to count as short calls, until they are answered. */
    REQUESTS,
    /** Answers that a client has not taken, and the buffers of connections. */
    ANSWERS,
    /** Data that the node can compute again from its state and its events. */
    CACHES;

    /** The name in metrics and in the log. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
