// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.YamlDocument;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands deploy and rollback for the service orders. A version is the checksum of its artifact. */
final class ReleasesTest {
    private static final String BOTH = "delta epsilon";
    private static final String ROLLBACK = "rollback " + BOTH + " --service=orders";

    private Site site = Site.separate();

    @Test
    void firstDeploymentAdmitsBeforeItChangesAHostAndCopiesToAllBeforeItStartsOne() {
        Site.Result result = site.succeeds(deploy(1) + " --keyspaces=invoice");

        assertThat(result.steps().stream().map(step -> step.substring(0, step.indexOf(' '))))
                .containsSubsequence(
                        "lock",
                        "ask_releases",
                        "admit_service",
                        "issue",
                        "prepare_service",
                        "install_service_certificate",
                        "copy_release",
                        "check_manifest",
                        "ask_deploy",
                        "ask_deploy");
        assertThat(site.admitted).contains("orders", "invoice");
        assertThat(result.text()).endsWith("orders has release " + id(1) + " on delta epsilon\n");
        assertRuns(1);
    }

    @Test
    void noteOfOneHostChoosesNoWithdrawnReleaseForTheOthers() {
        site.succeeds(deploy(1));
        site.succeeds(deploy(2));
        site.succeeds(ROLLBACK);
        site.succeeds(deploy(3));
        site.host("delta").service("orders").pending = "rollback " + id(2) + " " + id(3);

        site.succeeds(ROLLBACK);

        assertRuns(1);
    }

    @Test
    void laterDeploymentsNeedTheDirectoryOnlyForANewHostOrKeyspace() {
        site.succeeds(deploy(1) + " --keyspaces=invoice");
        site.keys = new Keys();

        site.succeeds(deploy(2) + " --keyspaces=invoice");

        assertThat(site.refuses(deploy(3) + " --keyspaces=order")).contains("needs the right to a keyspace");
        assertThat(site.refuses(deploy(3) + " alpha")).contains("needs a certificate on alpha");
        assertRuns(2);
    }

    @Test
    void clusterWithoutTlsNeedsNoCertificate() {
        site = Site.empty();
        site.succeeds("setup alpha --services=delta,epsilon --insecure");

        assertThat(site.succeeds(deploy(1) + " --keyspaces=invoice").steps("admit_service", "issue"))
                .isEmpty();
    }

    @Test
    void sameReleaseChangesNoUnit() {
        deployed(1);

        Site.Result again = site.succeeds(deploy(1));

        assertThat(again.steps("copy_release", "ask_deploy", "admit_service")).isEmpty();
        assertThat(again.text()).contains("already");
    }

    @Test
    void sameReleaseRepairsWhatARestoreOrNewVariablesHaveChanged() {
        site.succeeds(deploy(1) + " --keyspaces=invoice");
        site.admitted.clear();
        orders("epsilon").claims.add("outdated");

        Site.Result again = site.succeeds(deploy(1) + " --keyspaces=invoice");

        assertThat(site.admitted).contains("orders", "invoice");
        assertThat(again.steps("ask_deploy")).singleElement().asString().startsWith("ask_deploy epsilon");
    }

    @Test
    void keyOfAPersonNeverReachesAService() {
        site.keys.issue(List.of("orders"));

        assertThat(site.refuses(deploy(1))).contains("orders.pem was not issued by");
    }

    @Test
    void hostsThatAreLeftOutAndUnknownServicesAreNamed() {
        deployed(1);

        assertThat(site.succeeds(deploy(2).replace(BOTH, "delta")).text()).contains("also deployed to epsilon");
        assertThat(site.refuses(ROLLBACK.replace("orders", "odrers")))
                .contains("odrers is no service of delta epsilon");
    }

