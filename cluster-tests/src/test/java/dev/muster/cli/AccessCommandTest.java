// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.InProcessCli.Result;
import dev.muster.cli.context.ExitCode;
import dev.muster.server.testing.MusterTestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AccessCommandTest {
    private final MusterTestServer registry = MusterTestServer.start();

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void openClusterIsRestrictedStepByStep() throws IOException {
        assertThat(run("", "access", "ls").err()).contains("every caller may do everything");
        assertThat(run("", "access", "restrict").err()).contains("nobody could change the cluster any more");

        Path token = folder.resolve("token");
        assertThat(run("", "access", "grant", "alice", "operator").exitCode()).isZero();
        assertThat(run("", "access", "token", "alice", "--id", "laptop", "--out", token.toString())
                        .out())
                .isEqualTo(token + "\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(token)))
                .isEqualTo("rw-------");
        assertThat(run("", "access", "set-role", "payments", "read,register:default/pay*")
                        .out())
                .isEqualTo("role payments is set\n");
        assertThat(run("", "access", "grant", "api", "payments").exitCode()).isZero();
        String api = run("", "access", "token", "api", "--id", "t1").out().strip();
        assertThat(api).startsWith("muster_");
        run(api, "services", "register", "orders/a", "--endpoint", "http://10.0.0.1:80");
        assertThat(run("", "access", "restrict", "--dry-run", "-w", "simple").out())
                .contains("api@127.0.0.1\tprincipal api lacks the permission REGISTER on service default/orders\t1\t")
                .contains("127.0.0.1\ta caller without credentials lacks the permission OPERATE\t");
        assertThat(run("", "access", "restrict").exitCode()).isZero();

        Result denied = run("", "services", "register", "payments/a", "--endpoint", "http://10.0.0.1:80");
        assertThat(denied.exitCode()).isEqualTo(ExitCode.REFUSED.number());
        assertThat(denied.err()).contains("a caller without credentials lacks the permission");
        assertThat(run("wrong", "services", "ls").err()).contains("the token is unknown or revoked");
        assertThat(run(api, "services", "ls").exitCode()).isZero();
        assertThat(run(api, "access", "ls").err()).contains("principal api lacks the permission OPERATE");

        String alice = Files.readString(token).strip();
        assertThat(run(alice, "access", "ls", "-w", "simple").out())
                .contains("alice\toperator\ttoken laptop\n")
                .doesNotContain(alice);
        assertThat(run(alice, "access", "revoke", "api", "t1").exitCode()).isZero();
        assertThat(run(api, "services", "ls").err()).contains("the token is unknown or revoked");

        assertThat(run(alice, "access", "open").exitCode()).isZero();
        assertThat(run("", "services", "ls").exitCode()).isZero();
    }

    @Test
    void aTokenThatWasNotCreatedLeavesNoFile() {
        Path token = folder.resolve("token");

        assertThat(run("", "access", "token", "nobody", "--out", token.toString())
                        .exitCode())
                .isEqualTo(ExitCode.REFUSED.number());
        assertThat(folder).isEmptyDirectory();

        run("", "access", "grant", "nobody", "operator");
        assertThat(run("", "access", "token", "nobody", "--out", token.toString())
                        .exitCode())
                .isZero();
        assertThat(run("", "access", "token", "nobody", "--out", token.toString())
                        .err())
                .isEqualTo("--out: " + token + ": this file or folder exists already\n");
    }

    private Result run(String token, String... arguments) {
        return InProcessCli.run(Map.of("MUSTER_ENDPOINTS", registry.endpoint(), "MUSTER_TOKEN", token), arguments);
    }
}
