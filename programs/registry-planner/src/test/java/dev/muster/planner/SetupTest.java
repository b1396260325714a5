// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The command setup: new clusters, conversions, backups, and nodes that have lost their data. */
final class SetupTest {
    private static final String SETUP = "setup alpha beta gamma";

    @Test
    void newClusterHasOwnCertificatesTwoBackupsAndNoSharedKey() {
        Site site = Site.empty();

        String text = site.succeeds(SETUP + " --services=delta,ops@epsilon").text();

        assertThat(site.admitted)
                .containsExactlyInAnyOrder(
                        "keeper.alpha",
                        "keeper.beta",
                        "keeper.gamma",
                        "keeper.delta",
                        "keeper.epsilon",
                        "backup.alpha",
                        "backup.beta");
        assertThat(site.keys.files).doesNotContain("keeper.pem");
        assertThat(backupHosts(site)).containsExactly("alpha", "beta");
        assertThat(site.installed()).hasSize(3).allMatch(host -> host.guarded);
        assertThat(site.host("epsilon").endpoints).isEqualTo("alpha:7440,beta:7440,gamma:7440");
        assertThat(text)
                .contains("alpha:/var/backups/muster and beta:/var/backups/muster", "hosts.sh backup FILE alpha beta")
                .doesNotContain("replace the CA");
    }

    @Test
    void repeatedSetupRestartsNothing() {
        assertThat(Site.separate().succeeds(SETUP).steps("separate", "restart", "restart_keeper", "guard", "issue"))
                .isEmpty();
    }

    @Test
    void singleNodeHasItsSecondBackupOnAHostForServices() {
        Site site = Site.empty();
        site.succeeds("setup alpha");
        assertThat(backupHosts(site)).containsExactly("alpha");

        site.succeeds("add alpha --services=delta");

        assertThat(backupHosts(site)).containsExactly("alpha", "delta");
    }

    @Test
    void operatorChoosesTheHostsForBackups() {
        Site site = Site.empty();
        assertThat(site.refuses(SETUP + " --backups=zeta"))
                .contains("--backups: zeta (expected: a host of the cluster");

        site.succeeds(SETUP + " --services=delta --backups=delta,gamma");

        assertThat(backupHosts(site)).containsExactly("delta", "gamma");
    }

    @Test
    void backupsMoveWhenTheirHostIsRemovedButNotWhileItIsAway() {
        Site site = Site.separate();
        site.host("alpha").cutPower();
        site.ends(5, SETUP);
        assertThat(site.host("gamma").savesBackups).isFalse();

        site.succeeds("replace alpha zeta beta gamma");

        assertThat(site.host("gamma").savesBackups).isTrue();
        assertThat(site.admitted).doesNotContain("keeper.alpha", "backup.alpha").contains("keeper.zeta");
        assertThat(site.host("zeta").layout).isEqualTo("separate");
        assertThat(site.host("zeta").guarded).isTrue();
    }

    @Test
    void runningClusterIsConvertedInTurnWithTheLeaderLast() {
        Site site = Site.encrypted();

        Site.Result result = site.succeeds(SETUP);

        assertThat(result.steps("separate")).containsExactly("separate beta", "separate gamma", "separate alpha");
        assertThat(site.admitted).doesNotContain("keeper");
        assertThat(result.text()).contains("replace the CA: hosts.sh renew --authority alpha beta gamma");
        assertThat(site.succeeds(SETUP).text()).doesNotContain("replace the CA");
    }

    @Test
    void existingBackupsCountAndGetACertificate() {
        Site site = Site.encrypted();
        site.host("gamma").savesBackups = true;
        site.host("gamma").findings = List.of("backup backup run /backups", "checked yes");

        site.succeeds(SETUP);

        assertThat(backupHosts(site)).containsExactly("alpha", "gamma");
        assertThat(site.host("gamma").certificates).containsExactly("keeper.gamma", "backup.gamma");
    }

    @Test
    void unitThatCouldNotStartOrCouldNotBeCheckedStopsAllHosts() {
        for (List<String> findings : List.of(
                List.of("problem checker.yaml names the key", "checked yes"),
                List.of("answered"),
                List.of("error no JDK"))) {
            Site site = Site.encrypted();
            site.host("delta").findings = findings;
            site.changesLeft = 0;

            assertThat(site.ends(3, SETUP + " --services=delta").text()).contains("delta: ");
        }
    }

