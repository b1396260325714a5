// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import com.sun.management.OperatingSystemMXBean;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Node;
import java.lang.management.ManagementFactory;

/** Measures CPU time of the servers and of this process since its creation. Immutable. */
final class CpuUsage {
    private final Cluster cluster;
    private final double initialServers;
    private final double initialClient = clientNow();
    private final long startNanos = System.nanoTime();

    private CpuUsage(Cluster cluster) {
        this.cluster = cluster;
        this.initialServers = serversNow(cluster);
    }

    static CpuUsage start(Cluster cluster) {
        return new CpuUsage(cluster);
    }

    /** Adds the CPU time of servers and client for 100,000 operations. */
    Figures addTo(Figures figures, long operations) {
        return figures.and(Figure.SERVER_CPU, (serversNow(cluster) - initialServers) / operations * 1e5)
                .and(Figure.CLIENT_CPU, (clientNow() - initialClient) / operations * 1e5);
    }

    /** The CPU time of the servers per minute. */
    double serversPerMinute() {
        return (serversNow(cluster) - initialServers) / (System.nanoTime() - startNanos) * 60e9;
    }

    private static double serversNow(Cluster cluster) {
        return cluster.nodes().stream().mapToDouble(Node::cpuSeconds).sum();
    }

    private static double clientNow() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime() / 1e9;
    }
}
