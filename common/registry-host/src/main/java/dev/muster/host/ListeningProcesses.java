// SPDX-License-Identifier: Apache-2.0
package dev.muster.host;

import dev.muster.config.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The processes of this host that get the connections to an address. Empty on other systems than Linux. Immutable.
 *
 * @param visible the listening processes that the current user may inspect
 * @param hasHidden whether a listening socket belongs to none of these processes, and therefore to a process of another user
 */
public record ListeningProcesses(List<ProcessHandle> visible, boolean hasHidden) {
    private static final Path PROC = Path.of("/proc");

    public static ListeningProcesses at(HostPort address) {
        Set<String> sockets = socketsAt(address);
        try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
            List<ProcessHandle> holders = all.filter(process -> !Collections.disjoint(openFiles(process), sockets))
                    .toList();
            Set<String> held = holders.stream()
                    .flatMap(process -> openFiles(process).stream())
                    .collect(Collectors.toSet());
            return new ListeningProcesses(holders, !held.containsAll(sockets));
        }
    }

    /** Returns the TCP ports at which a process and its descendants listen, as far as the user may inspect them. */
    public static List<Integer> portsOf(long pid) throws IOException {
        return ListenerTable.portsOf(ProcessHandle.of(pid).stream()
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .flatMap(process -> openFiles(process).stream())
                .collect(Collectors.toSet()));
    }

    /** Returns whether the address belongs to this host. */
    public static boolean isLocal(HostPort address) {
        return !localAddresses(address).isEmpty();
    }

    private static Set<String> socketsAt(HostPort address) {
        try {
            return ListenerTable.read(address.port()).socketsAt(localAddresses(address));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the addresses of a host name that belong to this host. */
    private static List<InetAddress> localAddresses(HostPort address) {
        List<InetAddress> local = new ArrayList<>();
        try {
            for (InetAddress each : InetAddress.getAllByName(address.host())) {
                if (each.isLoopbackAddress()
                        || each.isAnyLocalAddress()
                        || NetworkInterface.getByInetAddress(each) != null) {
                    local.add(each);
                }
            }
            return List.copyOf(local);
        } catch (UnknownHostException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Set<String> openFiles(ProcessHandle process) {
        try (Stream<Path> files = Files.list(PROC.resolve(process.pid() + "/fd"))) {
            return files.map(ListeningProcesses::target).collect(Collectors.toSet());
        } catch (IOException | UncheckedIOException e) {
            // The process has ended or belongs to another user.
            return Set.of();
        }
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException e) {
            return "";
        }
    }
}
