// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.IdleJvm;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.Waiting;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures what it costs to watch idle JVMs. The keeper counts as the server, and the JVMs count as its clients. No
 * registry and no probe runs during the measurement.
 */
final class KeeperSuite implements Suite {
    private static final int UNITS = 20;
    private static final Duration LONGEST_START = Duration.ofMinutes(1);

    @Override
    public List<String> workloads() {
        return List.of("keeper with " + UNITS + " idle JVMs");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(time(scale));
    }

    private static Duration time(Scale scale) {
        return scale.time().multipliedBy(5);
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        Path folder = trial.emptyFolder();
        Path data = folder.resolve("data");
        String launcher = MusterCluster.launcherOf(trial.kind());
        List<String> command = List.of(
                launcher, "keeper", "run", "--manifests=" + manifests(folder), "--data=" + data, "--endpoints=none");
        Node keeper = Node.start(Node.Machine.JVM, "keeper", folder.resolve("keeper.log"), Map.of(), command);
        try {
            for (int unit = 0; unit < UNITS; unit++) {
                Path state = data.resolve("units/idle-" + unit + ".state");
                Waiting.until(
                        state + " is ready",
                        LONGEST_START,
                        () -> Files.readString(state).contains("\"READY\""));
            }
            TimeUnit.NANOSECONDS.sleep(trial.scale().warmUp().toNanos());
            measure(trial, keeper);
        } finally {
            List<ProcessHandle> units = keeper.children();
            keeper.stop();
            units.forEach(ProcessHandle::destroy);
        }
    }

    private void measure(Trial trial, Node keeper) throws IOException, InterruptedException {
        List<ProcessHandle> units = keeper.children();
        double unitsBefore = cpuSeconds(units);
        CpuUsage cpu = CpuUsage.start(keeper);
        TimeUnit.NANOSECONDS.sleep(time(trial.scale()).toNanos());
        if (!keeper.isAlive() || units.stream().filter(ProcessHandle::isAlive).count() != UNITS) {
            throw new IOException("the keeper or one of its units has ended; see " + trial.folder());
        }
        Figures figures = Figures.of(Figure.IDLE_CPU_PER_MINUTE, cpu.serversPerMinute())
                .and(Figure.CLIENT_SECONDS, cpuSeconds(units) - unitsBefore)
                .and(Figure.RESIDENT_MEGABYTES, keeper.residentMegabytes());
        trial.report(workloads().get(0), cpu.profile(figures, 0));
    }

    private static double cpuSeconds(List<ProcessHandle> processes) {
        return processes.stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToDouble(time -> time.toMillis() / 1e3)
                .sum();
    }

    /** Each unit has a probe, so that it becomes ready only when its JVM runs. */
    private static Path manifests(Path folder) throws IOException, URISyntaxException {
        Path classes = Path.of(IdleJvm.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path manifests = Files.createDirectory(folder.resolve("manifests"));
        Files.setPosixFilePermissions(manifests, PosixFilePermissions.fromString("rwx------"));
        for (int unit = 0; unit < UNITS; unit++) {
            String text = """
                    argv: ['%1$s/bin/java', -Xmx32m, -XX:+UseG1GC, -cp, '%2$s', %3$s, '%4$s', %5$d]
                    register: {service: idle, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                    ready: {exec: [/usr/bin/test, -e, '%4$s'], every: 1h}
                    """.formatted(
                            System.getProperty("java.home"),
                            classes,
                            IdleJvm.class.getName(),
                            folder.resolve("started-${port.http}"),
                            ProcessHandle.current().pid());
            Path file = Files.writeString(manifests.resolve("idle-" + unit + ".yaml"), text);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        return manifests;
    }
}
