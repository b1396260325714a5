// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.host.ProcFiles;
import dev.muster.host.rights.UntrustedFiles;
import dev.muster.host.rights.UserIds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Recognizes a keeper whose units run as root unless they name a user. Stateless. */
final class RootKeeperDetector {
    private static final ProcFiles PROC = new ProcFiles(Path.of("/proc"));
    private static final int MAX_PID_BYTES = 18;

    private RootKeeperDetector() {}

    /**
     * Whether the keeper runs as root without {@code --default-user}. Checks the running keeper process or, if there is
     * none, the files that the last keeper has left in the data directory.
     */
    static boolean lacksDefaultUser(Path data) {
        return pid(data).flatMap(RootKeeperDetector::ofProcess).orElseGet(() -> ofFiles(data));
    }

    private static Optional<Long> pid(Path data) {
        Path file = data.resolve("keeper.pid");
        try {
            return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                    ? Optional.of(Long.parseLong(
                            new String(UntrustedFiles.readForUnit(file, MAX_PID_BYTES), StandardCharsets.UTF_8)
                                    .strip()))
                    : Optional.empty();
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static Optional<Boolean> ofProcess(long pid) {
        List<String> words = List.of(PROC.read(pid, "cmdline").split("\0", -1));
        return UserIds.of(pid)
                .filter(ids -> words.contains("dev.muster.keeper.Main") && words.contains("run"))
                .map(ids -> ids.effective() == UserIds.ROOT
                        && words.stream().noneMatch(word -> word.startsWith("--default-user")));
    }

    private static boolean ofFiles(Path data) {
        try {
            return Files.getAttribute(data.resolve("units"), "unix:uid", LinkOption.NOFOLLOW_LINKS)
                            .equals(UserIds.ROOT)
                    && Files.notExists(data.resolve("default-user"), LinkOption.NOFOLLOW_LINKS);
        } catch (IOException noKeeperHasRun) {
            return false;
        }
    }
}
