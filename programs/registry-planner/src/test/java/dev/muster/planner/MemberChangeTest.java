// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The plans of {@code add}, {@code remove} and {@code replace}. */
final class MemberChangeTest {
    private final Site site = Site.plaintext();

    @Test
    void plaintextNeedsAnOption() {
        assertThat(site.refuses("replace beta delta alpha gamma"))
                .contains("delta: the cluster does not use TLS", "expected: --insecure");
        assertThat(site.refuses("renew alpha beta gamma")).contains("the cluster does not use TLS");
    }

    @Test
    void newHostGetsANameThatNoNodeHad() {
        assertThat(site.succeeds("replace beta delta alpha gamma --insecure").steps())
                .containsSubsequence(
                        "configure delta",
                        "change_members alpha replace n2 n4",
                        "configure alpha,gamma,delta",
                        "stop beta");
        assertThat(site.host("delta").peers)
                .containsExactly("n1=alpha:7440 alpha", "n3=gamma:7440 gamma", "n4=delta:7440 delta");

        site.succeeds("remove delta alpha gamma");
        site.succeeds("add epsilon alpha gamma --insecure");
        assertThat(site.host("epsilon").node).isEqualTo("n5");
    }

    @Test
    void newNodeGetsTheNameAndTheStandbySiteOfTheCluster() {
        site.host("beta").claim("cluster prod", "standby zeta:7440 [fd77::1]:7440");

        site.succeeds("add delta alpha beta gamma --insecure");

        assertThat(site.host("delta").settings)
                .containsExactly("cluster: prod", "standby: [\"zeta:7440\", \"[fd77::1]:7440\"]");
    }

    @Test
    void hostsAreAddedAndRemoved() {
        assertThat(site.succeeds("add delta alpha beta gamma --insecure").steps("mark", "change_members", "unmark"))
                .containsExactly("mark delta add", "change_members alpha add n4", "unmark delta");
        site.host("gamma").cutPower();

        Site.Result removed = site.succeeds("remove gamma alpha beta delta");

        assertThat(removed.text()).contains("gamma does not answer. If it ever comes back, stop its node");
        assertThat(removed.steps("change_members")).containsExactly("change_members alpha remove n3");
        assertThat(site.host("alpha").peers).hasSize(3).noneMatch(member -> member.contains("gamma"));
    }

    @Test
    void removedHostIsForgottenUnlessItsKeeperHasOtherUnits() {
        site.host("alpha").peers = List.of("n1=alpha:7440 alpha", "n2=beta:7440 beta", "n3=10.9.9.9:7440 gamma");
        site.host("gamma").cutPower();
        for (String run : List.of("first", "repeated")) {
            assertThat(site.succeeds("remove gamma alpha beta").steps("forget_host_at"))
                    .as(run)
                    .containsExactly("forget_host_at alpha gamma 10.9.9.9");
        }

        site.host("beta").claim("other-units yes");
        assertThat(site.succeeds("remove beta alpha").steps("stop", "forget_host_at"))
                .containsExactly("stop beta");
    }

    @Test
    void interruptedRemovalIsCompleted() {
        site.host("alpha").peers = site.host("alpha").peers.subList(0, 2);

        assertThat(site.succeeds("remove gamma alpha beta").steps("change_members"))
                .containsExactly("change_members alpha remove n3");
    }

    @Test
    void interruptedRunThatHasChangedTheMembersIsCompleted() {
        site.succeeds("replace gamma delta alpha beta --insecure");

        for (String command : List.of("replace gamma delta alpha beta", "remove gamma alpha beta delta")) {
            assertThat(site.succeeds(command).steps("change_members", "stop")).containsExactly("stop gamma");
        }
        site.host("gamma").peers = List.of("n3=gamma:7440 gamma");
        assertThat(site.succeeds("replace gamma delta alpha beta").text())
                .contains("nothing is stopped on gamma, because it has no node that was a member");
    }

    @Test
    void removedHostIsAddedOnlyWithoutItsFormerNode() {
        site.succeeds("remove gamma alpha beta");
        assertThat(site.refuses("add gamma alpha beta"))
                .contains("gamma has the node n3, which is no member", "hosts.sh down gamma");

        site.host("gamma").mark = "add";
        assertThat(site.succeeds("add gamma alpha beta").steps())
                .as("an interrupted run has installed the node")
                .contains("unmark gamma");

        site.host("delta").claim("node n3", "member n3=delta:7440 delta", "unfinished add");
        assertThat(site.refuses("add delta alpha beta gamma"))
                .as("another node has got its name")
                .contains("delta has the node n3, which");
    }

    @Test
    void nodeOfAnotherClusterDoesNotTakeThePlaceOfOneThatDoesNotAnswer() {
        site.succeeds("up delta epsilon zeta --insecure");
        site.host("gamma").cutPower();

        assertThat(site.refuses("add zeta alpha beta gamma")).contains("zeta has a node of another cluster than alpha");
    }

    @Test
    void onlyAHostOfThisClusterIsReplacedOrRemoved() {
        site.succeeds("up zeta --insecure");

        for (String command : List.of("replace zeta gamma alpha beta", "remove zeta alpha beta gamma")) {
            assertThat(site.refuses(command))
                    .contains("zeta is not a host of the cluster (expected: one in \"peers\": alpha beta gamma)");
        }
    }

    @Test
    void hostThatMissedAChangeDoesNotUndoIt() {
        site.host("gamma").error = "timeout";
        site.ends(5, "replace beta delta alpha gamma --insecure");
        site.host("gamma").error = "";

        assertThat(site.refuses("up gamma alpha beta")).contains("beta is not a host of the cluster");
        site.succeeds("up gamma alpha delta");
        assertThat(site.host("gamma").peers).isEqualTo(site.host("delta").peers);
    }

    @Test
    void outdatedSettingsDoNotRemoveTheNodeThatHasGotTheName() {
        site.host("beta").peers = List.of("n1=alpha:7440 alpha", "n2=beta:7440 beta", "n3=zeta:7440 zeta");

        assertThat(site.refuses("remove zeta alpha beta gamma")).contains("zeta is not a host of the cluster");
    }

    @Test
    void newHostHasToAnswerAndOthersNeedTheirNodes() {
        site.host("delta").cutPower();
        assertThat(site.refuses("add delta alpha beta gamma")).contains("delta: ssh cannot run commands as root there");

        site.host("beta").wipe();
        assertThat(site.refuses("add zeta alpha beta gamma --insecure")).contains("beta is a member, but has no node");
    }

    @Test
    void clusterWhoseTlsWasSetUpByHandIsRestartedButGetsNoCertificates() {
        site.host("alpha").claim("manual-tls require");
        site.host("gamma").claim("manual-tls allow");

        for (String command : List.of("renew", "add delta", "add delta --insecure", "remove")) {
            assertThat(site.refuses(command + " beta alpha gamma"))
                    .contains("TLS was set up by hand")
                    .doesNotContain("does not use TLS", "--insecure");
        }
        assertThat(site.succeeds("restart alpha beta gamma").steps("credential"))
                .isEmpty();
        assertThat(site.succeeds("up alpha beta gamma").steps("check", "admit_keepers"))
                .isEmpty();
    }
}
