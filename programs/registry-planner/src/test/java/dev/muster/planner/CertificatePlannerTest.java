// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What plans do with certificates and their authorities. */
final class CertificatePlannerTest {
    private static final String ALL = " alpha beta gamma";

    private final Site site = Site.encrypted();

    @Test
    void installedClusterKeepsItsAuthority() {
        site.keys = new Keys();
        assertThat(site.refuses("restart" + ALL)).contains("tls has no ca.pem (expected: the folder that");

        site.succeeds("up delta");
        assertThat(site.refuses("renew" + ALL))
                .contains("alpha: /etc/muster/tls has no certificates of the authority in");
    }

    @Test
    void folderOfAnotherClusterIsOnlyForItsBackup() {
        assertThat(site.refuses("up delta"))
                .contains("tls has the certificates of another cluster, with the hosts alpha", "name another one");

        site.host("delta").backup = true;
        assertThat(site.succeeds("up delta").steps("discard_certificate", "issue"))
                .containsExactly("discard_certificate n1", "issue n1=delta+10.0.0.4");
    }

    @Test
    void emptiedHostDoesNotFoundASecondClusterWithTheFolderOfItsFirst() {
        site.host("alpha").wipe();

        assertThat(site.refuses("up alpha")).contains("another cluster, with the hosts beta 10.0.0.2 gamma 10.0.0.3");
        site.succeeds("up" + ALL);
        assertThat(site.clusters).hasSize(1);
    }

    @Test
    void repeatedUpWithAnotherOrderGivesEachHostItsOwnCertificate() {
        site.installed().forEach(Machine::wipe);

        site.succeeds("up beta alpha gamma");

        assertThat(site.keys.nodes.get("n1")).contains("beta");
        assertThat(site.keys.nodes.get("n2")).contains("alpha");
    }

    @Test
    void hostCannotClaimTheKeyOfTheAuthority() {
        site.installed()
                .forEach(host ->
                        host.peers = List.of("n1=alpha:7440 alpha", "n2=beta:7440 beta", "ca=gamma:7440 gamma"));
        site.host("gamma").node = "ca";

        assertThat(site.refuses("renew" + ALL)).contains("gamma has the node ca (expected: another name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n9"})
    void hostGetsNoKeyOfAnotherNode(String claimed) {
        site.host("beta").cutPower();
        site.host("alpha").node = claimed;
        site.host("alpha").peers = List.of(claimed + "=alpha:7440 alpha", "n1=beta:7440 beta", "n3=gamma:7440 gamma");
        String refusal = "alpha has the node " + claimed + " (expected: n1";

        for (String command : List.of("renew", "up", "setup", "restart --at-once")) {
            assertThat(site.refuses(command + ALL)).contains(refusal);
        }

        site.keys = new Keys();
        assertThat(site.refuses("renew --authority" + ALL))
                .as("gamma alone contradicts it")
                .contains(refusal);
    }

    @Test
    void certificateOverrulesOnlyAHostThatDoesNotKnowTheNode() {
        site.host("beta").cutPower();
        site.host("alpha").node = "n2";
        site.host("alpha").peers = List.of("n2=alpha:7440 alpha", "n1=beta:7440 beta", "n3=gamma:7440 gamma");
        site.keys.nodes.put("n2", List.of("alpha"));
        assertThat(site.refuses("renew" + ALL)).contains("alpha has the node n2 (expected: n1");

        site.host("gamma").peers = List.of("n1=alpha:7440 alpha", "n3=gamma:7440 gamma");
        assertThat(site.run("renew" + ALL).text()).contains("the certificates of 2 hosts are renewed");
    }

    @Test
    void renewalNeedsAnotherHostIfNoCertificateNamesTheOnlyOneThatAnswers() {
        site.keys.nodes.replaceAll((node, names) -> List.of("10.0.0." + node.substring(1)));
        site.host("beta").cutPower();
        site.host("gamma").cutPower();
        assertThat(site.refuses("renew" + ALL)).contains("nothing confirms that alpha has the node n1");

        site.host("beta").error = "";
        assertThat(site.run("renew" + ALL).text()).contains("the certificates of 2 hosts are renewed");
    }

    @Test
    void hostAloneGetsNoKeyOfAnotherNode() {
        site.host("alpha").node = "n2";
        site.host("alpha").peers = List.of("n2=alpha:7440 alpha");

        assertThat(site.refuses("renew alpha")).contains("alpha has the node n2 (expected: n1");
    }