    @ParameterizedTest
    @ValueSource(strings = {"argv: [/usr/bin/java, -jar, %s, -x]\n", "argv:\n  - java\n  - \"-jar\"\n  - '%s'\n"})
    void manifestStartsTheJarWithAnotherVersionInItsNameAndNoOther(String manifest) {
        String text = manifest.formatted("my-shop-1.0.jar");
        Service next = new Service("orders", text, "my-shop-1.1-SNAPSHOT.jar", "1", 0, List.of(), Optional.empty());

        assertThat(next.installedManifest()).startsWith(manifest.formatted("my-shop-1.1-SNAPSHOT.jar"));
        String encoded = Base64.getEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
        assertThat(site.refuses(deploy(1) + " --file=my-mail.jar --manifest=" + encoded))
                .contains("starts my-shop-1.0.jar, but the file is my-mail.jar");
    }

    @Test
    void failureOnTheSecondHostReturnsTheFirstAndSparesTheThird() {
        site.succeeds(deploy(1) + " alpha");
        orders("epsilon").failing.add(id(2));

        Site.Result result = site.ends(ReleasePlanner.FAILED, deploy(2) + " alpha");

        assertThat(result.steps("ask_return"))
                .containsExactly("ask_return epsilon " + id(1), "ask_return delta " + id(1));
        assertThat(result.text()).contains("has failed on epsilon; delta has " + id(1));
        assertRuns(1);
    }

    @Test
    void failedFirstDeploymentLeavesNoUnit() {
        orders("epsilon").failing.add(id(1));

        site.ends(ReleasePlanner.FAILED, deploy(1));

        assertThat(both().map(service -> service.running + service.manifest)).containsOnly(ServiceState.NONE);
    }

    @Test
    void failureOnAFurtherHostLeavesTheHostsThatHadTheReleaseBefore() {
        deployed(1, 2);
        orders("alpha").failing.add(id(2));

        site.ends(ReleasePlanner.FAILED, deploy(2) + " alpha");

        assertRuns(2);
    }

    @Test
    void hostThatIsLostDuringTheCommandIsNamedAndTheOthersReturn() {
        deployed(1);
        site.meanwhile = () -> {
            if (orders("delta").running.equals(id(2))) {
                site.host("epsilon").error = "No route to host";
            }
        };

        assertThat(site.ends(PlanBuilder.INCOMPLETE, deploy(2)).text())
                .contains("unknown outcome on epsilon: delta has " + id(1) + "; epsilon does not answer");
        assertThat(orders("delta").running).isEqualTo(id(1));
    }

    @Test
    void interruptedDeploymentsCanBeRepeated() {
        afterEachInterruption(site -> {}, deploy(1), 0, () -> {
            site.succeeds(deploy(1));
            assertRuns(1);
            assertThat(site.succeeds("renew alpha beta gamma").steps("install_service_certificate"))
                    .containsExactly("install_service_certificate delta,epsilon orders");
        });
        afterEachInterruption(site -> deployed(1), deploy(2), 0, () -> {
            site.succeeds(deploy(2));
            assertRuns(2);
        });
    }

    @Test
    void repeatedDeploymentThatFailsAlsoReturnsTheHostsOfTheInterruptedOne() {
        afterEachInterruption(
                site -> {
                    deployed(1);
                    orders("epsilon").failing.add(id(2));
                },
                deploy(2),
                ReleasePlanner.FAILED,
                () -> {
                    site.ends(ReleasePlanner.FAILED, deploy(2));
                    assertRuns(1);
                });
    }

    @Test
    void repeatedRollbackGoesBackOnlyOnce() {
        afterEachInterruption(site -> deployed(1, 2, 3), ROLLBACK, 0, () -> {
            site.succeeds(ROLLBACK);
            assertRuns(2);
        });
    }

    @Test
    void rollbackAfterAnInterruptedDeploymentReturnsToWhatRanBefore() {
        // The new release has served before, so the histories alone would not tell.
        afterEachInterruption(site -> deployed(1, 2, 3), deploy(2), 0, () -> {
            if (both().anyMatch(service -> !service.pending.isEmpty())) {
                site.succeeds(ROLLBACK);
                assertRuns(3);
            }
        });
    }

