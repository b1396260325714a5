// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Release;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The commands of one release control a running keeper of the other one. */
@Tag("system")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class EarlierKeeperCommandsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String MANIFEST = "{argv: [/bin/sleep, %d], copies: 2, trial: 100ms}";

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private Release commands;
    private int runs;

    @Test
    void previousCommandsControlThisKeeper() throws IOException, InterruptedException {
        control(EarlierRelease.previous(), Release.current());
    }

    @Test
    void theseCommandsControlThePreviousKeeper() throws IOException, InterruptedException {
        control(Release.current(), EarlierRelease.previous());
    }

    private void control(Release client, Release keeper) {
        commands = client;
        host.manifest("web", MANIFEST.formatted(600));
        host.keeper(keeper, List.of("none"));
        await("both copies are ready")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> host.send("{\"do\": \"ps\"}").matches("(?s)(.*\"phase\":\"ready\"){2}.*"));

        assertThat(run(0, "ps", "-w", "simple")).containsPattern("web-2\tservice\tready\t[1-9][0-9]*\t\\S+\t1\tyes");
        assertThat(run(0, "restart", "web")).contains("web-1 is restarted", "web-2 is restarted");
        assertThat(run(4, "stop", "nobody")).contains("unit nobody (expected: one of web-1, web-2)");
        host.manifest("web", MANIFEST.formatted(601));
        assertThat(run(10, "apply", "--dry-run")).contains("replace web-1", "601");
        run(0, "apply");
        assertThat(run(0, "rollback", "web")).contains("the target is release");
        assertThat(run(0, "history", "web", "--wait")).contains("current", "withdrawn");
        assertThat(run(0, "incidents")).contains("DEPLOYMENT_SUCCEEDED");
        assertThat(run(0, "shutdown")).contains("all units are down");
    }

    /** Runs {@code muster keeper}, checks its exit code, and returns its output. */
    private String run(int exitCode, String... arguments) {
        List<String> words = new ArrayList<>(List.of("keeper", "--data=" + host.data()));
        words.addAll(List.of(arguments));
        runs++;
        try (Child command = commands.start(host.folder(), "command-" + runs, "dev.muster.cli.Main", words)) {
            assertThat(command.awaitExit(TIMEOUT).code()).as(command::output).isEqualTo(exitCode);
            return command.output();
        }
    }
}
