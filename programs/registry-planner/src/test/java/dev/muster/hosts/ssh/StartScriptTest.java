// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The script that starts the program on a host. It runs in namespaces with an empty {@code /run}, and a script stands for Java. */
@EnabledOnOs(OS.LINUX)
@Tag("integration")
final class StartScriptTest {
    private static final String HOST = """
            mount -t tmpfs -o mode=0755,exec none /run
            . ../../deploy/hosts/start.sh
            mkdir -p /run/muster-hosts/build
            find_locale() { :; }
            find_java() { java=/run/java; }
            printf '#!/bin/sh\\nflock -n /run/muster-hosts/build echo unlocked || echo locked\\n' >/run/java
            chmod +x /run/java
            """;

    @Test
    void programStartsWhileAnotherUserLocksItsBuild() {
        assertThat(start("""
                mkfifo -m 0666 /run/holds
                setpriv --reuid=65534 --regid=65534 --clear-groups flock /run/muster-hosts/build \\
                  sh -c 'echo >/run/holds; exec sleep infinity' &
                read -r </run/holds
                """)).endsWith("\nlocked\n");
    }

    @Test
    void runningProgramLocksItsBuild() {
        assertThat(start("")).endsWith("\nlocked\n");
    }

    private static String start(String preparation) {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can create a mount namespace");
        String script = HOST + preparation + "start marker build 0";
        return Child.of("unshare", "--mount", "--pid", "--kill-child", "--mount-proc", "bash", "-ec", script)
                .run(Duration.ofSeconds(30))
                .text();
    }
}
