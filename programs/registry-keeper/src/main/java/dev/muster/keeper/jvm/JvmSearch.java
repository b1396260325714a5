// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.jvm;

import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The JVMs that may be the program of a unit. The search descends only through shells and similar wrappers: a JVM that
 * a server or another JVM has started is a job of that program. Immutable.
 *
 * <p>A JVM below a script counts as the unit's program after 2 s, or earlier if the script exits after a memory error
 * of that JVM. Of several JVMs, the oldest is watched. The keeper also reads a file to which the script redirects the
 * JVM's standard output.
 *
 * @param jvms the unit's own process (the root) if it is a JVM, or else the JVMs below it, oldest first
 * @param otherProgram whether the root is neither a JVM nor a wrapper
 */
public record JvmSearch(List<ProcessId> jvms, boolean otherProgram) {
    /**
     * The names of shells and wrapper programs. It includes the empty name, which a process has for a moment during
     * {@code exec} and at its exit, and the leading hyphen of a login shell.
     */
    private static final Pattern WRAPPER =
            Pattern.compile("|-?(?:ba|da|a|k|mk|z)?sh|busybox|runuser|su|sudo|setpriv|gosu|su-exec|chpst"
                    + "|setsid|env|nice|ionice|nohup|taskset|numactl|time|timeout|flock|tini|dumb-init");

    private static final int MAX_PROCESSES = 64;

    /** Searches the processes that exist now. */
    public static JvmSearch below(Processes processes, ProcessId root) {
        List<ProcessId> jvms = new ArrayList<>();
        Deque<ProcessId> open = new ArrayDeque<>(List.of(root));
        for (int i = 0; i < MAX_PROCESSES && !open.isEmpty(); i++) {
            ProcessId process = open.removeFirst();
            String program = JvmFiles.program(process);
            if (WRAPPER.matcher(program).matches()) {
                children(process).forEach(pid -> processes.find(pid).ifPresent(open::add));
            } else if (program.equals("java") || processes.isJvm(process)) {
                jvms.add(process);
            } else if (process.equals(root)) {
                return new JvmSearch(List.of(), true);
            }
        }
        jvms.sort(Comparator.comparingLong(ProcessId::startTicks));
        return new JvmSearch(List.copyOf(jvms), false);
    }

    private static List<Long> children(ProcessId parent) {
        String file = "task/" + parent.pid() + "/children";
        if (Files.exists(JvmFiles.path(parent, file))) {
            return Stream.of(JvmFiles.PROC.read(parent.pid(), file).split("\\s", -1))
                    .filter(pid -> !pid.isEmpty())
                    .limit(MAX_PROCESSES)
                    .map(Long::valueOf)
                    .toList();
        }
        // Fall back to scanning all processes, because the children file is an optional kernel feature.
        return JvmFiles.PROC.ids().stream()
                .filter(pid -> JvmFiles.PROC
                        .find(pid)
                        .filter(child -> child.parent() == parent.pid())
                        .isPresent())
                .toList();
    }
}
