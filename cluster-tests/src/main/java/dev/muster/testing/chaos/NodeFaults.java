// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static org.awaitility.Awaitility.await;

import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.support.Child;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.WallClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Faults of the resources of a process: processor time, open files, memory and wall clock. Stateless. */
final class NodeFaults {
    /** Pauses the process for nine tenths of the time. */
    private static final String PAUSE_LOOP =
            "while kill -STOP %1$d && sleep 0.09 && kill -CONT %1$d; do sleep 0.01; done 2>/dev/null";

    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");
    private static final int EXTRA_FILES = 2;
    private static final int CONNECTIONS = 8;
    private static final int OUT_OF_MEMORY = 3;
    private static final Duration AHEAD = Duration.ofHours(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private NodeFaults() {}

    /** The process gets a tenth of a processor. */
    static Nemesis.InjectedFault starve(TestNode node) {
        long before = contextSwitches(node.pid());
        Child starving = Child.of("sh", "-c", PAUSE_LOOP.formatted(node.pid())).start(node.log());
        node.allowExit(() -> {
            starving.kill();
            node.resume();
        });
        return Nemesis.injected(node.name(), () -> {
            Nemesis.require(starving.isAlive(), node + " is paused repeatedly");
            return "had a tenth of a processor, " + (contextSwitches(node.pid()) - before)
                    + " context switches of its first thread";
        });
    }

    /** The process may open two further files, and receives eight connections. */
    static Nemesis.InjectedFault runOutOfFiles(TestNode node) {
        long pid = node.pid();
        long before = limit(pid);
        long openFiles = openFiles(pid);
        limit(pid, openFiles + EXTRA_FILES);
        List<Socket> connections = new ArrayList<>();
        node.allowExit(() -> {
            connections.forEach(NodeFaults::close);
            if (node.isUp()) {
                limit(pid, before);
            }
        });
        for (int i = 0; i < CONNECTIONS; i++) {
            connections.add(connect(node.port()));
        }
        return Nemesis.injected(node.name(), () -> {
            if (!node.isUp()) {
                return "ended because it could not open a file";
            }
            Nemesis.require(limit(pid) == openFiles + EXTRA_FILES, node + " may open no more files");
            return "limit of open files " + limit(pid) + ", open files " + openFiles(pid);
        });
    }

    /** The heap is full. */
    static Nemesis.InjectedFault runOutOfMemory(TestNode node) {
        node.allowExit(() -> {});
        MemoryEater.attachTo(node.pid(), node.log().resolveSibling("memory-eater.jar"));
        return Nemesis.injected(node.name(), () -> {
            int code = node.awaitExit(TIMEOUT).code();
            Nemesis.require(code == OUT_OF_MEMORY, "exit code " + OUT_OF_MEMORY + " and not " + code);
            return "ended with " + code + ", out of memory";
        });
    }

    /**
     * The wall clock is two hours ahead of the registry clock, which never goes back. The registry does not accept such
     * a jump at once.
     */
    static Nemesis.InjectedFault shiftClock(TestCluster cluster, TestNode node) {
        WallClock clock = node.clock().orElseThrow();
        MusterClient auditor = cluster.client();
        long before = clockJumps(auditor);
        node.allowExit(() -> clock.shift(Duration.ZERO));
        Duration ahead = AHEAD.multipliedBy(before + 1);
        clock.shift(ahead);
        return Nemesis.injected(node.name(), () -> {
            await("the registry notices").atMost(TIMEOUT).until(() -> clockJumps(auditor) > before);
            return "was " + ahead.toHours() + " h ahead";
        });
    }

    private static long clockJumps(MusterClient auditor) {
        return auditor.events()
                .list(EventQuery.all().types(EventType.CLOCK_JUMP))
                .count();
    }

    private static long limit(long pid) {
        Matcher limit = OPEN_FILES.matcher(read(proc(pid, "limits")));
        if (!limit.find()) {
            throw new AssertionError("no limit of open files of process " + pid);
        }
        return Long.parseLong(limit.group(1));
    }

    private static void limit(long pid, long files) {
        Child.Result setting = Child.of("prlimit", "--pid", Long.toString(pid), "--nofile=" + files + ":")
                .run();
        if (setting.code() != 0) {
            throw new AssertionError("prlimit refused to let process " + pid + " have " + files + " files");
        }
    }

    private static long openFiles(long pid) {
        try (Stream<Path> files = Files.list(proc(pid, "fd"))) {
            return files.count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long contextSwitches(long pid) {
        return read(proc(pid, "status"))
                .lines()
                .filter(line -> line.contains("ctxt_switches"))
                .mapToLong(line ->
                        Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
                .sum();
    }

    private static Path proc(long pid, String file) {
        return Path.of("/proc", Long.toString(pid), file);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Socket connect(int port) {
        try {
            return new Socket(InetAddress.getLoopbackAddress(), port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
