// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import dev.muster.host.ProcFiles;
import dev.muster.host.ProcFiles.HostProcess;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** The processes of a host with {@code /proc}. Stateless. */
final class LinuxProcesses implements ProcessTable {

    private final ProcFiles proc;

    LinuxProcesses(Path proc) {
        this.proc = new ProcFiles(proc);
    }

    @Override
    public Set<Long> ids() {
        return proc.ids();
    }

    @Override
    public Optional<HostProcess> find(long id) {
        return proc.find(id);
    }

    @Override
    public boolean hasMark(long id, Mark mark) {
        return proc.read(id, "limits").contains(mark.toString())
                || proc.environment(id).stream()
                        .anyMatch(entry -> entry.startsWith(Mark.VARIABLE + "=") && entry.contains(mark.toString()));
    }
}
