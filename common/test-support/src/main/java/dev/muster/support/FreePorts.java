// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import java.util.ArrayList;
import java.util.List;

/**
 * Ports from {@link PortBlock}s that stay reserved until the JVM ends. No port is returned twice, so nothing listens on a
 * port unless its receiver starts it. Thread-safe.
 */
public final class FreePorts {
    private static final int PORTS_PER_BLOCK = PortBlock.MAX_NODES * PortBlock.PORTS_PER_NODE;

    /** The garbage collector would release a block without a reference. */
    private static final List<PortBlock> BLOCKS = new ArrayList<>();

    private static int usedInLastBlock = PORTS_PER_BLOCK;

    private FreePorts() {}

    /** Returns one port. */
    public static int next() {
        return consecutive(1);
    }

    /** Returns the client port of the first of these nodes. Each further node follows ten ports later. */
    public static int forNodes(int nodes) {
        if (nodes < 1 || nodes > PortBlock.MAX_NODES) {
            throw new IllegalArgumentException("nodes: " + nodes + " (expected: 1 to " + PortBlock.MAX_NODES + ")");
        }
        return consecutive(nodes * PortBlock.PORTS_PER_NODE);
    }

    private static synchronized int consecutive(int count) {
        if (usedInLastBlock + count > PORTS_PER_BLOCK) {
            BLOCKS.add(PortBlock.reserve(PortBlock.MAX_NODES));
            usedInLastBlock = 0;
        }
        int first = BLOCKS.get(BLOCKS.size() - 1).port(0) + usedInLastBlock;
        usedInLastBlock += count;
        return first;
    }
}
