// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.process;

import dev.muster.host.ProcFiles;
import dev.muster.host.ProcFiles.HostProcess;
import dev.muster.host.rights.UserIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the processes of this host from {@code /proc}. Zombies without threads count as ended. Thread-safe. */
public final class Processes {
    private static final Path PROC = Path.of("/proc");
    private static final String OOM_KILLS = "oom_kill ";
    private static final String AVAILABLE = "MemAvailable:";
    private static final int KIB_BITS = 10;

    private final ProcFiles proc = new ProcFiles(PROC);
    private final String boot;

    /** Reads the boot id of the host. */
    public Processes() {
        this(readBootId());
    }

    /** Uses this boot id, so that a test can simulate a reboot. */
    public Processes(String boot) {
        this.boot = boot;
    }

    private static String readBootId() {
        try {
            return Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("/proc cannot be read (expected: Linux)", e);
        }
    }

    /** The boot id of the host, which changes at each reboot. */
    public String bootId() {
        return boot;
    }

    /** The process that has this process id now; empty if there is none. */
    public Optional<ProcessId> find(long pid) {
        return proc.find(pid).map(stat -> new ProcessId(boot, pid, stat.started()));
    }

    /** Whether this exact process exists, stopped or running. */
    public boolean isAlive(ProcessId id) {
        return find(id.pid()).filter(id::equals).isPresent();
    }

    /** Whether the process exists and SIGSTOP has stopped it. */
    public boolean isStopped(ProcessId id) {
        return isAlive(id) && proc.find(id.pid()).filter(HostProcess::paused).isPresent();
    }

    /** Whether the keeper runs as root, and the process does not or has ended. */
    public boolean hasFewerRights(ProcessId id) {
        return UserIds.hasFewerRights(id.pid());
    }

    /** Whether the process is a Java virtual machine. */
    public boolean isJvm(ProcessId id) {
        try (Stream<String> maps = Files.lines(PROC.resolve(id.pid() + "/maps"), StandardCharsets.ISO_8859_1)) {
            return maps.anyMatch(line -> line.endsWith("/libjvm.so"));
        } catch (IOException | UncheckedIOException e) {
            return false;
        }
    }

    /** All processes of a session. The session id is the process id of its leader. */
    public List<ProcessId> findSession(long session) {
        return findAll(stat -> stat.session() == session);
    }

    /** The session of a process; 0 if the process has ended. */
    public long sessionOf(ProcessId id) {
        return proc.find(id.pid()).map(HostProcess::session).orElse(0L);
    }

    /** The process id of the parent; 0 if the process has ended. */
    long parentPid(ProcessId id) {
        return proc.find(id.pid()).map(HostProcess::parent).orElse(0L);
    }

    /** The processes whose environment contains this {@code NAME=value} line, the oldest one first. */
    public List<ProcessId> findMarked(String line) {
        return findAll(stat -> proc.environment(stat.id()).contains(line)).stream()
                .sorted(Comparator.comparingLong(ProcessId::startTicks))
                .toList();
    }

    /** The processes whose environment has a {@code NAME=value} line that matches. */
    public List<ProcessId> findWithVariable(Predicate<String> line) {
        return findAll(stat -> proc.environment(stat.id()).stream().anyMatch(line));
    }

    /** The variables with which a process was started, as far as it has not overwritten them. */
    public Map<String, String> environment(ProcessId id) {
        return proc.environment(id.pid()).stream()
                .map(line ->
                        new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (first, second) -> first));
    }

    /** The current time in clock ticks since boot, which is the lowest start time that a new process can get. */
    long nowTicks() throws IOException {
        // The uptime has two decimals, and a tick is 1/100 s on all architectures that the JDK supports.
        String uptime = Files.readString(PROC.resolve("uptime"));
        return Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
    }

    /** The memory of the host in bytes; 0 if unknown. */
    public long totalMemory() {
        return figure("meminfo", "MemTotal:") << KIB_BITS;
    }

    /** The number of processes that the kernel's OOM killer has killed since boot; 0 if unknown. */
    public long oomKills() {
        return figure("vmstat", OOM_KILLS);
    }

    /** The memory that host and cgroup have left for a new process, in bytes; 0 if unknown. */
    public long availableMemory() {
        return Math.min(
                figure("meminfo", AVAILABLE) << KIB_BITS,
                CgroupMemory.room(PROC.resolve("self")).orElse(Long.MAX_VALUE));
    }

    /**
     * The anonymous resident memory (RssAnon) of a process in bytes; 0 if unknown. Unlike {@link ResidentMemory}, it
     * does not block.
     */
    public long privateMemory(long pid) {
        return figure(pid + "/status", "RssAnon:") << KIB_BITS;
    }

    private static long figure(String file, String label) {
        try (Stream<String> lines = Files.lines(PROC.resolve(file))) {
            return lines.filter(line -> line.startsWith(label))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException | UncheckedIOException e) {
            return 0;
        }
    }

    private List<ProcessId> findAll(Predicate<HostProcess> filter) {
        return proc.ids().stream()
                .sorted()
                .flatMap(pid -> proc.find(pid).stream())
                .filter(filter)
                .map(stat -> new ProcessId(boot, stat.id(), stat.started()))
                .toList();
    }
}
