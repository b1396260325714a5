// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.muster.cli.Shell.Run;
import dev.muster.client.LockStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LocksCommandTest {
    private static final Instant SINCE = Instant.parse("2026-01-02T03:04:05Z");
    private static final Optional<Duration> REMAINING = Optional.of(Duration.ofSeconds(12));

    private final Shell shell = new Shell();

    @BeforeEach
    void holdLocks() {
        shell.muster.locks.all.addAll(List.of(
                new LockStatus("billing", "a", 7, SINCE, true, false, REMAINING, OptionalInt.of(3)),
                new LockStatus("old", "b", 8, SINCE, false, false, Optional.empty(), OptionalInt.empty()),
                new LockStatus("report", "c", 9, SINCE, false, true, REMAINING, OptionalInt.of(0))));
    }

    @Test
    void listHasTheReleasedColumnsFirst() {
        assertThat(shell.run("locks", "ls", "-w", "simple").data().lines())
                .containsExactly(
                        "billing\t7\t2026-01-02T03:04:05Z\ta\trevoked\t12000\t3",
                        "old\t8\t2026-01-02T03:04:05Z\tb\theld\t\t",
                        "report\t9\t2026-01-02T03:04:05Z\tc\tkept\t12000\t0");
    }

    @Test
    void jsonLeavesOutWhatTheNodeDoesNotKnow() {
        shell.muster.locks.all.remove(2);

        assertThat(JsonParser.parseString(shell.run("locks", "ls", "-w", "json").data()))
                .isEqualTo(JsonParser.parseString("""
                        {"locks": [
                          {"lock": "billing", "token": "7", "since": "2026-01-02T03:04:05Z", "owner": "a",
                           "state": "revoked", "remainingMillis": 12000, "waiters": 3},
                          {"lock": "old", "token": "8", "since": "2026-01-02T03:04:05Z", "owner": "b", "state": "held"}]}
                        """));
    }

    @Test
    void revocationSaysWhenTheLockIsGrantedAgain() {
        assertThat(shell.run("locks", "revoke", "report").data()).contains("when its holder has stopped, in 12");
        assertThat(shell.run("locks", "revoke", "report", "--now").data()).contains("can be acquired now");
        assertThat(shell.run("locks", "revoke", "free").exitCode()).isEqualTo(4);
    }

    @Test
    void onlyTheDeregistrationOfALockHasANote() {
        assertThat(shell.run("services", "deregister", "--namespace", "locks", "report/holder")
                        .messages())
                .contains("muster locks revoke report --now");
        assertThat(shell.run("services", "deregister", "report/holder").messages())
                .isEmpty();
    }

    @Test
    void namespaceCausesAWarning() {
        assertThat(shell.run("lock", "--namespace", "test", "job", "--", "true").messages())
                .startsWith("warning: locks are global, and the namespace test ");
        assertThat(shell.run("locks", "revoke", "report", "--namespace", "test").messages())
                .startsWith("warning: locks are global");
        assertThat(shell.run("locks", "revoke", "report").messages()).isEmpty();
    }

    @Test
    void leastTimeIsLimitedToWhatTheRegistryKeeps() {
        Run refused = shell.run("lock", "job", "--at-least", "61m", "--", "true");

        assertThat(refused.exitCode()).isEqualTo(3);
        assertThat(refused.messages()).contains("--at-least", "at most 1h");
    }
}
