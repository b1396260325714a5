// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.deploy.Script.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What hosts.sh decides about certificates and their authorities. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class HostsAuthorityPlanIT extends SimulatedHosts {
    @Test
    void folderOfAnotherClusterIsRefused() throws Exception {
        assertThat(hosts("up", "alpha").code()).isZero();
        host("delta", "10.0.0.4");

        assertThat(hosts("up", "delta").text())
                .contains("tls has the certificates of another cluster, with the hosts ", "alpha", "name another one");

        host("delta", "10.0.0.4", "restored yes");
        assertThat(hosts("up", "delta").code()).as("the cluster of a backup").isZero();
    }

    @Test
    void nodeOfAnotherAuthorityIsNotStopped() throws Exception {
        encryptedCluster();
        Files.move(folder.resolve("gamma-tls"), folder.resolve("other-tls"));
        host("gamma", "10.0.0.3", "node n3", "tls yes", "authority of-another-cluster");

        assertThat(hosts("remove", "gamma", "alpha", "beta").text()).contains("nothing is stopped on gamma");
        assertThat(calls("stop")).isEmpty();

        Files.move(folder.resolve("other-tls"), folder.resolve("gamma-tls"));
        assertThat(hosts("remove", "gamma", "alpha", "beta").text()).contains("the node on gamma is stopped");
        assertThat(calls("stop")).hasSize(1);
    }

    @Test
    void personNeedsOnlyACertificateToOperateTheCluster() throws Exception {
        encryptedCluster();
        host("delta", "10.0.0.4");
        muster("tls", "add", "alice");
        Path own = Files.createDirectory(folder.resolve("own"));
        for (String file : List.of("ca.pem", "alice.pem", "alice-key.pem")) {
            Files.copy(folder.resolve("tls").resolve(file), own.resolve(file));
        }

        Result restarted = hosts("restart", "alpha", "beta", "gamma", "--tls", "own");
        assertThat(restarted.code()).as(restarted.text()).isZero();
        assertThat(hosts("up", "alpha", "beta", "gamma", "--tls", "own").text())
                .contains("MUSTER_CERT=" + own.toRealPath().resolve("alice.pem"));
        for (String[] command : new String[][] {
            {"add", "delta", "alpha", "beta", "gamma", "--tls", "own"},
            {"renew", "alpha", "beta", "gamma", "--tls", "own"}
        }) {
            assertThat(hosts(command).text()).contains("own has no ca-key.pem, which issues certificates");
        }
    }

    @Test
    void authorityIsReplacedInTwoCommands() throws Exception {
        encryptedCluster();
        byte[] node = Files.readAllBytes(folder.resolve("alpha-tls/n1.pem"));
        String former = Files.readString(folder.resolve("tls/ca.pem"));
        assertThat(hosts("renew", "--drop-old", "alpha", "beta", "gamma").text())
                .contains("tls has no authority that was replaced (expected: one, after hosts.sh renew --authority");

        Files.move(folder.resolve("gamma"), folder.resolve("gamma.off"));
        Result interrupted = hosts("renew", "--authority", "alpha", "beta", "gamma");
        assertThat(interrupted.code()).isEqualTo(5);
        Files.move(folder.resolve("gamma.off"), folder.resolve("gamma"));
        assertThat(hosts("up", "alpha", "beta", "gamma").text())
                .contains(
                        "gamma trusts other authorities than those in",
                        "run: hosts.sh renew --authority alpha beta gamma");
        Result added = hosts("renew", "--authority", "alpha", "beta", "gamma");

        assertThat(added.code()).as(added.text()).isZero();
        assertThat(folder.resolve("alpha-tls/n1.pem"))
                .as("clients without the new authority still accept the node")
                .hasBinaryContent(node);
        for (String host : List.of("alpha", "beta", "gamma")) {
            assertThat(folder.resolve(host + "-tls/ca.pem"))
                    .content()
                    .endsWith(former)
                    .hasSizeGreaterThan(former.length());
        }
        assertThat(hosts("renew", "alpha", "beta", "gamma").text()).contains("run: hosts.sh renew --drop-old");

        Files.delete(folder.resolve("calls"));
        Result dropped = hosts("renew", "--drop-old", "alpha", "beta", "gamma");

        assertThat(dropped.code()).as(dropped.text()).isZero();
        for (String host : List.of("alpha", "beta", "gamma")) {
            assertThat(folder.resolve(host + "-tls/ca.pem")).content().doesNotContain(former);
        }
        assertThat(folder.resolve("alpha-tls/n1.pem")).hasSameBinaryContentAs(folder.resolve("tls/n1.pem"));
        assertThat(calls("restart_node"))
                .containsExactly("beta restart_node ; exit", "gamma restart_node ; exit", "alpha restart_node ; exit");
        assertThat(hosts("up", "alpha", "beta", "gamma").code()).isZero();
    }

    @Test
    void hostThatMissedBothCommandsGetsTheSameAuthorityAsTheOthers() throws Exception {
        encryptedCluster();
        Files.move(folder.resolve("gamma"), folder.resolve("gamma.off"));
        assertThat(hosts("renew", "--authority", "alpha", "beta", "gamma").code())
                .isEqualTo(5);
        assertThat(hosts("renew", "--drop-old", "--at-once", "alpha", "beta", "gamma")
                        .code())
                .isEqualTo(5);
        String authority = Files.readString(folder.resolve("tls/ca.pem"));
        Files.move(folder.resolve("gamma.off"), folder.resolve("gamma"));

        Result repeated = hosts("renew", "--authority", "alpha", "beta", "gamma");

        assertThat(repeated.code()).as(repeated.text()).isEqualTo(3);
        assertThat(repeated.text()).contains("run: hosts.sh renew --drop-old alpha beta gamma");
        assertThat(hosts("renew", "--drop-old", "alpha", "beta", "gamma").code())
                .isZero();
        assertThat(folder.resolve("gamma-tls/ca.pem")).hasContent(authority);
        assertThat(hosts("renew", "--authority", "alpha", "beta", "gamma").code())
                .as("the next replacement")
                .isZero();
    }

    @Test
    void lostFolderIsReplaced() throws Exception {
        encryptedCluster();
        String former = Files.readString(folder.resolve("tls/ca.pem"));
        Files.move(folder.resolve("tls"), folder.resolve("lost"));
        assertThat(hosts("up", "alpha", "beta", "gamma").text())
                .contains("If it is lost, run: hosts.sh renew --authority alpha beta gamma");

        Result added = hosts("renew", "--authority", "alpha", "beta", "gamma");

        assertThat(added.code()).as(added.text()).isZero();
        assertThat(folder.resolve("tls/ca.pem")).content().endsWith(former);
        assertThat(folder.resolve("beta-tls/ca.pem")).hasSameBinaryContentAs(folder.resolve("tls/ca.pem"));
        Result dropped = hosts("renew", "--drop-old", "alpha", "beta", "gamma");
        assertThat(dropped.code()).as(dropped.text()).isZero();
        assertThat(folder.resolve("gamma-tls/ca.pem")).content().doesNotContain(former);
    }

    /** Installs a cluster with TLS on three hosts, which then all serve. */
    private void encryptedCluster() throws Exception {
        assertThat(hosts("up", "alpha", "beta", "gamma").code()).isZero();
        cluster("state listening", "tls yes");
        Files.delete(folder.resolve("calls"));
    }

    private void muster(String... arguments) throws IOException, InterruptedException {
        String launcher = Path.of(System.getProperty("muster.distribution"))
                .toAbsolutePath()
                .resolve("bin/muster")
                .toString();
        Result result = Script.run(
                folder,
                Map.of(),
                Stream.concat(Stream.of(launcher), Stream.of(arguments)).toArray(String[]::new));
        assertThat(result.code()).as(result.text()).isZero();
    }
}