    @Test
    void oneNodeWithoutTlsDoesNotMakeTheClusterPlaintext() {
        site.host("gamma").tls = false;

        assertThat(site.refuses("add delta --insecure" + ALL))
                .contains("the cluster uses TLS (expected: no --insecure)");
    }

    @Test
    void nodeOfAnotherAuthorityIsNotStopped() {
        site.host("gamma").authorities = List.of("another");
        assertThat(site.succeeds("remove gamma alpha beta").text()).contains("nothing is stopped on gamma");

        site.host("gamma").authorities = site.keys.trusted;
        assertThat(site.succeeds("remove gamma alpha beta").steps()).contains("stop gamma");
    }

    @Test
    void personNeedsOnlyACertificateToOperateTheCluster() {
        site.keys.files.retainAll(Set.of("ca.pem"));
        assertThat(site.refuses("restart" + ALL))
                .contains("tls has no certificate with which this script can use the cluster");
        site.keys.files.addAll(Set.of("alice.pem", "alice-key.pem"));

        for (String command : List.of("restart", "up")) {
            assertThat(site.succeeds(command + ALL).steps()).contains("credential alice");
        }
        for (String command : List.of("add delta", "renew")) {
            assertThat(site.refuses(command + ALL))
                    .contains("tls has no ca-key.pem, which issues certificates", "--authority" + ALL + "\n");
        }
    }

    @Test
    void authorityIsReplacedInTwoCommands() {
        assertThat(site.refuses("renew --drop-old" + ALL))
                .contains("tls has no authority that was replaced (expected: one, after hosts.sh renew --authority");
        site.host("gamma").error = "timeout";
        site.ends(5, "renew --authority" + ALL);
        site.host("gamma").error = "";
        assertThat(site.refuses("up" + ALL))
                .contains("gamma trusts other authorities than those in", "run: hosts.sh renew --authority" + ALL);

        site.succeeds("renew --authority" + ALL);

        assertThat(site.installed())
                .as("clients without the new authority still accept the nodes")
                .allMatch(host -> host.issuer.equals("ca1") && host.authorities.equals(List.of("ca2", "ca1")));
        assertThat(site.refuses("renew" + ALL)).contains("run: hosts.sh renew --drop-old");

        Site.Result dropped = site.succeeds("renew --drop-old" + ALL);

        assertThat(site.installed())
                .allMatch(host -> host.issuer.equals("ca2") && host.authorities.equals(List.of("ca2")));
        assertThat(dropped.restarts()).containsExactly("restart_node beta", "restart_node gamma", "restart_node alpha");
        site.succeeds("up" + ALL);
    }

    @Test
    void hostThatMissedBothCommandsGetsTheSameAuthorityAsTheOthers() {
        site.host("gamma").cutPower();
        site.ends(5, "renew --authority" + ALL);
        assertThat(site.refuses("renew --drop-old" + ALL)).contains("2 of 3 hosts answer");
        site.ends(5, "renew --drop-old --at-once" + ALL);
        site.host("gamma").error = "";
        site.host("gamma").boot();

        assertThat(site.refuses("renew --authority" + ALL)).contains("run: hosts.sh renew --drop-old" + ALL);
        site.succeeds("renew --drop-old" + ALL);

        assertThat(site.host("gamma").authorities).containsExactly("ca2");
        site.succeeds("renew --authority" + ALL);
    }

    @Test
    void lostFolderIsReplaced() {
        site.keys = new Keys();
        assertThat(site.refuses("up" + ALL)).contains("If it is lost, run: hosts.sh renew --authority" + ALL);
        site.keys.files.add("notes.txt");
        assertThat(site.refuses("renew --authority" + ALL)).contains("if that folder is lost, name an empty one");
        site.keys.files.clear();

        site.succeeds("renew --authority" + ALL);
        assertThat(site.host("beta").authorities).containsExactly("ca2", "ca1");

        site.succeeds("renew --drop-old" + ALL);
        assertThat(site.host("gamma").authorities).containsExactly("ca2");
    }

    @Test
    void oneHostCannotAddItsAuthorityWhenTheFolderIsLost() {
        site.keys = new Keys();
        site.host("beta").claim("authority own");

        site.succeeds("renew --authority" + ALL);

        assertThat(site.host("alpha").authorities).containsExactly("ca2", "ca1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "keeper.delta"})
    void nodeWithTheNameOfAClientGetsNoKey(String name) {
        Site single = Site.empty();
        single.succeeds("up alpha");
        single.keys.issue(List.of("alice"));
        single.host("alpha").node = name;
        single.host("alpha").peers = List.of(name + "=alpha:7440 alpha");

        assertThat(single.refuses("renew alpha")).contains("alpha has the node " + name);
    }
}
