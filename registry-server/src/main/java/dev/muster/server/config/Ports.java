// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

/** The ports of a node, as offsets from its client port. */
public final class Ports {
    static final int RAFT_OFFSET = 1;
    public static final int HTTP_OFFSET = 2;
    static final int DNS_OFFSET = 3;
    static final int LAST_OFFSET = DNS_OFFSET;

    static final int MAX = 65_535;

    private Ports() {}
}
