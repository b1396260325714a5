// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

/** The ports of a node, as offsets from its client port. */
public final class Ports {
    public static final int RAFT_OFFSET = 1;
    public static final int HTTP_OFFSET = 2;
    public static final int DNS_OFFSET = 3;
    public static final int LAST_OFFSET = DNS_OFFSET;

    static final int MAX = 65_535;

    private Ports() {}
}
