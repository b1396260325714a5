// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

/** The prefixes by which commands recognize certain warnings in the status of a node. They must never change. */
public final class NodeWarnings {
    /** The node has a fault for which a leader steps down. */
    public static final String UNFIT = "it is not fit to lead: ";

    /** The node leads with a fault that stops all writes. */
    public static final String REFUSES_WRITES = "it leads, and refuses all writes: ";

    private NodeWarnings() {}
}
