// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class TimedJobTest {
    /** Starts a child in its own group and one in a new session, and waits until both run. */
    private static final String CHILDREN = """
        cd "$0"; sleep 60 >/dev/null 2>&1 & echo $! >group
        setsid sh -c 'echo $$ >session; exec sleep 60' >/dev/null 2>&1 &
        until [ -s session ]; do sleep 0.01; done
        """;

    @TempDir
    private Path folder;

    @Test
    void anEndInTimeKillsTheGroupAndLeavesANewSession() throws IOException {
        assertThat(run("exit 3", Duration.ofMinutes(1))).hasValue(3);

        await().until(() -> !runs("group"));
        assertThat(runs("session")).isTrue();
        ProcessHandle.of(id("session")).ifPresent(ProcessHandle::destroyForcibly);
    }

    /** The guard begins its time first, so it usually acts before this process, as it does during a stall. */
    @Test
    void theLimitKillsEverythingAndGivesNoExitCode() {
        assertThat(run("wait", Duration.ofSeconds(3))).isEmpty();

        await().until(() -> !runs("group") && !runs("session"));
    }

    private OptionalInt run(String end, Duration limit) {
        return TimedJob.run(List.of("sh", "-c", CHILDREN + end, folder.toString()), limit);
    }

    private boolean runs(String child) throws IOException {
        return ProcessTable.ofThisHost().find(id(child)).isPresent();
    }

    private long id(String child) throws IOException {
        return Long.parseLong(Files.readString(folder.resolve(child)).strip());
    }
}
