// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a compromised alpha achieves with a forged inventory, and which true entries count. Delta and epsilon run services. */
final class InventoryCopiesTest {
    private static final String NODES = " alpha beta gamma";

    private final Site site = Site.separate();

    @ParameterizedTest
    @ValueSource(strings = {"status", "renew", "restart", "setup"})
    void oneCopyCausesNoConnectionHoweverOftenTheCommandRuns(String command) {
        forge("zeta zeta services");

        for (int run = 0; run < 2; run++) {
            Site.Result result = site.ends(5, command + NODES);

            assertThat(result.text()).contains("is not asked: only one host of a node lists it");
            assertThat(result.steps("ask_services")).containsExactly("ask_services delta,epsilon");
        }
    }

    @Test
    void unconfirmedHostCanBeRemovedOrAdded() {
        forge("zeta zeta services");
        site.succeeds("remove zeta" + NODES);
        site.succeeds("status" + NODES);

        forge("zeta_2 zeta services");
        site.succeeds("setup" + NODES + " --services=zeta");
        assertThat(site.succeeds("status" + NODES).text()).contains("services on zeta: the keeper runs");
    }

    @Test
    void formerMembershipConfirmsNothing() {
        site.succeeds("remove delta" + NODES);
        forge("delta_9 delta services");

        assertThat(site.ends(5, "status" + NODES).steps("ask_services")).containsExactly("ask_services epsilon");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zeta alpha node=n1", "delta alpha node=n1", "delta delta node=n1", "beta beta node=n1"})
    void hostGetsNoCertificateOfAnotherMachine(String entry) {
        forge(entry);
        site.succeeds("setup" + NODES);
        site.host("alpha").inventory = List.of(entry, "alpha alpha removed");

        site.succeeds("renew" + NODES);

        assertThat(site.host("alpha").certificates).containsExactly("keeper.alpha_2", "backup.alpha_2");
        assertThat(site.keys.files).doesNotContain("keeper.zeta.pem");
    }

    @Test
    void nameInTheCertificateOfANodeConfirmsNoEntry() {
        site.keys.nodes.put("n1", List.of("alpha", "delta"));
        site.host("alpha").inventory = List.of("delta delta node=n1", "alpha alpha removed");

        site.succeeds("renew" + NODES);

        assertThat(site.host("alpha").certificates).doesNotContain("keeper.delta");
    }

    @Test
    void twoCopiesOverruleADestinationWithTheSameId() {
        site.host("alpha").inventory = List.of("delta delta- services");

        assertThat(site.ends(5, "status" + NODES).steps("ask_services")).containsExactly("ask_services delta,epsilon");
    }

    @Test
    void certificateConfirmsNoOtherNameWithTheSameId() {
        site.host("alpha").inventory = List.of("delta delta" + "._".repeat(22) + ".other.example services");
        site.host("gamma").cutPower();

        assertThat(site.run("status" + NODES).steps("ask_services")).containsExactly("ask_services delta,epsilon");
    }

    @Test
    void twoCopiesOverruleAnotherLoginUser() {
        site.host("alpha").inventory = List.of("delta other@delta services");

        assertThat(site.run("status" + NODES).steps("ask_services")).containsExactly("ask_services delta,epsilon");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backups", "notifier"})
    void oneCopyGivesAHostNoRoleHoweverOftenTheCommandRuns(String role) {
        List<String> admitted = List.copyOf(site.admitted);

        for (int run = 0; run < 2; run++) {
            forge("epsilon epsilon services " + role);
            site.succeeds("setup" + NODES);
        }

        assertThat(site.host("epsilon").certificates).containsExactly("keeper.epsilon");
        assertThat(site.admitted).containsExactlyInAnyOrderElementsOf(admitted);
    }

    @Test
    void certificateConfirmsARole() {
        site.host("beta").cutPower();
        site.host("gamma").cutPower();

        site.run("renew" + NODES);

        assertThat(site.host("alpha").certificates).containsExactly("keeper.alpha", "backup.alpha");
    }

    @Test
    void hostCannotPreventItsRemovalByListingItselfForServices() {
        forge("alpha_7 alpha services");
        site.succeeds("setup" + NODES);

        site.succeeds("remove alpha beta gamma");

        assertThat(site.admitted).noneMatch(name -> name.contains("alpha"));
    }

    @Test
    void removedNodeLosesItsAccessAlthoughOnlyOneCopyListsIt() {
        Machine beta = site.host("beta");
        beta.inventory = beta.inventory.stream()
                .filter(line -> !line.startsWith("gamma "))
                .toList();
        site.keys.nodes.put("n3", List.of("10.0.0.3"));

        site.succeeds("remove gamma alpha beta");

        assertThat(site.admitted).doesNotContain("keeper.gamma");
    }

    @Test
    void twoCopiesOrTheCertificateConfirmAHost() {
        site.host("gamma").cutPower();
        site.host("beta").cutPower();
        assertThat(site.run("status" + NODES).text()).contains("services on delta: the keeper runs");

        site.keys = new Keys();
        assertThat(site.run("status" + NODES).text()).contains("delta is not asked");

        site.host("beta").error = "";
        assertThat(site.run("status" + NODES).text()).contains("services on delta: the keeper runs");
    }

    @Test
    void onlyNodeIsBelievedWhenASecondOneIsAdded() {
        Site single = Site.empty();
        single.succeeds("setup alpha --services=delta --insecure");

        single.succeeds("add beta alpha --insecure");

        assertThat(single.host("delta").endpoints).contains("beta:7440");
    }

    private void forge(String entry) {
        Machine alpha = site.host("alpha");
        alpha.inventory =
                Stream.concat(Stream.of(entry), alpha.inventory.stream()).toList();
    }
}