    @Test
    void rollbacksGoFurtherBackAndSkipAReleaseThatHasFailedAnywhere() {
        deployed(1, 2, 3, 4);
        orders("delta").failing.add(id(3));
        site.ends(ReleasePlanner.FAILED, deploy(3));

        site.succeeds(ROLLBACK);
        assertRuns(2);
        site.succeeds(ROLLBACK);
        assertRuns(1);
        assertThat(site.refuses(ROLLBACK)).contains("no earlier release");

        site.succeeds(ROLLBACK + " --to=" + id(4));
        assertRuns(4);
    }

    @Test
    void rollbackChoosesAReleaseThatAllHostsHaveHad() {
        deployed(1);
        site.succeeds(deploy(2).replace(BOTH, "delta"));
        deployed(3);

        site.succeeds(ROLLBACK);

        assertRuns(1);
    }

    @Test
    void rollbackTouchesNoHostIfOneLacksTheFiles() {
        deployed(1, 2);
        orders("epsilon").kept.remove(id(1));

        assertThat(site.refuses(ROLLBACK)).contains("epsilon: " + id(1) + " is gone");
    }

    @Test
    void failedRollbackEndsWithOneRelease() {
        deployed(1, 2);
        orders("epsilon").failing.add(id(1));

        site.ends(ReleasePlanner.FAILED, ROLLBACK);

        assertRuns(2);
    }

    @Test
    void fiveReleasesStayAndFailuresDisplaceNoGoodOne() {
        deployed(1, 2, 3, 4, 5, 6, 7);
        for (int version = 8; version < 15; version++) {
            orders("epsilon").failing.add(id(version));
            site.ends(ReleasePlanner.FAILED, deploy(version));
        }

        assertThat(both())
                .allSatisfy(service ->
                        assertThat(service.kept).containsExactlyInAnyOrder(id(3), id(4), id(5), id(6), id(7)));
    }

    @Test
    void targetOfARollbackOfAllHostsStaysBeyondTheFive() {
        deployed(1);
        IntStream.rangeClosed(2, 5)
                .forEach(version -> site.succeeds(deploy(version).replace(BOTH, "delta")));
        deployed(6);

        assertThat(orders("delta").kept).hasSize(6);
        site.succeeds(ROLLBACK);
        assertRuns(1);
    }

