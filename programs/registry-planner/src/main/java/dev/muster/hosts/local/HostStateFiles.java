// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;

/** The state files that {@code hosts.sh} keeps on a host between its commands. All releases of the script read these files. */
public record HostStateFiles(LocalHost host) {
    static final String CONVERTING = "converting";
    static final String SEPARATE = "separate";

    private static final String HOST = "host ";

    String layout() throws IOException {
        return OwnedFiles.read(host.path(HostFile.LAYOUT)).strip();
    }

    boolean isSeparate() throws IOException {
        return layout().equals(SEPARATE);
    }

    /**
     * Records the state of the conversion to separate users. It syncs the disks first, so that all earlier steps are
     * durable before the state is.
     */
    void setLayout(String state) throws IOException {
        String mark = mark();
        host.command("sync").runSilently();
        write(HostFile.LAYOUT, state + "\n");
        markUnfinished(mark);
    }

    /** Returns the marker of an unfinished restore or addition of this host; empty if there is none. */
    String mark() throws IOException {
        return OwnedFiles.read(host.path(HostFile.UNFINISHED))
                .lines()
                .findFirst()
                .orElse("");
    }

    /**
     * Writes the marker of an unfinished command as the first line of its file. On a host with separate users, a second
     * line makes {@code hosts.sh} of release 0.6.0 refuse the host, because that release would make the services' user
     * the owner of the node's and the keeper's data again.
     */
    public void markUnfinished(String mark) throws IOException {
        write(
                HostFile.UNFINISHED,
                mark + "\n"
                        + (host.system().hasOwnUsers()
                                ? "problem it has separate users (expected: the hosts.sh of release 0.7.0 or newer)\n"
                                : ""));
    }

    public void markFinished() throws IOException {
        if (host.system().hasOwnUsers()) {
            markUnfinished("");
        } else {
            Files.deleteIfExists(host.path(HostFile.UNFINISHED));
        }
    }

    /** Returns a line for each host of the cluster. Only the planner understands them. */
    List<String> inventory() throws IOException {
        return OwnedFiles.read(host.path(HostFile.INVENTORY))
                .lines()
                .filter(line -> line.startsWith(HOST))
                .map(line -> line.substring(HOST.length()))
                .toList();
    }

    public boolean hasInventory() {
        return host.system().has(HostFile.INVENTORY);
    }

    public void writeInventory(List<String> hosts) throws IOException {
        host.files()
                .put(
                        HostFile.INVENTORY,
                        hosts.stream()
                                .map(line -> HOST + line + "\n")
                                .collect(Collectors.joining(
                                        "", "# The hosts of this cluster. hosts.sh maintains this file.\n", "")));
    }

    private void write(HostFile file, String text) throws IOException {
        OwnedFiles.write(host.path(file), file.ownership().mode(), text);
    }
}
