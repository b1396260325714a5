// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts that run only services, here delta and epsilon. */
final class ServiceHostsTest {
    private static final String NODES = " alpha beta gamma";

    private final Site site = Site.separate();

    @Test
    void renewalRestartAndStatusIncludeThemWithoutTheirNames() {
        site.succeeds("renew" + NODES);
        assertThat(List.of("alpha", "delta", "epsilon")).allMatch(host -> site.host(host).renewals == 1);
        assertThat(site.succeeds("restart" + NODES).steps("restart_keeper")).hasSize(2);
        assertThat(site.succeeds("status" + NODES).text())
                .contains("services on delta: the keeper runs", "services on epsilon");

        site.host("delta").keeperRuns = false;
        assertThat(site.ends(5, "status" + NODES).text()).contains("services on delta: no keeper runs");
    }

    @Test
    void hostThatIsAwayIsReportedAndHoldsBackTheEndOfTheOldAuthority() {
        site.succeeds("renew --authority" + NODES);
        site.host("delta").cutPower();
        assertThat(site.ends(5, "renew --drop-old" + NODES).text()).contains("left out: delta");
        assertThat(site.ends(5, "status" + NODES).text()).contains("services on delta: no answer");

        site.host("delta").error = "";
        site.succeeds("renew --drop-old" + NODES);

        assertThat(site.host("delta").authorities).isEqualTo(site.keys.trusted).hasSize(1);
    }

    @Test
    void removedHostLosesItsAccessAndReturnsUnderAnotherName() {
        site.succeeds("remove delta" + NODES);
        assertThat(site.host("delta").keeperRuns).isFalse();
        assertThat(site.admitted).doesNotContain("keeper.delta");
        assertThat(site.succeeds("status" + NODES).text()).doesNotContain("delta");

        site.succeeds("add" + NODES + " --services=delta");

        assertThat(site.admitted).contains("keeper.delta_2").doesNotContain("keeper.delta");
        assertThat(site.hasAccess(site.host("delta"))).isTrue();
    }

    @Test
    void backupsOfARemovedHostAreForgottenAndContinueWhenItReturns() {
        site.succeeds("setup" + NODES + " --backups=delta");
        assertThat(site.succeeds("remove delta" + NODES).steps("forget_hosts"))
                .containsExactly("forget_hosts alpha delta");

        Site.Result result = site.succeeds("add" + NODES + " --services=delta");

        assertThat(site.host("delta").certificates).containsExactly("keeper.delta_2", "backup.delta_2");
        assertThat(result.steps("restart_backups", "forget_hosts")).containsExactly("restart_backups delta");
    }

    @Test
    void replacementGetsTheRoleOfTheLostHost() {
        site.host("delta").cutPower();

        site.succeeds("replace delta zeta" + NODES);

        assertThat(site.host("zeta").node).isEmpty();
        assertThat(site.admitted).contains("keeper.zeta").doesNotContain("keeper.delta");
    }

    @Test
    void nodeThatMissedARemovalDoesNotBringTheHostBack() {
        site.host("alpha").error = "only ssh fails";
        site.ends(5, "remove delta" + NODES);
        site.host("alpha").error = "";

        assertThat(site.succeeds("setup" + NODES).steps())
                .noneMatch(step -> step.matches("(admit|start_keeper) .*delta.*"));
    }

    @Test
    void restoredClusterDismissesHostsThatWereRemovedAfterItsBackup() {
        site.succeeds("remove delta" + NODES);
        site.installed().forEach(Machine::loseData);
        site.admitted.add("keeper.delta");

        site.succeeds("setup" + NODES + " --restore=1");

        assertThat(site.admitted).doesNotContain("keeper.delta");
    }

    @Test
    void hostThatGetsANodeKeepsItsCertificateAndTheOthersLearnOfIt() {
        site.succeeds("add delta" + NODES);

        assertThat(site.host("delta").certificates).containsExactly("keeper.delta");
        assertThat(site.host("epsilon").endpoints).contains("delta:7440");
        assertThat(site.succeeds("status" + NODES + " delta").text()).doesNotContain("services on delta");
    }

    @Test
    void compromisedHostCannotBlockARenewalOrClaimRights() {
        site.host("delta").claim("problem anything", "inventory delta delta backups");
        site.host("epsilon").claim("backups /tmp", "inventory epsilon epsilon backups");

        assertThat(site.ends(5, "renew" + NODES).text()).contains("delta is left out: anything");
        site.ends(5, "setup" + NODES);

        assertThat(site.host("alpha").renewals).isOne();
        assertThat(site.admitted).doesNotContain("backup.delta", "backup.epsilon");
    }

    @Test
    void compromisedHostGetsNoBackupsByPretendingToNeedAConversion() {
        site.host("delta").layout = "";
        site.host("delta").findings = List.of("backup own run /tmp", "checked yes");

        site.succeeds("setup" + NODES);

        assertThat(site.admitted).doesNotContain("backup.delta");
    }

    @Test
    void newHostHasToAnswerAndMustBelongToNoOtherCluster() {
        site.host("zeta").authorities = List.of("foreign");
        assertThat(site.refuses("add" + NODES + " --services=zeta"))
                .contains("zeta: /etc/muster/tls has certificates of another CA");

        site.host("zeta").cutPower();
        assertThat(site.refuses("add" + NODES + " --services=zeta")).contains("zeta: it does not answer");
    }

    @Test
    void standbySiteGetsTheLayoutButNoHostsThatItDoesNotName() {
        site.installed().forEach(Machine::cutPower);

        Site.Result result = site.succeeds("up delta zeta --restore=1");

        assertThat(site.host("zeta").layout).isEqualTo("separate");
        assertThat(result.steps()).noneMatch(step -> step.contains("epsilon"));
    }

    @Test
    void newHostWithTheNameOfAnotherIsRefusedAndAKnownOneIsAWarning() {
        Site site = Site.separate();
        site.host("zeta").claim("keeper-name delta");
        assertThat(site.refuses("add alpha beta gamma --services=zeta"))
                .contains("delta zeta have the same host name delta");

        site.host("epsilon").claim("keeper-name alpha");
        assertThat(site.succeeds("restart alpha beta gamma").text())
                .contains("warning: alpha epsilon have the same host name");
    }

    @Test
    void namesOfHostsBecomeValidNamesOfCertificates() {
        Inventory inventory = new Inventory(List.of());

        assertThat(List.of("ops@Web-1.example.com", "fd77::1", "api-key", "::"))
                .extracting(
                        host -> inventory.entryFor(host, new Keys().describe()).keeper())
                .containsExactly("keeper.web-1.example.com", "keeper.fd77-1", "keeper.api.key", "keeper.host");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zeta zeta services", "delta_2 zeta services"})
    void inventoryOfOneHostGetsNoMachineInstalled(String entry) {
        site.keys.issue(List.of("keeper.delta_2"));
        site.host("beta").claim("inventory " + entry);

        assertThat(site.ends(5, "setup" + NODES).text()).contains("zeta is left out", "name it with --services");

        assertThat(site.host("zeta").layout).isEmpty();
    }

    @Test
    void hostThatWasWipedIsInstalledAgainWithoutItsName() {
        site.host("delta").wipe();

        site.succeeds("setup" + NODES);

        assertThat(site.hasAccess(site.host("delta"))).isTrue();
    }
}
