// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.process;

import dev.muster.host.rights.UntrustedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The pid file of a daemon. A stale or forged file may name any process, so file and process have to be younger than the
 * launch, and the process has to belong to the unit's user. Not thread-safe.
 *
 * <p>The keeper reads the file again when the process ends.
 */
public record PidFile(Path path, Processes processes, UnitUser user) {
    private static final int MAX_BYTES = 64;

    /**
     * The point in time just before a program is started, independent of the wall clock.
     *
     * @param boot the boot id of the host
     * @param ticks the clock ticks since the boot
     * @param staleFile the modification time and the content of the pid file at that moment, to recognize a stale file
     */
    public record Launch(String boot, long ticks, String staleFile) {
        /** An unknown launch time. No process counts as started after it. */
        public static final Launch UNKNOWN = new Launch("", 0, "");
    }

    public Launch beforeLaunch() throws IOException {
        return new Launch(processes.bootId(), processes.nowTicks(), version(content()));
    }

    /** The running process that the file names; empty if the file is missing, incomplete, stale or forged. */
    public Optional<ProcessId> read(Launch launch) {
        String content = content();
        if (!content.matches("[0-9]{1,10}") || version(content).equals(launch.staleFile())) {
            return Optional.empty();
        }
        return processes
                .find(Long.parseLong(content))
                .filter(id -> id.boot().equals(launch.boot()) && id.startTicks() >= launch.ticks())
                .filter(user::owns);
    }

    private String version(String content) {
        return path.toFile().lastModified() + " " + content;
    }

    /** The first line of the file, or an empty string if it is unreadable. PostgreSQL writes further lines. */
    private String content() {
        try {
            return new String(UntrustedFiles.HOST.read(path, MAX_BYTES), StandardCharsets.ISO_8859_1)
                    .strip()
                    .lines()
                    .findFirst()
                    .orElse("")
                    .strip();
        } catch (IOException unreadable) {
            return "";
        }
    }
}