    @Test
    void eachCompletedCommandOfARandomSeriesLeavesOneRelease() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            site = Site.separate();
            deployed(0);
            for (int round = 0; round < 25; round++) {
                int version = random.nextInt(9);
                String command = random.nextInt(3) == 0 ? ROLLBACK : deploy(version);
                if (random.nextInt(4) == 0 && both().noneMatch(service -> service.running.equals(id(version)))) {
                    orders(random.nextBoolean() ? "delta" : "epsilon").failing.add(id(version));
                }
                site.changesLeft = random.nextInt(16);
                site.run(command);
                site.changesLeft = Integer.MAX_VALUE;
                Site.Result result = site.run(command);

                assertThat(both().map(service -> service.running).distinct())
                        .as("seed %d, round %d: %s", seed, round, result)
                        .hasSize(1);
                assertThat(both()).allMatch(service -> service.kept.size() <= Retention.KEPT + 2);
            }
        }
    }

    @Test
    void problemsOfAllHostsAreReportedBeforeAnyChange() {
        orders("delta").claims.add("account foreign");
        orders("epsilon").claims.add("manifest foreign");
        orders("alpha").claims.add("release 0a1b2c3d current");
        assertThat(site.refuses(deploy(1) + " alpha"))
                .contains("delta has a user or group muster-orders", "epsilon has a unit orders", "alpha has a unit");

        orders("beta").claims.add("free 70000");
        assertThat(site.refuses("deploy beta --service=orders --size=5000")).contains("beta: 70000 KiB are free");
        assertThat(site.refuses("deploy gamma --service=n1")).contains("the name of a node");

        site.host("epsilon").cutPower();
        site.host("delta").keeperRuns = false;
        assertThat(site.refuses(deploy(1) + " zeta"))
                .contains("epsilon does not answer", "delta: its keeper does not run", "zeta has no keeper");
    }

    @Test
    void namesThatCouldMeanAKeyOfMusterAreRefused() {
        for (String name : List.of("ca", "operator", "keeper.delta", "operator-key", "my,app", "it's", "../x", "")) {
            assertThat(site.refuses("deploy delta --service=" + name)).as(name).contains("the name of the service");
        }
    }

    @Test
    void secondCommandForTheServiceEndsAtTheLock() {
        site.locks.add("deploy-orders");

        assertThat(site.ends(8, deploy(1)).steps()).last().isEqualTo("lock delta deploy-orders");
    }

    @Test
    void dryRunPrintsThePlanAndChangesNothing() {
        deployed(1, 2);
        site.changesLeft = 0;

        assertThat(site.succeeds(deploy(3) + " --dry-run").text())
                .contains("copy the release to delta epsilon", "change epsilon from release " + id(2) + " to " + id(3));
        assertThat(site.succeeds(ROLLBACK + " --dry-run").text())
                .contains("change delta from release " + id(2) + " to " + id(1));
    }

    @Test
    void renewalGivesAKeyOnlyToTheHostsOfItsDeployment() {
        site.succeeds(deploy(1).replace(BOTH, "alpha delta"));
        site.host("epsilon").claim("service orders", "service ca");

        assertThat(site.ends(PlanBuilder.INCOMPLETE, "renew alpha beta gamma").text())
                .contains("no new certificate for orders on epsilon");

        assertThat(Stream.of("alpha", "delta", "epsilon").map(host -> orders(host).certificate))
                .containsExactly(Optional.of(1), Optional.of(1), Optional.empty());
    }

    @Test
    void oldAuthorityStaysUntilTheServicesOfALostDirectoryAreDeployedAgain() {
        deployed(1);
        site.keys = new Keys();
        assertThat(site.succeeds("renew alpha beta gamma --authority").text())
                .contains("no new certificate for orders");
        assertThat(site.refuses("renew alpha beta gamma --drop-old")).contains("muster deploy");

        assertThat(site.succeeds(deploy(1)).steps("issue", "ask_deploy")).containsExactly("issue orders");

        site.succeeds("renew alpha beta gamma --drop-old");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "argv: [/bin/x, \u00c5\u0445]\nfolder: /home/\u516c\u53f8/shop\n",
                "{\"argv\": [\"/bin/x\", \"\u00c5\u0445\"], \"folder\": \"/home\"}",
                "---\n'folder': >-\n  /home\nargv: [/bin/x, \u00c5\u0445]\n...\n"
            })
    void manifestInAnyNotationKeepsItsValues(String manifest) throws IOException {
        Service service = service("orders", manifest, "1");

        YamlDocument installed = YamlDocument.parse(service.installedManifest());

        assertThat(installed.values("argv")).containsExactly("/bin/x", "\u00c5\u0445");
        assertThat(installed.names())
                .containsExactly("argv", "user", "folder", "release.id", "release.environment-file");
        assertThat(installed.value("folder")).endsWith(service.release());
    }

    @Test
    void idOfAReleaseIsThatOfEarlierVersions() {
        assertThat(service("orders", "# \u00fc\nargv: [/bin/x]  # x\nfolder: /home/me\n", "1")
                        .release())
                .isEqualTo("3c584315fd32");
    }

    @Test
    void serviceIsAdmittedToTheNamespaceOfItsManifest() {
        String manifest = Base64.getEncoder()
                .withoutPadding()
                .encodeToString("register: {namespace: shop}".getBytes(StandardCharsets.UTF_8));

        assertThat(site.succeeds(deploy(1) + " --manifest=" + manifest).steps("admit_service"))
                .containsExactly("admit_service orders shop");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releasesOfOneHostDoNotDisplaceTheOneThatAllHostsHave(boolean hasNotes) {
        deployed(1);
        if (!hasNotes) {
            both().forEach(service -> service.shared = List.of());
        }
        IntStream.rangeClosed(2, 8)
                .forEach(version -> site.succeeds(deploy(version).replace(BOTH, "delta")));

        site.succeeds(ROLLBACK);
        assertRuns(1);

        deployed(9, 10, 11, 12, 13);
        assertThat(orders("delta").kept).hasSize(Retention.KEPT).doesNotContain(id(1));
    }

    @Test
    void manifestGetsTheDirectoryOfItsReleaseWhoseIdIgnoresTheLocalOne() {
        Service service = service("orders", "argv: [/bin/x]\nfolder: /home/me\nstart: 3m", "1");

        assertThat(service.installedManifest())
                .startsWith("argv: [/bin/x]\nstart: 3m\n#")
                .contains("\nuser: muster-orders\nfolder: /opt/muster-releases/orders/" + service.release() + "\n");
        assertThat(service("orders", "argv: [/bin/x]\nfolder: /ci\nstart: 3m", "1")
                        .release())
                .isEqualTo(service.release())
                .isNotEqualTo(
                        service("orders", "argv: [/bin/x]\nstart: 4m", "1").release());
        Service withHosts = service("orders", "hosts: [delta]\nargv: [/bin/x]\nstart: 3m", "1");
        assertThat(withHosts.installedManifest()).isEqualTo(service.installedManifest());
        String withUser = Base64.getEncoder().encodeToString("user: ro".getBytes(StandardCharsets.UTF_8));
        assertThat(site.refuses(deploy(1) + " --manifest=" + withUser.replace("=", "")))
                .contains("has the key user");
    }

    @Test
    void eachServiceHasAValidUserOfItsOwn() {
        assertThat(Stream.of("a.b", "a_b", "a".repeat(54) + "1", "a".repeat(54) + "2")
                        .map(name -> service(name, "", "").user()))
                .doesNotHaveDuplicates()
                .allMatch(user -> user.matches("[a-z0-9_-]{1,32}"));
    }

    /** Interrupts a command before each of its changes in turn, each time on new hosts. */
    private void afterEachInterruption(Consumer<Site> preparation, String command, int code, Runnable check) {
        for (int changes = 0; ; changes++) {
            site = Site.separate();
            preparation.accept(site);
            site.changesLeft = changes;
            Site.Result result = site.run(command);
            site.changesLeft = Integer.MAX_VALUE;
            if (result.code() != Site.INTERRUPTED) {
                assertThat(result.code()).as(result::text).isEqualTo(code);
                assertThat(changes).isGreaterThan(5);
                return;
            }
            check.run();
        }
    }

    private void assertRuns(int version) {
        assertThat(both()).allSatisfy(service -> {
            assertThat(List.of(service.running, service.manifest)).containsOnly(id(version));
            assertThat(service.pending).isEmpty();
        });
    }

    private void deployed(int... versions) {
        IntStream.of(versions).forEach(version -> site.succeeds(deploy(version)));
    }

    private Stream<DeployedService> both() {
        return Stream.of(orders("delta"), orders("epsilon"));
    }

    private DeployedService orders(String host) {
        return site.host(host).service("orders");
    }

    private static String deploy(int version) {
        return "deploy " + BOTH + " --service=orders --checksum=" + version;
    }

    private static String id(int version) {
        return service("orders", "", Integer.toString(version)).release();
    }

    private static Service service(String name, String manifest, String checksum) {
        return new Service(name, manifest, "", checksum, 0, List.of(), Optional.empty());
    }
}
