// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import com.sun.management.OperatingSystemMXBean;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Crowd;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.ThreadTimes;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Measures CPU time of the servers and of the clients since its creation, also by kind of thread. Immutable. */
final class CpuUsage {
    private final List<Reading> servers;
    private final List<Reading> clients;
    private final long startNanos;

    /** A process, and what it had used at the start. */
    private record Reading(
            String name,
            DoubleSupplier seconds,
            Supplier<ThreadTimes> threads,
            ThreadTimes firstThreads,
            double firstSeconds) {
        static Reading of(String name, DoubleSupplier seconds, Supplier<ThreadTimes> threads) {
            return new Reading(name, seconds, threads, threads.get(), seconds.getAsDouble());
        }

        static Reading of(Node node) {
            return of(node.name(), node::cpuSeconds, node::threadTimes);
        }

        static Reading ofThisProcess() {
            OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
            return of(
                    "benchmark",
                    () -> system.getProcessCpuTime() / 1e9,
                    () -> ThreadTimes.of(ProcessHandle.current().pid()));
        }

        List<ThreadTimes.Usage> usedByKind() {
            return threads.get().since(firstThreads);
        }

        double used() {
            return seconds.getAsDouble() - firstSeconds;
        }
    }

    private CpuUsage(List<Reading> clients, List<Node> servers) {
        this.clients = clients;
        this.servers = servers.stream().map(Reading::of).toList();
        this.startNanos = System.nanoTime();
    }

    /** Starts to measure clients that run in this process. */
    static CpuUsage start(Cluster cluster) {
        return new CpuUsage(List.of(Reading.ofThisProcess()), cluster.nodes());
    }

    /** The same for a single server. */
    static CpuUsage start(Node server) {
        return new CpuUsage(List.of(Reading.ofThisProcess()), List.of(server));
    }

    /** Starts to measure clients that run in other processes. */
    static CpuUsage start(Cluster cluster, Crowd crowd) {
        return new CpuUsage(crowd.processes().stream().map(Reading::of).toList(), cluster.nodes());
    }

    /** Starts to measure one client that is a process of its own. */
    static CpuUsage start(Cluster cluster, Node client) {
        return new CpuUsage(List.of(Reading.of(client)), cluster.nodes());
    }

    /** Adds the CPU time of servers and clients for 100,000 operations, and the profile. */
    Figures addTo(Figures figures, long operations) {
        return profile(
                figures.and(Figure.SERVER_CPU, used(servers) / operations * 1e5)
                        .and(Figure.CLIENT_CPU, used(clients) / operations * 1e5),
                operations);
    }

    /** Adds the whole CPU time of servers and clients, and the profile. */
    Figures addTotalsTo(Figures figures, long operations) {
        return profile(
                figures.and(Figure.SERVER_SECONDS, used(servers)).and(Figure.CLIENT_SECONDS, used(clients)),
                operations);
    }

    /** Adds the share of the JIT compilers in the CPU time of the servers and of the clients. */
    Figures addCompilersTo(Figures figures) {
        return figures.and(Figure.SERVER_COMPILER_PERCENT, serverCompilerPercent())
                .and(Figure.CLIENT_COMPILER_PERCENT, clientCompilerPercent());
    }

    double serverCompilerPercent() {
        return compilerPercent(servers);
    }

    double clientCompilerPercent() {
        return compilerPercent(clients);
    }

    private static double compilerPercent(List<Reading> processes) {
        return ThreadTimes.compilerPercent(processes.stream()
                .flatMap(process -> process.usedByKind().stream())
                .toList());
    }

    /** The whole CPU time of the clients. */
    double clientSeconds() {
        return used(clients);
    }

    /** The CPU time of the servers per minute. */
    double serversPerMinute() {
        return used(servers) / seconds() * 60;
    }

    /** The CPU time per minute of the server that has used the most. */
    double busiestPerMinute() {
        return servers.stream().mapToDouble(Reading::used).max().orElseThrow() / seconds() * 60;
    }

    /** Adds the CPU time of each kind of thread in each process. Without operations, it counts for each second. */
    Figures profile(Figures figures, long operations) {
        double seconds = seconds();
        double units = operations > 0 ? operations : seconds;
        String unit = operations > 0 ? "op" : "s";
        StringBuilder text =
                new StringBuilder(String.format(Locale.ROOT, "%.2f s, %d operations%n", seconds, operations));
        for (Reading process : Stream.concat(servers.stream(), clients.stream()).toList()) {
            List<ThreadTimes.Usage> kinds = process.usedByKind();
            double living =
                    kinds.stream().mapToDouble(ThreadTimes.Usage::seconds).sum();
            long runs = kinds.stream().mapToLong(ThreadTimes.Usage::runs).sum();
            double all = Math.max(living, process.used());
            text.append(String.format(
                    Locale.ROOT,
                    "%n%-24s %10s %8s %12s %12s%n",
                    process.name(),
                    "ms",
                    "%",
                    "us/" + unit,
                    "runs/" + unit));
            Stream.of(
                            List.of(new ThreadTimes.Usage("all", all, runs)),
                            kinds,
                            List.of(new ThreadTimes.Usage("threads that have ended", all - living, 0)))
                    .flatMap(List::stream)
                    .forEach(usage -> text.append(String.format(
                            Locale.ROOT,
                            "%-24s %10.1f %8.1f %12.2f %12.2f%n",
                            usage.kind(),
                            usage.seconds() * 1e3,
                            all == 0 ? 0 : usage.seconds() / all * 100,
                            usage.seconds() * 1e6 / units,
                            usage.runs() / units)));
        }
        return figures.profile(text.toString());
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private static double used(List<Reading> processes) {
        return processes.stream().mapToDouble(Reading::used).sum();
    }
}