    @Test
    void conversionNeedsAllHostsAndAMajorityThatStays() {
        Site site = Site.encrypted();
        site.host("gamma").cutPower();
        assertThat(site.refuses(SETUP)).contains("gamma: its units cannot be checked");

        site.succeeds("remove gamma alpha beta");
        assertThat(site.refuses("setup alpha beta")).contains("--at-once");
        site.succeeds("setup alpha beta --at-once");
    }

    @Test
    void hostThatDiesDuringAConversionCanBeReplaced() {
        Site site = Site.encrypted();
        site.meanwhile = () -> site.changesLeft = 1;
        site.ends(Site.INTERRUPTED, SETUP);
        site.meanwhile = () -> {};
        site.changesLeft = Integer.MAX_VALUE;
        site.host("beta").layout = "converting";
        site.host("gamma").cutPower();
        assertThat(site.refuses("replace gamma delta alpha beta"))
                .contains("beta: its change to separate users was interrupted");

        site.ends(5, SETUP + " --at-once");
        site.succeeds("replace gamma delta alpha beta");
        site.succeeds("setup alpha beta delta");

        assertThat(List.of("alpha", "beta", "delta"))
                .allMatch(host -> site.host(host).layout.equals("separate"));
    }

    @Test
    void packageOfAnotherReleaseAndTokensWithoutTlsAreRefused() {
        Site site = Site.plaintext();
        site.host("beta").claim("packaged yes", "uses muster-8");
        assertThat(site.refuses(SETUP)).contains("beta has the package of muster-8 (expected: muster-9)");

        site.host("beta").claims.clear();
        site.host("beta").findings = List.of("token /etc/muster/backup.token", "checked yes");
        assertThat(site.ends(3, SETUP).text()).contains("beta: services can read a token");
    }

    @Test
    void upPointsToSetupAndKeepsTheLayoutOfItsCluster() {
        Site shared = Site.empty();
        assertThat(shared.succeeds("up alpha beta gamma").text()).contains("run: hosts.sh " + SETUP);
        assertThat(shared.installed()).allMatch(host -> host.layout.isEmpty() && !host.guarded && !host.savesBackups);
        assertThat(shared.refuses("add alpha beta gamma --services=delta")).contains("first run: hosts.sh " + SETUP);

        Site site = Site.separate();
        site.host("gamma").wipe();
        site.succeeds("up alpha beta gamma");
        assertThat(site.host("gamma").certificates).containsExactly("keeper.gamma");
        assertThat(site.admitted).doesNotContain("keeper");
    }

    @Test
    void nodesWithoutDataWaitForARestoreOrAnOrder() {
        for (String option : List.of(" --restore=1", " --start-empty")) {
            Site site = Site.separate();
            site.installed().forEach(Machine::loseData);
            site.settle();
            assertThat(site.refuses(SETUP))
                    .contains("all nodes have lost their data", "--restore BACKUP", "--start-empty");
            assertThat(site.refuses("up alpha beta gamma")).contains("all nodes have lost their data");

            assertThat(site.succeeds("status alpha beta gamma").text()).contains("--restore BACKUP");

            assertThat(site.succeeds(SETUP + option).steps("restart_backups"))
                    .containsExactly("restart_backups alpha,beta");

            assertThat(site.clusters).hasSize(2);
            assertThat(site.installed()).allMatch(host -> host.guarded && site.serves(host));
        }
    }

    @Test
    void orderForAnEmptyClusterNeedsAllHostsAndHarmsNoData() {
        Site site = Site.separate();
        assertThat(site.succeeds(SETUP + " --start-empty").steps("allow_bootstrap"))
                .isEmpty();

        site.host("gamma").cutPower();
        site.host("alpha").loseData();
        site.host("beta").loseData();
        assertThat(site.refuses(SETUP + " --start-empty")).contains("gamma may still have the data");
    }

    private static List<String> backupHosts(Site site) {
        return site.machines.values().stream()
                .filter(host -> host.savesBackups)
                .map(host -> host.name)
                .toList();
    }
}
