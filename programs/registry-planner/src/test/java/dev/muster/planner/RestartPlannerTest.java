// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plans of {@code restart}. */
final class RestartPlannerTest {
    private static final String RESTART = "restart alpha beta gamma";

    private final Site site = Site.plaintext();

    @Test
    void nodesAreRestartedOneAfterTheOtherAndTheLeaderLast() {
        assertThat(site.succeeds(RESTART).steps("require_majority", "restart", "await"))
                .containsExactly(
                        "require_majority alpha,gamma beta n2",
                        "restart beta",
                        "await alpha,beta,gamma",
                        "require_majority alpha,beta gamma n3",
                        "restart gamma",
                        "await alpha,beta,gamma",
                        "require_majority beta,gamma alpha n1",
                        "restart alpha",
                        "await alpha,beta,gamma");
    }

    @Test
    void noNodeIsRestartedWhileTheOthersAreNoMajority() {
        site.confirmsMajority = false;

        assertThat(site.ends(5, RESTART).restarts()).isEmpty();
        assertThat(site.succeeds(RESTART + " --at-once").restarts()).containsExactly("restart alpha,beta,gamma");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0.7.0 | 6 | n2 runs 0.7.0",
                "unknown | 6 | n2 runs an unknown release",
                "0.8.0 | 5 | feature level 5 is active",
                "0.8.0 | 0 | no node reports its feature level"
            })
    void olderClusterIsOnlyRestartedAtOnce(String version, int level, String cause) {
        site.host("beta").version = version;
        site.featureLevel = level;

        assertThat(site.refuses(RESTART))
                .contains(cause, "upgrade to 0.8.0 first", "muster upgrade finish", "--at-once");
        assertThat(site.refuses("add delta alpha beta gamma --insecure")).contains(cause, RESTART + " --at-once");
        assertThat(site.refuses("setup alpha beta gamma --insecure")).contains(cause, "add --at-once");
        assertThat(site.succeeds(RESTART + " --at-once").restarts()).containsExactly("restart alpha,beta,gamma");
    }

    @Test
    void previousAndLaterReleasesAreRestartedInTurn() {
        site.host("alpha").version = "0.8.0";
        site.host("beta").version = "0.10.0";
        assertThat(site.succeeds(RESTART).restarts()).hasSize(3);
    }

    @Test
    void silentNodesAreNotTakenForNewOnes() {
        site.tellsVersions = false;
        assertThat(site.refuses(RESTART)).contains("no node reports its feature level");

        site.tellsVersions = true;
        site.host("beta").version = "0.7.0";
        site.host("beta").state = Host.State.STARTING;
        assertThat(site.refuses(RESTART)).contains("n2 runs 0.7.0");
    }

    @Test
    void olderNodesNeedNoOptionIfTheyAreStoppedOrAlone() {
        site.succeeds("remove gamma alpha beta");
        site.featureLevel = 1;
        site.installed().forEach(Machine::stop);
        assertThat(site.succeeds("restart alpha beta").restarts()).containsExactly("restart_idle alpha,beta");

        site.succeeds("remove beta alpha");
        assertThat(site.succeeds("restart alpha").restarts()).containsExactly("restart alpha");
    }

    @Test
    void restartWithALostHostNeedsAnOption() {
        site.host("gamma").cutPower();

        assertThat(site.refuses(RESTART)).contains("2 of 3 hosts answer", "--at-once");
        assertThat(site.ends(5, RESTART + " --at-once").restarts()).containsExactly("restart alpha,beta");
    }

    @Test
    void twoNodesAreRestartedOnlyWithAnOptionAndOneWithout() {
        site.succeeds("remove gamma alpha beta");
        assertThat(site.refuses("restart alpha beta"))
                .contains("a cluster of two nodes does not serve while one restarts", "--at-once");
        assertThat(site.succeeds("restart alpha beta --at-once").restarts()).containsExactly("restart alpha,beta");

        site.succeeds("remove beta alpha");
        assertThat(site.succeeds("restart alpha").restarts()).containsExactly("restart alpha");
    }

    @Test
    void nodesThatTakeNoPartInTheClusterAreRestartedTogether() {
        site.installed().forEach(Machine::stop);

        Site.Result result = site.succeeds(RESTART);

        assertThat(result.text()).contains("these are restarted at the same time: alpha beta gamma");
        assertThat(result.restarts()).containsExactly("restart_idle alpha,beta,gamma");
    }

    @Test
    void nodeThatHasJoinedSinceTheSurveyIsRestartedInTurn() {
        site.host("gamma").claim("state none");

        assertThat(site.succeeds(RESTART).restarts())
                .containsExactly("restart_idle gamma", "restart beta", "restart gamma", "restart alpha");
    }

    @Test
    void twoNodesThatHaveJoinedSinceTheSurveyAreNotRestarted() {
        site.succeeds("remove gamma alpha beta");
        site.installed().forEach(host -> host.claim("state none"));

        assertThat(site.ends(5, "restart alpha beta").text()).contains("not restarted: a cluster of two nodes");
    }

    @Test
    void nodesThatMayServeAreNotRestartedTogether() {
        site.installed().forEach(host -> host.claim("state starting"));
        Site.Result result = site.succeeds(RESTART);
        assertThat(result.restarts()).containsExactly("restart alpha", "restart beta", "restart gamma");
        assertThat(result.steps("require_majority")).hasSize(3);

        site.confirmsMajority = false;
        assertThat(site.ends(5, RESTART).restarts()).isEmpty();

        site.installed().forEach(host -> host.state = Host.State.STARTING);
        site.canAsk = false;
        assertThat(site.ends(5, RESTART).restarts())
                .as("a host that cannot ask is no proof that no node serves")
                .isEmpty();

        site.canAsk = true;
        assertThat(site.succeeds(RESTART).restarts()).containsExactly("restart_idle alpha,beta,gamma");
    }

    @Test
    void nodesWithNewAddressesAreRestartedTogetherUnlessSomeServe() {
        List<String> before = List.of("n1=10.1.0.1:9440 alpha", "n2=10.1.0.2:9440 beta", "n3=10.1.0.3:9440 gamma");
        site.host("beta").claim("address-of-alpha 10.9.0.9");
        site.installed().forEach(host -> host.peers = before);
        assertThat(site.refuses("up alpha beta gamma"))
                .contains("alpha: \"peers\" has 10.1.0.1:9440", "hosts.sh " + RESTART);

        Site.Result result = site.succeeds(RESTART);

        assertThat(result.restarts()).containsExactly("restart alpha", "restart beta", "restart gamma");
        assertThat(result.steps("ask_serving").get(0))
                .contains("10.0.0.1:9440", "beta:9440", "10.1.0.1:9440", "10.1.0.2:9440");
        assertThat(site.host("gamma").peers)
                .as("nodes keep their ports")
                .startsWith("n1=10.0.0.1:9440 alpha", "n2=beta:9440 beta");

        for (Machine host : site.installed()) {
            host.peers = before;
            host.state = Host.State.STARTING;
            host.claim("state listening");
        }
        assertThat(site.succeeds(RESTART).restarts()).containsExactly("restart alpha,beta,gamma");
    }

    @Test
    void nameThatAHostCannotResolveIsNoNewAddress() {
        site.host("beta").claim("address-of-alpha", "address-of-gamma");

        assertThat(site.refuses(RESTART))
                .contains("beta cannot resolve alpha (expected: ", "beta cannot resolve gamma (expected: ")
                .contains("correct DNS or /etc/hosts on beta");
    }

    @Test
    void dryRunPrintsTheOrder() {
        assertThat(site.succeeds(RESTART + " --dry-run").text().lines())
                .containsSubsequence(
                        "member n1 on alpha at alpha:7440",
                        "go on only when the nodes on alpha gamma are a majority that serves",
                        "change to this release and these settings, and restart the node on beta",
                        "wait until the nodes serve on alpha beta gamma",
                        "change to this release and these settings, and restart the node on alpha")
                .doesNotContain("3 nodes serve", "beta is restarted");
    }
}
