// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.ProcFiles;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import dev.muster.host.rights.UserIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The process of the node. Read from {@code /proc}, because each command to the keeper would start a JVM, and the keeper may not run. */
record NodeProcess(LocalHost host) {
    private static final ProcFiles PROCESSES = new ProcFiles(HostSystem.PROC);
    private static final String MAIN_CLASS = "dev.muster.server.Main";
    /** A line of {@code /proc/net/tcp} for a socket that listens, with its port and its inode. */
    private static final Pattern LISTENER = Pattern.compile("(?m)^ *\\d+: \\w+:(\\w{4}) \\S+ 0A(?: +\\S+){5} +(\\d+) ");

    /** How far the node has started. */
    enum State {
        NONE,
        /** One of its ports is closed. */
        STARTING,
        LISTENING
    }

    /**
     * Finds the process id of this host's node. The process must name this host's settings file, which excludes other
     * nodes, such as those of a test cluster. Its user is checked too, because any user can start a process with the
     * same arguments.
     */
    Optional<Long> find() throws IOException {
        String settings = host.path(HostFile.SETTINGS).toString();
        for (long pid : new TreeSet<>(PROCESSES.ids())) {
            List<String> arguments = List.of(PROCESSES.read(pid, "cmdline").split("\0", -1));
            if (arguments.contains(MAIN_CLASS)
                    && (arguments.contains(settings) || arguments.contains("--config=" + settings))
                    && hasUserOfNode(pid)
                    && runsJava(pid)) {
                return Optional.of(pid);
            }
        }
        return Optional.empty();
    }

    /**
     * Whether the executable of the process is java. This excludes wrappers such as sudo and runuser, which run as root
     * and have the arguments of a user's command.
     */
    private static boolean runsJava(long pid) {
        try {
            return OwnedFiles.nameOf(Files.readSymbolicLink(HostSystem.PROC.resolve(pid + "/exe")))
                    .startsWith("java");
        } catch (IOException ended) {
            return false;
        }
    }

    /**
     * Whether the process runs as a user that may run the node. That includes the owner of the data directory, because
     * a node that was installed by hand can run as any user.
     */
    private boolean hasUserOfNode(long pid) throws IOException {
        Set<Integer> users = new HashSet<>(Set.of(UserIds.ROOT));
        host.accounts().user(Ownership.NODE).ifPresent(user -> users.add(user.id()));
        if (!host.notes().isSeparate()) {
            host.accounts().user(Ownership.SERVICES).ifPresent(user -> users.add(user.id()));
        }
        String data = NodeSettings.of(host).value("data");
        Path directory = data.startsWith("/") ? Path.of(data) : host.path(HostFile.NODE_DATA);
        if (Files.exists(directory)) {
            users.add(OwnedFiles.ownerOf(directory));
        }
        return UserIds.of(pid).filter(ids -> users.contains(ids.real())).isPresent();
    }

    State state() throws IOException {
        Optional<Long> pid = find();
        if (pid.isEmpty()) {
            return State.NONE;
        }
        Map<String, Integer> ports = portsBySocket();
        int port = NodeSettings.of(host).clientPort();
        // The node opens its client port first. If that port is closed but the process listens on another one, it was
        // started when "peers" had a different port, and counts as listening.
        boolean listens = ports.containsValue(port)
                ? ports.containsValue(port + 1)
                : !Collections.disjoint(ports.keySet(), filesOf(pid.get()));
        return listens ? State.LISTENING : State.STARTING;
    }

    private static Map<String, Integer> portsBySocket() throws IOException {
        Map<String, Integer> ports = new HashMap<>();
        for (String table : List.of("net/tcp", "net/tcp6")) {
            LISTENER.matcher(OwnedFiles.read(HostSystem.PROC.resolve(table)))
                    .results()
                    .forEach(line -> ports.put("socket:[" + line.group(2) + "]", Integer.parseInt(line.group(1), 16)));
        }
        return ports;
    }

    private static Set<String> filesOf(long pid) {
        Set<String> files = new HashSet<>();
        for (String descriptor : Objects.requireNonNullElse(
                HostSystem.PROC.resolve(pid + "/fd").toFile().list(), new String[0])) {
            try {
                files.add(Files.readSymbolicLink(HostSystem.PROC.resolve(pid + "/fd/" + descriptor))
                        .toString());
            } catch (IOException closed) {
                // The process has closed it meanwhile.
            }
        }
        return files;
    }

    /** Whether the process reads the settings of this host. A node in a container has another file under that name. */
    boolean hasOurSettings(long pid) throws IOException {
        Path settings = host.path(HostFile.SETTINGS);
        return OwnedFiles.isSame(HostSystem.PROC.resolve(pid + "/root" + settings), settings);
    }

    static boolean hasEnded(long pid) {
        return PROCESSES.find(pid).isEmpty();
    }
}
