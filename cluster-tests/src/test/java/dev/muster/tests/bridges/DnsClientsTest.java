// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Programs that use DNS, in a network namespace where the port 53 is free. Needs root. See {@link DnsClients}. */
@Tag("system")
final class DnsClientsTest {
    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void programsFindAllInstancesAndKeepThemWhenANodeIsLost() throws IOException, InterruptedException {
        ForeignProgram.require("unshare", "ip", "getent", "unbound", "haproxy", "nginx", "caddy", "prometheus", "cc");
        assumeTrue(Files.isWritable(Path.of("/etc/shadow")), "skipped: only root can create a network namespace");
        Path folder = Files.createDirectories(
                Path.of("target", "cluster-tests", "dns").toAbsolutePath());
        Path resolver = Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
        Path log = folder.resolve("clients.log");
        Child clients = Child.of(
                        "unshare",
                        "--net",
                        "--mount",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "sh",
                        "-c",
                        // Some programs ask for no addresses on a host that has only the one of loopback.
                        "ip link set lo up && ip address add 10.255.255.1/32 dev lo && mount --bind '" + resolver
                                + "' /etc/resolv.conf && exec \"$@\"",
                        "sh",
                        Jvm.JAVA,
                        "-Xmx192m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dmuster.fork=dns",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        DnsClients.class.getName())
                .lifetime(Duration.ofSeconds(290))
                .start(log);
        assertThat(clients.awaitExit(Duration.ofMinutes(6)).code())
                .as(clients::output)
                .isZero();
    }
}
