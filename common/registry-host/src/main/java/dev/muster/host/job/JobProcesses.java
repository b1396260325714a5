// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import dev.muster.host.ProcFiles.HostProcess;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the processes of a job, called its members: the command's first process, the processes that have inherited the job's
 * {@link Mark}, and the children of all these. A process that was found once stays a member, whatever it does. Not thread-safe.
 */
final class JobProcesses {
    /** The maximum number of scans of the process table in one search. Other programs may keep starting processes. */
    private static final int LISTINGS = 20;

    private final ProcessTable table;
    private final Mark mark;
    private final long notBefore;
    private final Map<Long, HostProcess> members = new TreeMap<>();

    /** The process ids that were already examined. Skipping them means that a search on a quiet host reads only the members. */
    private final Set<Long> examined = new HashSet<>();

    /** Creates an empty set of members. Processes that started before {@code notBefore} are not considered. */
    JobProcesses(ProcessTable table, Mark mark, long notBefore) {
        this.table = table;
        this.mark = mark;
        this.notBefore = notBefore;
    }

    /** Adds the first process, which may not have the mark yet. */
    void add(long id) {
        table.find(id).ifPresent(process -> members.put(id, process));
        examined.clear();
    }

    /** Returns the members that have not ended. */
    List<HostProcess> find() {
        for (HostProcess known : List.copyOf(members.values())) {
            table.find(known.id())
                    .filter(process -> process.started() == known.started())
                    .ifPresentOrElse(process -> members.put(known.id(), process), () -> members.remove(known.id()));
        }
        if (members.isEmpty()) {
            // Examine all processes again before reporting that none is left. That result releases the lock, and
            // process ids are reused.
            examined.clear();
        }
        // List again until nothing is new: a process can fork and exit between being listed and being examined.
        int listings = 1;
        while (examineNewProcesses() && listings < LISTINGS) {
            listings++;
        }
        return List.copyOf(members.values());
    }

    /** Examines the processes that are new since the last listing, and adds the members among them. Returns whether any process was new. */
    private boolean examineNewProcesses() {
        Set<Long> ids = table.ids();
        examined.retainAll(ids);
        List<HostProcess> candidates = new ArrayList<>();
        boolean any = false;
        for (long id : ids) {
            if (examined.add(id)) {
                any = true;
                table.find(id).filter(process -> process.started() >= notBefore).ifPresent(candidates::add);
            }
        }
        candidates.removeIf(process -> addIf(isChild(process) || table.hasMark(process.id(), mark), process));
        boolean grown = true;
        while (grown) {
            grown = candidates.removeIf(process -> addIf(isChild(process), process));
        }
        return any;
    }

    private boolean isChild(HostProcess process) {
        return members.containsKey(process.parent());
    }

    private boolean addIf(boolean isMember, HostProcess process) {
        if (isMember) {
            members.put(process.id(), process);
        }
        return isMember;
    }
}
