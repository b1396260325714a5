// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Secrets, verification, restart and removal of the service orders. A word stands for the digest of its secrets. */
final class ServiceOperationTest {
    private static final String BOTH = "delta epsilon --service=orders";
    private static final String RESTART = "restart-service " + BOTH;
    private static final String UNDEPLOY = "undeploy " + BOTH;

    private Site site = Site.separate();

    @Test
    void newSecretsAloneChangeEachHostOnce() {
        site.succeeds(deploy(1) + " --secrets=first");

        assertThat(site.succeeds(deploy(1) + " --secrets=second").steps("ask_deploy"))
                .hasSize(2);
        assertThat(site.succeeds(deploy(1) + " --secrets=second").steps("ask_deploy"))
                .isEmpty();
        assertHas(1, "second");
    }

    @Test
    void deploymentWithoutSecretsAndRollbackKeepThem() {
        site.succeeds(deploy(1) + " --secrets=first");
        site.succeeds(deploy(2) + " --secrets=second");
        site.succeeds(deploy(3));
        site.succeeds("rollback " + BOTH + " --to=" + id(1));

        assertHas(1, "second");
    }

    @Test
    void secretsThatFailOnTheSecondHostAreTakenBackEverywhereAlsoAfterAnInterruption() {
        for (int version : List.of(1, 2)) {
            String command = deploy(version) + " --secrets=wrong";
            afterEachInterruption(
                    () -> {
                        site.succeeds(deploy(1) + " --secrets=first");
                        orders("epsilon").failing.add("wrong");
                    },
                    command,
                    result -> {
                        assertThat(site.ends(ReleasePlanner.FAILED, command).text())
                                .doesNotContain("wrong", "first");
                        assertHas(1, "first");
                    });
        }
    }

    @Test
    void rollbackAfterAnInterruptionTakesTheNewSecretsBackAndGoesNoFurther() {
        for (int version : List.of(2, 3)) {
            afterEachInterruption(
                    () -> {
                        site.succeeds(deploy(1) + " --secrets=first");
                        site.succeeds(deploy(2));
                    },
                    deploy(version) + " --secrets=second",
                    result -> {
                        // A host that has finished has no former secrets any more.
                        if (result.steps("finish_release").isEmpty()
                                && !orders("delta").pending.isEmpty()) {
                            site.succeeds("rollback " + BOTH);
                            assertHas(2, "first");
                        }
                    });
        }
    }

    @Test
    void rollbackAfterAnInterruptedRemovalOfAllSecretsRestoresThem() {
        site.succeeds(deploy(1) + " --secrets=first");
        site.succeeds(deploy(2));
        orders("delta").accepted = Optional.of("");
        orders("delta").pending = "deploy " + id(2) + " " + id(2);

        site.succeeds("rollback " + BOTH);

        assertHas(2, "first");
    }

    @Test
    void rollbackWarnsOfDifferentSecrets() {
        site.succeeds(deploy(1) + " --secrets=first");
        site.succeeds(deploy(2));
        site.succeeds(deploy(2).replace(" epsilon", "") + " --secrets=second");

        assertThat(site.succeeds("rollback " + BOTH).text()).contains("warning: the hosts have different secrets");
    }

    @Test
    void hostThatLacksTheCurrentSecretsNeedsThemFromTheOperator() {
        site.succeeds(deploy(1) + " --secrets=first");
        site.succeeds(deploy(1).replace(" epsilon", "") + " --secrets=second");

        assertThat(site.refuses(deploy(2))).contains("one set on delta, one set on epsilon", "--secrets");
        assertThat(site.refuses(deploy(1).replace("epsilon", "alpha"))).contains("none on alpha");
        assertThat(site.refuses(deploy(1).replace("delta epsilon", "alpha")))
                .contains("alpha lacks the secrets of orders");
        assertThat(site.succeeds(deploy(1) + " --secrets=second").steps("ask_deploy"))
                .singleElement()
                .asString()
                .contains("epsilon");
    }

    @Test
    void releaseThatFailsItsVerificationNeverReachesTheSecondHostAlsoAfterAnInterruption() {
        afterEachInterruption(
                () -> {
                    site.succeeds(deploy(1));
                    orders("delta").rejected.add(id(2));
                },
                deploy(2) + " --verify",
                interrupted -> {
                    Site.Result again = site.ends(ReleasePlanner.FAILED, deploy(2) + " --verify");
                    assertThat(Stream.of(interrupted, again).flatMap(result -> result.steps("ask_deploy").stream()))
                            .noneMatch(step -> step.contains("epsilon"));
                    assertHas(1, "");
                });
    }

    @Test
    void failedVerificationOfTheLastHostReturnsAll() {
        site.succeeds(deploy(1) + " --verify --secrets=first");
        orders("epsilon").rejected.add(id(2));

        site.ends(ReleasePlanner.FAILED, deploy(2) + " --verify --secrets=second");

        assertThat(both()).allSatisfy(service -> assertThat(service.verified).containsExactly(id(1), id(2)));
        assertHas(1, "first");
    }

    @Test
    void restartStopsAtTheFirstFailure() {
        site.succeeds(deploy(1));
        site.succeeds(RESTART);
        orders("delta").failing.add(id(1));

        assertThat(site.ends(ReleasePlanner.FAILED, RESTART).text()).contains("not restarted: epsilon");
        assertThat(both().map(service -> service.restarts)).containsExactly(2, 1);
    }

