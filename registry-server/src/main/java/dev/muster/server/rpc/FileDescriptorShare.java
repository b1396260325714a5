// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * The share of the file descriptors of the process that each port may use for connections. A quarter remains for the log, other
 * files, and connections to peers. Thread-safe.
 */
public enum FileDescriptorShare {
    CLIENT_PORT(50),
    HTTP_PORT(20),
    DNS_PORT(3),
    MONITORING_PORT(2);

    private final int percent;

    FileDescriptorShare(int percent) {
        this.percent = percent;
    }

    /** Returns the maximum number of connections of the port. Reads the current limit of the process, which can change. */
    public int maxConnections() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : -1;
        // "Unlimited" can be a negative number.
        return limit < 0 ? Integer.MAX_VALUE : (int) (Math.min(Integer.MAX_VALUE, limit) * percent / 100);
    }
}
