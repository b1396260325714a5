// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.deploy.Script.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What hosts.sh decides and refuses. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class HostsPlanIT extends SimulatedHosts {
    @Test
    void namesThatAllHostsKnowAreBetterThanAddresses() throws Exception {
        assertThat(hosts("up", "alpha", "beta", "gamma", "--insecure").code()).isZero();

        assertThat(calls("configure"))
                .containsExactlyInAnyOrder(
                        "alpha configure n1 n1=alpha:7440\\ alpha n2=beta:7440\\ beta n3=gamma:7440\\ gamma ; exit",
                        "beta configure n2 n1=alpha:7440\\ alpha n2=beta:7440\\ beta n3=gamma:7440\\ gamma ; exit",
                        "gamma configure n3 n1=alpha:7440\\ alpha n2=beta:7440\\ beta n3=gamma:7440\\ gamma ; exit");
    }

    @Test
    void addressIsUsedForAHostWhoseNameLeadsToItselfOnly() throws Exception {
        host("alpha", "10.0.0.1", "address-of-alpha 127.0.1.1");

        assertThat(hosts("up", "ops@alpha", "beta", "gamma", "--insecure").code())
                .isZero();

        assertThat(calls("configure"))
                .hasSize(3)
                .allMatch(call -> call.contains("n1=10.0.0.1:7440\\ alpha n2=beta:7440"));
    }

    @Test
    void hostsGetTheirCertificatesBeforeTheirSettings() throws Exception {
        Result result = hosts("up", "alpha", "beta", "gamma");

        assertThat(result.code()).as(result.text()).isZero();
        assertThat(result.text()).contains("MUSTER_CERT=" + folder.toRealPath().resolve("tls/operator.pem"));
        assertThat(folder.resolve("tls")).isDirectoryContaining("glob:**/n3-key.pem");
        assertThat(calls("").stream().filter(call -> call.startsWith("gamma ")).map(call -> call.split(" ", 3)[1]))
                .containsSubsequence("install_certificates", "configure", "start");
        assertThat(calls("admit_keepers")).hasSize(1);
    }

    @Test
    void installedClusterKeepsItsAuthority() throws Exception {
        String[] members = {"tls yes", "authority 1 2", "member n1=alpha:7440 alpha"};
        host("alpha", "10.0.0.1", append(members, "node n1"));
        assertThat(hosts("restart", "alpha").text()).contains("tls has no ca.pem (expected: the folder that");

        host("alpha", "10.0.0.1");
        assertThat(hosts("up", "alpha").code()).isZero();
        Files.move(folder.resolve("alpha-tls"), folder.resolve("of-nobody"));
        host("alpha", "10.0.0.1", append(members, "node n1"));
        assertThat(hosts("renew", "alpha").text())
                .contains("alpha: /etc/muster/tls has no certificates of the authority in");
    }

    @Test
    void plaintextNeedsAnOption() throws Exception {
        cluster();
        host("delta", "10.0.0.4");

        assertThat(hosts("replace", "beta", "delta", "alpha", "gamma").text())
                .contains("delta: the cluster does not use TLS", "expected: --insecure");
        assertThat(hosts("renew", "alpha", "beta", "gamma").text()).contains("the cluster does not use TLS");
    }

    @Test
    void allProblemsOfAllHostsAreReportedAtOnce() throws Exception {
        host("alpha", "10.0.0.1", "clock 900");
        host("beta", "10.0.0.2", "problem 12 MiB are free for /opt");
        host("gamma", "10.0.0.3", "data /var/lib/muster");

        Result result = hosts("up", "alpha", "beta", "gamma", "--insecure");

        assertThat(result.code()).isEqualTo(3);
        assertThat(result.text())
                .contains("alpha: its clock differs by -100 s from that of beta (expected: at most 5 s)")
                .contains("beta: 12 MiB are free for /opt")
                .contains("gamma: /var/lib/muster has data (expected: an empty folder for a new node)")
                .contains("nothing was started or stopped");
        assertThat(calls("")).allMatch(call -> call.contains(" survey "));
    }

    @Test
    void oneHostUnderTwoNamesIsRefused() throws Exception {
        host("beta", "10.0.0.1", "address-of-beta 127.0.1.1");
        host("alpha", "10.0.0.1", "address-of-alpha 127.0.1.1");

        assertThat(hosts("up", "alpha", "beta", "--insecure").text())
                .contains("two of the hosts have the same address 10.0.0.1:7440");
    }

    @Test
    void nodesKeepTheirNamesInWhateverOrderTheHostsAreGiven() throws Exception {
        cluster();

        assertThat(hosts("up", "gamma", "alpha", "beta").code()).isZero();

        assertThat(calls("configure"))
                .anyMatch(call -> call.startsWith("gamma configure n3 n1=alpha:7440\\ alpha"))
                .hasSize(3);
    }

    @Test
    void upNeedsExactlyTheHostsOfTheCluster() throws Exception {
        cluster();
        host("delta", "10.0.0.4");

        assertThat(hosts("up", "alpha", "beta").text())
                .contains("the cluster has the node n3 on gamma, too (expected: all hosts of the cluster")
                .contains("hosts.sh remove gamma alpha beta");
        assertThat(hosts("up", "alpha", "beta", "gamma", "delta", "--insecure").text())
                .contains("delta is not a host of the cluster (expected: one in \"peers\": alpha beta gamma)")
                .contains("hosts.sh add delta HOST...", "hosts.sh replace LOST delta OTHER...");
    }

    @Test
    void newHostGetsANameThatNoNodeHad() throws Exception {
        cluster();
        host("delta", "10.0.0.4");

        assertThat(hosts("replace", "beta", "delta", "alpha", "gamma", "--insecure")
                        .code())
                .isZero();

        assertThat(calls("configure").get(0))
                .isEqualTo(
                        "delta configure n4 n1=alpha:7440\\ alpha n3=gamma:7440\\ gamma n4=delta:7440\\ delta ; exit");
        assertThat(calls("change_members")).containsExactly("alpha change_members replace n2 n4 ; exit");
        assertThat(hosts("replace", "nobody", "delta", "alpha", "gamma", "--insecure")
                        .text())
                .contains("nobody is not a host of the cluster (expected: one in \"peers\": alpha beta gamma)");
    }

    @Test
    void hostOfAClusterThatDoesNotAnswerIsLeftOut() throws Exception {
        cluster("state listening");
        Files.delete(folder.resolve("gamma"));

        Result up = hosts("up", "alpha", "beta", "gamma");

        assertThat(up.code()).isEqualTo(5);
        assertThat(up.text())
                .contains("gamma does not answer and is left out: connect to host gamma port 22: No route to host")
                .contains("2 nodes serve", "left out: gamma. Run this command again when they answer");
        assertThat(calls("configure")).hasSize(2).allMatch(call -> call.contains(" n3=gamma:7440\\ gamma "));
        assertThat(calls("observe"))
                .singleElement()
                .asString()
                .endsWith(" alpha:7440\\,beta:7440 n1\\,n2\\,n3 await ; exit");
    }

    @Test
    void hostThatDoesNotAnswerIsRefusedForANewCluster() throws Exception {
        Files.delete(folder.resolve("gamma"));

        assertThat(hosts("up", "alpha", "beta", "gamma", "--insecure").text())
                .contains("gamma: ssh cannot run commands as root there", "nothing was started or stopped");
    }

    @Test
    void restartWithALostHostNeedsAnOption() throws Exception {
        cluster("state listening");
        Files.delete(folder.resolve("gamma"));

        Result refused = hosts("restart", "alpha", "beta", "gamma");

        assertThat(refused.code()).isEqualTo(3);
        assertThat(refused.text()).contains("2 of 3 hosts answer", "--at-once", "nothing was started or stopped");
        assertThat(restarted()).isEmpty();

        assertThat(hosts("restart", "alpha", "beta", "gamma", "--at-once").code())
                .isEqualTo(5);
        assertThat(restarted()).hasSize(2);
    }

    @Test
    void hostsAreAddedAndRemoved() throws Exception {
        cluster("state listening");
        host("delta", "10.0.0.4");

        assertThat(hosts("add", "delta", "alpha", "beta", "gamma", "--insecure").code())
                .isZero();
        assertThat(calls("configure").get(0)).startsWith("delta configure n4 n1=alpha:7440\\ alpha n2=beta:7440");
        assertThat(calls("change_members")).containsExactly("alpha change_members add n4 ; exit");
        assertThat(calls("mark_")).containsExactly("delta mark_unfinished add ; exit", "delta mark_finished ; exit");

        Files.delete(folder.resolve("calls"));
        Files.delete(folder.resolve("gamma"));
        Result removed = hosts("remove", "gamma", "alpha", "beta");
        assertThat(removed.code()).isZero();
        assertThat(removed.text()).contains("gamma does not answer. If it ever comes back, stop its node");
        assertThat(calls("change_members")).containsExactly("alpha change_members remove n3 ; exit");
        assertThat(calls("configure")).hasSize(2).noneMatch(call -> call.contains("gamma"));
    }

    @Test
    void interruptedRemovalIsCompleted() throws Exception {
        cluster("state listening");
        host("alpha", "10.0.0.1", "node n1", "member n1=alpha:7440 alpha", "member n2=beta:7440 beta");

        assertThat(hosts("remove", "gamma", "alpha", "beta").code()).isZero();

        assertThat(calls("change_members")).containsExactly("alpha change_members remove n3 ; exit");
    }

    @Test
    void nodesWithIpv6AddressesAreFoundAgain() throws Exception {
        String[] facts = {
            "node n1",
            "address-of-fd77::1 fd77::1",
            "address-of-fd77::2 fd77::2",
            "member n1=[fd77::1]:7440 fd77::1",
            "member n2=[fd77::2]:7440 fd77::2"
        };
        host("fd77::1", "fd77::1", facts);
        host("fd77::2", "fd77::2", append(facts, "node n2"));

        Result up = hosts("up", "fd77::1", "fd77::2");

        assertThat(up.code()).as(up.text()).isZero();
        assertThat(calls("configure"))
                .hasSize(2)
                .anyMatch(call -> call.startsWith("fd77::2 configure n2 n1=\\[fd77::1\\]:7440\\ fd77::1"));
    }

    @Test
    void allNodesOfANewClusterNeedTheBackup() throws Exception {
        host("alpha", "10.0.0.1", "restored yes");
        Path backup = Files.writeString(folder.resolve("muster.backup"), "content");

        assertThat(hosts("up", "alpha", "beta", "--insecure").text())
                .contains("beta: no restored backup in /var/lib/muster, as on other hosts");

        assertThat(hosts("up", "alpha", "beta", "--insecure", "--restore", backup.toString())
                        .code())
                .isZero();
        assertThat(calls("restore_backup")).hasSize(2);
    }

    @Test
    void interruptedRestoreIsCompletedWithTheSameBackupOnly() throws Exception {
        Files.writeString(folder.resolve("first"), "content");
        Files.writeString(folder.resolve("second"), "another");
        String checksum =
                Script.run(folder, Map.of(), "sh", "-c", "cksum <first").text().strip();
        cluster("state listening", "data /var/lib/muster", "unfinished restore " + checksum);

        assertThat(hosts("up", "alpha", "beta", "gamma", "--restore", "second").text())
                .contains("alpha: /var/lib/muster has another backup", "nothing was started or stopped");
        Result repeated = hosts("up", "alpha", "beta", "gamma", "--restore", "first");
        assertThat(repeated.code()).as(repeated.text()).isZero();
        assertThat(calls("mark_finished")).hasSize(3);

        cluster("state listening", "data /var/lib/muster");
        assertThat(hosts("up", "alpha", "beta", "gamma", "--restore", "first").text())
                .as("after its end")
                .contains("alpha: /var/lib/muster has data", "nothing was started or stopped");
    }

    @Test
    void removedHostIsAddedOnlyWithoutItsFormerNode() throws Exception {
        cluster("state listening", "data /var/lib/muster");
        String[] others = {"member n1=alpha:7440 alpha", "member n2=beta:7440 beta"};
        host("alpha", "10.0.0.1", append(others, "node n1"));
        host("beta", "10.0.0.2", append(others, "node n2"));

        Result refused = hosts("add", "gamma", "alpha", "beta");
        assertThat(refused.code()).isEqualTo(3);
        assertThat(refused.text()).contains("gamma has the node n3, which is no member", "hosts.sh down gamma");

        Files.writeString(folder.resolve("gamma"), "unfinished add\n", StandardOpenOption.APPEND);
        assertThat(hosts("add", "gamma", "alpha", "beta").code())
                .as("an interrupted run has installed the node")
                .isZero();
        assertThat(calls("mark_finished")).containsExactly("gamma mark_finished ; exit");

        cluster();
        host("delta", "10.0.0.4", "node n3", "member n3=delta:7440 delta");
        assertThat(hosts("add", "delta", "alpha", "beta", "gamma").text())
                .as("another node has got its name")
                .contains("delta has the node n3, which is no member");
    }

    @Test
    void clusterWhoseTlsWasSetUpByHandIsRestartedButGetsNoCertificates() throws Exception {
        cluster("state listening", "manual-tls require");
        host("delta", "10.0.0.4");

        for (String[] command : new String[][] {
            {"renew", "alpha", "beta", "gamma"},
            {"add", "delta", "alpha", "beta", "gamma"},
            {"add", "delta", "alpha", "beta", "gamma", "--insecure"},
            {"remove", "gamma", "alpha", "beta"}
        }) {
            assertThat(hosts(command).text())
                    .contains("TLS was set up by hand", "nothing was started or stopped")
                    .doesNotContain("does not use TLS", "--insecure");
        }
        assertThat(hosts("restart", "alpha", "beta", "gamma").code()).isZero();
    }

    @Test
    void twoNodesAreRestartedOnlyWithAnOption() throws Exception {
        String[] facts = {"state listening", "member n1=alpha:7440 alpha", "member n2=beta:7440 beta"};
        host("alpha", "10.0.0.1", append(facts, "node n1"));
        host("beta", "10.0.0.2", append(facts, "node n2"));

        Result refused = hosts("restart", "alpha", "beta");

        assertThat(refused.code()).isEqualTo(3);
        assertThat(refused.text()).contains("a cluster of two nodes does not serve while one restarts", "--at-once");
        assertThat(restarted()).isEmpty();
        assertThat(hosts("restart", "alpha", "beta", "--at-once").code()).isZero();
        assertThat(restarted()).hasSize(2);
    }

    @Test
    void optionsOfTheUserWinOverThoseOfTheScript() throws Exception {
        assertThat(hosts("status", "alpha").code()).isZero();

        assertThat(folder.resolve("options")).content().startsWith("-o ConnectTimeout=33 ");
    }

    @Test
    void nodesAreRestartedOneAfterTheOtherAndTheLeaderLast() throws Exception {
        cluster("state listening");

        assertThat(hosts("restart", "alpha", "beta", "gamma").code()).isZero();

        assertThat(restarted()).containsExactly("beta restart always", "gamma restart always", "alpha restart always");
        assertThat(calls("observe"))
                .extracting(call ->
                        call.replaceAll(" observe .* n1\\\\,n2\\\\,n3", "").replace(" ; exit", ""))
                .startsWith("alpha spare --node n2", "alpha await", "alpha spare --node n3", "alpha await")
                .endsWith("beta spare --node n1", "alpha await");
    }

    @Test
    void noNodeIsRestartedWhileTheOthersAreNoMajority() throws Exception {
        cluster("state listening");
        Files.createFile(folder.resolve("no-majority"));

        Result refused = hosts("restart", "alpha", "beta", "gamma");

        assertThat(refused.code()).isEqualTo(5);
        assertThat(refused.text())
                .contains("beta is not restarted, because the other nodes are no majority that serves");
        assertThat(restarted()).isEmpty();
        assertThat(calls("observe")).extracting(call -> call.split(" ", 2)[0]).containsExactly("alpha", "gamma");

        assertThat(hosts("restart", "alpha", "beta", "gamma", "--at-once").code())
                .isZero();
        assertThat(restarted()).hasSize(3);
    }

    @Test
    void nodesThatTakeNoPartInTheClusterAreRestartedTogether() throws Exception {
        cluster("state none");

        assertThat(hosts("restart", "alpha", "beta", "gamma").text())
                .contains("these are restarted at the same time: alpha beta gamma");

        assertThat(restarted()).hasSize(3).allMatch(call -> call.endsWith(" unless-listening"));
    }

    @Test
    void nodesThatMayServeAreNotRestartedTogether() throws Exception {
        cluster("state starting");

        assertThat(hosts("restart", "alpha", "beta", "gamma").code()).isZero();
        assertThat(restarted()).containsExactly("alpha restart always", "beta restart always", "gamma restart always");
        assertThat(calls("observe").stream().filter(call -> call.contains(" spare ")))
                .hasSize(3);

        Files.delete(folder.resolve("calls"));
        Files.createFile(folder.resolve("no-majority"));
        assertThat(hosts("restart", "alpha", "beta", "gamma").code()).isEqualTo(5);
        assertThat(restarted()).isEmpty();

        Files.createFile(folder.resolve("none-serves"));
        assertThat(hosts("restart", "alpha", "beta", "gamma").code()).isZero();
        assertThat(restarted()).hasSize(3).allMatch(call -> call.endsWith(" unless-listening"));

        Files.createFile(folder.resolve("cannot-ask"));
        Files.delete(folder.resolve("calls"));
        assertThat(hosts("restart", "alpha", "beta", "gamma").code())
                .as("a host that cannot ask is no proof that no node serves")
                .isEqualTo(5);
        assertThat(restarted()).isEmpty();
    }

    @Test
    void nodesWithNewAddressesAreRestartedTogetherUnlessSomeServe() throws Exception {
        String[] moved = {
            "state listening",
            "member n1=10.1.0.1:9440 alpha",
            "member n2=10.1.0.2:9440 beta",
            "member n3=10.1.0.3:9440 gamma",
            "address-of-alpha 10.9.0.9"
        };
        host("alpha", "10.0.0.1", append(moved, "node n1"));
        host("beta", "10.0.0.2", append(moved, "node n2"));
        host("gamma", "10.0.0.3", append(moved, "node n3"));

        assertThat(hosts("restart", "alpha", "beta", "gamma").code()).isZero();
        assertThat(restarted()).containsExactly("alpha restart always", "beta restart always", "gamma restart always");
        assertThat(calls("serving").get(0)).contains("10.0.0.1:9440", "beta:9440", "10.1.0.1:9440", "10.1.0.2:9440");
        assertThat(calls("restart").get(0))
                .as("nodes keep their ports")
                .contains(" n1=10.0.0.1:9440\\ alpha n2=beta:9440\\ beta ");

        Files.createFile(folder.resolve("none-serves"));
        assertThat(hosts("restart", "alpha", "beta", "gamma").text())
                .contains("these are restarted at the same time: alpha beta gamma");
    }

    @Test
    void nameThatAHostCannotResolveIsNoNewAddress() throws Exception {
        cluster("state listening");
        Files.writeString(folder.resolve("beta"), "address-of-alpha\naddress-of-gamma\n", StandardOpenOption.APPEND);

        Result refused = hosts("restart", "alpha", "beta", "gamma");

        assertThat(refused.code()).isEqualTo(3);
        assertThat(refused.text())
                .contains("beta cannot resolve alpha (expected: ", "beta cannot resolve gamma (expected: ")
                .contains("correct DNS or /etc/hosts on beta", "nothing was started or stopped");
        assertThat(calls("")).allMatch(call -> call.contains(" survey "));
    }

    @Test
    void onlyAHostOfThisClusterIsReplacedOrRemoved() throws Exception {
        cluster("state listening");
        host("other", "10.0.0.9", "node n4", "member n4=other:7440 other", "state listening");

        for (String[] command : new String[][] {
            {"replace", "other", "gamma", "alpha", "beta"}, {"remove", "other", "alpha", "beta", "gamma"}
        }) {
            Result refused = hosts(command);

            assertThat(refused.code()).isEqualTo(3);
            assertThat(refused.text())
                    .contains("other is not a host of the cluster (expected: one in \"peers\": alpha beta gamma)")
                    .contains("nothing was started or stopped");
        }
    }

    @Test
    void interruptedRunThatHasChangedTheMembersIsCompleted() throws Exception {
        cluster("state listening", "former n1=alpha:7440 alpha", "former n4=other:7440 other");
        host("other", "10.0.0.9", "node n4", "member n4=other:7440 other", "state listening");

        assertThat(hosts("replace", "other", "gamma", "alpha", "beta").text())
                .contains("nothing is stopped on other, because it has no node that was a member");
        assertThat(calls("stop")).isEmpty();

        host("other", "10.0.0.9", "node n4", "member n4=other:7440 other", "member n1=alpha:7440 alpha");
        assertThat(hosts("replace", "other", "gamma", "alpha", "beta").text()).contains("the node on other is stopped");
        assertThat(hosts("remove", "other", "alpha", "beta", "gamma").code()).isZero();
        assertThat(calls("stop")).containsExactly("other stop ; exit", "other stop ; exit");
        assertThat(calls("change_members")).isEmpty();
    }

    @Test
    void closedHttpPortIsAWarning() throws Exception {
        Files.writeString(folder.resolve("closed"), "beta:7442");

        Result up = hosts("up", "alpha", "beta", "--insecure");

        assertThat(up.code()).isZero();
        assertThat(up.text())
                .contains("beta:7442 cannot be reached from alpha beta (expected: from all hosts, for metrics");
    }

    @Test
    void unknownHostKeyIsNamedWithTheRemedy() throws Exception {
        Files.delete(folder.resolve("alpha"));
        Files.writeString(folder.resolve("refusal"), "Host key verification failed.");

        assertThat(hosts("up", "alpha", "--insecure").text()).contains("connect once by hand: ssh alpha");
    }

    private List<String> restarted() throws IOException {
        return calls("restart").stream()
                .map(call -> call.replaceAll(" n[123] n1=.*", ""))
                .toList();
    }

    @Test
    void distributionInstallsItself() throws Exception {
        Path distribution = Path.of(System.getProperty("muster.distribution")).toAbsolutePath();

        assertThat(run(distribution.resolve("bin/hosts.sh"), "up", "alpha", "--insecure")
                        .code())
                .isZero();

        assertThat(folder.resolve("release")).hasContent("release=" + distribution.getFileName());
    }

    @Test
    void distributionOfAStrictUmaskIsReadableOnTheHosts() throws Exception {
        Path programs = folder.resolve("muster-1.0/bin");
        Result copied = Script.run(
                folder,
                Map.of("BIN", programs.toString()),
                "bash",
                "-c",
                "umask 077; mkdir -p $BIN $BIN/../lib; cp -r \"$0\"/hosts* $BIN; echo >$BIN/../lib/registry-1.0.jar",
                Path.of("").toAbsolutePath().toString());
        assertThat(copied.code()).as(copied.text()).isZero();
        Files.createFile(folder.resolve("packed"));

        assertThat(run(programs.resolve("hosts.sh"), "up", "alpha", "--insecure")
                        .code())
                .isZero();

        assertThat(Files.readAllLines(folder.resolve("packed")))
                .hasSizeGreaterThan(5)
                .allMatch(file -> file.matches("(drwxr-xr-x|-rwxr-xr-x|-rw-r--r--) .*"));
    }

    @Test
    void wrongArgumentsAreRefused() throws Exception {
        assertThat(hosts("upp", "alpha").code()).isEqualTo(3);
        assertThat(hosts("up").text()).contains("up: 0 hosts (expected: 1 to 5)");
        assertThat(hosts("up", "alpha", "--insecurely").code()).isEqualTo(3);
        assertThat(hosts("up", "alpha;reboot").code()).isEqualTo(3);
        assertThat(hosts("up", "alpha", "beta", "ops@beta").text()).contains("beta: listed twice");
        assertThat(hosts("up", "alpha", "--at-once").code()).isEqualTo(3);
        assertThat(hosts("replace", "alpha", "delta").text()).contains("expected: LOST NEW OTHER...");
        assertThat(folder.resolve("calls")).doesNotExist();
    }
}