    @Test
    void restartStartsNoAbandonedRelease() {
        assertThat(site.refuses(RESTART)).contains("orders is no service of delta");
        site.succeeds(deploy(1));
        orders("epsilon").manifest = id(2);

        assertThat(site.refuses(RESTART)).contains("epsilon has an unfinished deployment");
    }

    @Test
    void accessEndsWithTheLastHost() {
        site.succeeds(deploy(1) + " --secrets=first");

        assertThat(site.succeeds(UNDEPLOY.replace(" epsilon", "")).text())
                .contains("keeps its access, because it is also on epsilon");
        assertThat(site.admitted).contains("orders");
        assertThat(site.succeeds(deploy(2).replace("delta ", "")).text()).doesNotContain("also deployed");

        site.succeeds(UNDEPLOY.replace("delta ", ""));
        assertIsGone();
        assertThat(site.refuses(UNDEPLOY)).contains("orders is no service of delta epsilon");
    }

    @Test
    void accessStaysForAHostThatOnlyTheRegistryKnows() {
        site.succeeds(deploy(1));
        site.keys.files.remove("orders@epsilon.deployed");

        assertThat(site.succeeds(UNDEPLOY.replace(" epsilon", "")).text()).contains("also on epsilon");
        assertThat(site.admitted).contains("orders");
        assertThat(site.keys.files).contains("orders-key.pem");
    }

    @Test
    void interruptedRemovalCanBeRepeated() {
        afterEachInterruption(() -> site.succeeds(deploy(1)), UNDEPLOY, result -> {
            site.succeeds(UNDEPLOY);
            assertIsGone();
        });
    }

    @Test
    void dataIsDeletedOnlyWithConsent() {
        site.succeeds(deploy(1));
        orders("epsilon").hasData = true;

        assertThat(site.ends(PlanBuilder.REFUSED, UNDEPLOY).steps("confirm_deletion", "ask_remove"))
                .containsExactly("confirm_deletion epsilon /var/lib/muster-homes/orders");
        site.succeeds(UNDEPLOY + " --keep-data");
        assertThat(orders("epsilon").hasData).isTrue();
        site.succeeds(UNDEPLOY + " --yes");
        assertThat(orders("epsilon").hasData).isFalse();
    }

    @Test
    void consentCountsOnlyForTheHostsThatTheQuestionNames() {
        site.succeeds(deploy(1));
        orders("delta").hasData = true;
        orders("epsilon").savesDataAtItsStop = true;
        site.confirmsDeletion = true;

        site.ends(PlanBuilder.INCOMPLETE, UNDEPLOY);

        assertThat(both().map(service -> service.hasData)).containsExactly(false, true);
        site.succeeds(UNDEPLOY);
        assertIsGone();
    }

    @Test
    void removalOfAHostDeletesItsNotes() {
        site.succeeds(deploy(1));
        site.succeeds("remove epsilon alpha beta gamma");

        assertThat(site.succeeds(deploy(2).replace(" epsilon", "")).text()).doesNotContain("also deployed");
    }

    @Test
    void dryRunsChangeNothing() {
        site.succeeds(deploy(1));
        site.changesLeft = 0;

        assertThat(site.succeeds(deploy(1) + " --secrets=first --verify --dry-run")
                        .text())
                .contains("with new secrets", "--verify for epsilon");
        assertThat(site.succeeds(RESTART + " --dry-run").text()).contains("restart orders on epsilon");
        assertThat(site.succeeds(UNDEPLOY + " --dry-run").text())
                .contains("drain and stop orders on delta", "end the access", "orders-key.pem");
    }

    /** Interrupts a command before each of its changes in turn, each time on new hosts. */
    private void afterEachInterruption(Runnable preparation, String command, Consumer<Site.Result> check) {
        for (int changes = 0; ; changes++) {
            site = Site.separate();
            preparation.run();
            site.changesLeft = changes;
            Site.Result result = site.run(command);
            site.changesLeft = Integer.MAX_VALUE;
            if (result.code() != Site.INTERRUPTED) {
                assertThat(changes).isGreaterThan(5);
                return;
            }
            check.accept(result);
        }
    }

    private void assertHas(int version, String secrets) {
        assertThat(both()).allSatisfy(service -> {
            assertThat(List.of(service.running, service.secrets)).containsExactly(id(version), secrets);
            assertThat(service.accepted).isEmpty();
        });
    }

    private void assertIsGone() {
        assertThat(both()).allMatch(service -> service.running.equals(ServiceState.NONE) && !service.hasHome);
        assertThat(site.admitted).doesNotContain("orders");
        assertThat(site.keys.files).noneMatch(file -> file.startsWith("orders"));
    }

    private Stream<DeployedService> both() {
        return Stream.of(orders("delta"), orders("epsilon"));
    }

    private DeployedService orders(String host) {
        return site.host(host).service("orders");
    }

    private static String deploy(int version) {
        return "deploy " + BOTH + " --checksum=" + version;
    }

    private static String id(int version) {
        return new Service("orders", "", "", Integer.toString(version), 0, List.of(), Optional.empty()).release();
    }
}
