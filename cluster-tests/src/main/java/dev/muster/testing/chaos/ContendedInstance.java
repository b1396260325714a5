// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

/**
 * The instance of a service that all clients currently write. A new instance replaces it before its history becomes too
 * long for the linearizability check, or has too many unknown outcomes. Thread-safe.
 */
public final class ContendedInstance {
    private static final int CALLS_PER_INSTANCE = 150;
    private static final int UNKNOWN_PER_INSTANCE = 8;

    private final String service;
    private int instance;
    private int calls;
    private int unknown;

    public ContendedInstance(String service) {
        this.service = service;
    }

    String service() {
        return service;
    }

    /** Returns the id of the instance for the next call. */
    public synchronized String nextId() {
        if (calls >= CALLS_PER_INSTANCE || unknown >= UNKNOWN_PER_INSTANCE) {
            instance++;
            calls = 0;
            unknown = 0;
        }
        calls++;
        return "i" + instance;
    }

    /** Records a call with an unknown outcome. */
    public synchronized void unknown() {
        unknown++;
    }
}
