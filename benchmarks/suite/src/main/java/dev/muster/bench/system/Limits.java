// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The limits of this machine for connections. Stateless. */
public final class Limits {
    /** Open files that a process needs besides the connections of its clients. */
    private static final int OTHER_FILES = 1_000;

    private static final Path PORT_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    private Limits() {}

    /** How many connections a process can have. Processes that this one starts have the same limit. */
    public static long connectionsOfProcess() {
        return ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getMaxFileDescriptorCount()
                - OTHER_FILES;
    }

    /** Null if a process can have so many connections, all to the same port; otherwise the reason why not. */
    public static @Nullable String missing(int connections) {
        return missing(connections, connectionsOfProcess(), localPorts());
    }

    static @Nullable String missing(int connections, long ofProcess, int localPorts) {
        if (connections > ofProcess) {
            return "a process needs " + (connections + OTHER_FILES) + " open files and may have "
                    + (ofProcess + OTHER_FILES) + "; raise the hard limit (ulimit -Hn), or lower --clients";
        }
        if (connections > localPorts) {
            return connections + " connections to one node need as many local ports, and there are " + localPorts
                    + "; widen net.ipv4.ip_local_port_range, or lower --clients";
        }
        return null;
    }

    private static int localPorts() {
        try {
            // This file answers only the first read, so it needs a buffered one.
            String[] range = Files.readAllLines(PORT_RANGE).get(0).trim().split("\\s+", -1);
            return Integer.parseInt(range[1]) - Integer.parseInt(range[0]) + 1;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
