// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** How many connections of a port the process has file descriptors for. The log and the peers need some, too. Thread-safe. */
public final class FileDescriptors {
    private FileDescriptors() {}

    /** Returns the maximum for a port that may use one of so many parts. Reads the current limit of the process, which can change. */
    public static int maxConnections(int parts) {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : -1;
        // "Unlimited" can be a negative number.
        return limit < 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, limit / parts);
    }
}
