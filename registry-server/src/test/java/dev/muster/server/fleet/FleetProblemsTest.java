// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.config.system.BackupCoverage;
import dev.muster.config.system.BackupNames;
import dev.muster.config.system.UnitNames;
import dev.muster.core.CriticalChanges;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.RegistryState;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.credential.ExpiryWatch;
import dev.muster.server.problem.ClientProblems;
import dev.muster.server.problem.NotifierBoard;
import dev.muster.server.problem.ProblemList;
import dev.muster.server.problem.RefusedCertificates;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.Credential;
import dev.muster.v1.FleetHost;
import dev.muster.v1.Instance;
import dev.muster.v1.ListHostsRequest;
import dev.muster.v1.ListUnitsRequest;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import dev.muster.v1.PrincipalCredential;
import dev.muster.v1.Problem;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.Severity;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.Status;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The units of all hosts, and the problems that follow from the state. The tests write what keepers would publish. */
final class FleetProblemsTest extends FleetFixture {
    private static final Map<String, String> NODES = Map.of("n1", "10.0.0.1", "n2", "beta.example.com");

    private final Map<String, Long> leases = new HashMap<>();
    private List<BackupCoverage.Sent> sent = List.of();

    @Test
    void healthyUnitsAreNoProblemAndNoServices() {
        keeper("alpha", UnitNames.PUBLISHED);
        unit("alpha", "worker");
        unit("alpha", "job", "wanted=false", "phase=down");
        unit("alpha", "slow", "phase=starting");

        assertThat(problems()).isEmpty();
        assertThat(units()).containsExactly("alpha job stopped", "alpha slow changing", "alpha worker ok");
        assertThat(summary().getServices().getTotal()).isOne();
        assertThat(hosts()).extracting(FleetHost::getHost).containsExactly("alpha");
    }

    @Test
    void aDeadWorkerIsAProblemWithOneCauseForAsLongAsItIsDead() {
        for (String host : List.of("delta", "epsilon")) {
            keeper(host, UnitNames.PUBLISHED);
            unit(host, "worker", "phase=gave-up", "fault=gave-up");
        }
        pass(3 * 24 * 60);

        assertThat(problems())
                .containsExactly(
                        "critical manifest:worker: worker on delta is given up",
                        "critical manifest:worker: worker on epsilon is given up");
        assertThat(units()).containsExactly("delta worker failed", "epsilon worker failed");
    }

    @Test
    void aLostHostIsOneProblemThatExplainsItsServicesAndOutlastsTheHistory() {
        long lease = keeper("delta", UnitNames.PUBLISHED);
        for (int number = 1; number <= 50; number++) {
            unit("delta", "u" + number, "instance=default/web/a");
        }
        register(instance("web/a", "10.0.0.4"), lease);

        expire(lease);
        pass(3 * 24 * 60);

        assertThat(problems())
                .containsExactly(
                        "critical host:delta: host delta is lost, with u1, u2, u3, u4, u5 and 45 more",
                        "critical host:delta: service default/web has no instance that serves");
        assertThat(units()).hasSize(50).allMatch(unit -> unit.endsWith(" lost"));
    }

    @Test
    void theLossOfItsHostDoesNotEndTheFaultOfAUnit() {
        long lease = keeper("delta", UnitNames.PUBLISHED);
        unit("delta", "worker", "phase=gave-up", "fault=gave-up");

        expire(lease);

        assertThat(problems())
                .containsExactly(
                        "critical host:delta: host delta is lost, with worker",
                        "critical host:delta: worker on delta is given up");
    }

    @Test
    void theHostOfANodeHasTheCauseOfTheRegistryAndMaintenanceExcusesBoth() {
        long lease = keeper("beta", UnitNames.PUBLISHED);
        unit("beta", "registry-node");
        expire(lease);
        Problem node = ProblemList.problem(
                        "node/n2", ProblemKind.PROBLEM_KIND_NODE_UNREACHABLE, Severity.SEVERITY_CRITICAL, "registry")
                .setNode("n2")
                .setText("n2 is silent")
                .build();
        assertThat(problems(node))
                .containsExactly(
                        "critical registry: n2 is silent", "critical registry: host beta is lost, with registry-node");

        run(Command.newBuilder()
                .setStartMaintenance(StartMaintenanceRequest.newBuilder()
                        .setScope(MaintenanceScope.newBuilder().setHost("beta"))));

        assertThat(problems(node))
                .hasSize(2)
                .allMatch(problem -> problem.startsWith("note ") && problem.endsWith("(in maintenance)"));
        assertThat(units()).containsExactly("beta registry-node maintenance");
    }

    @Test
    void anOlderKeeperIsUnknownWhateverWasPublishedBefore() {
        keeper("delta", "");
        unit("delta", "worker");
        keeper("epsilon", "");
        keeper("zeta", UnitNames.REFUSED);

        assertThat(units()).containsExactly("delta worker unknown", "epsilon  unknown", "zeta  unknown");
        assertThat(problems())
                .extracting(problem -> problem.split(":", -1)[0])
                .containsExactly("warning host", "note host", "note host");
    }

    @Test
    void differentReleasesAreAWarningOutsideADeployment() {
        keeper("delta", UnitNames.PUBLISHED);
        keeper("epsilon", UnitNames.PUBLISHED);
        unit("delta", "web", "release=b");
        unit("epsilon", "web", "release=a");
        assertThat(problems())
                .containsExactly("warning manifest:web: web runs different releases: a on epsilon; b on delta");

        leased(
                "localhost",
                LockInstanceNames.NAMESPACE + "/" + UnitNames.deploymentLock("web") + "/" + LockInstanceNames.HOLDER);

        assertThat(problems()).singleElement().asString().startsWith("note ").endsWith("(during a deployment)");
    }

    @Test
    void aServiceThatIsDownForItsDeploymentIsANote() {
        keeper("delta", UnitNames.PUBLISHED);
        register(instance("web/a", "10.0.0.4").setStatus(Status.STATUS_STARTING), 0);
        unit("delta", "web", "phase=starting", "instance=default/web/a", "deploying=true");
        assertThat(problems()).singleElement().asString().startsWith("note manifest:web: service default/web");

        unit("delta", "web", "phase=starting", "instance=default/web/a");

        assertThat(problems()).singleElement().asString().startsWith("critical manifest:web: service default/web");
    }

    @Test
    void anEditedFileAndABackupThatIsTooOldAreWarnings() {
        keeper("delta", UnitNames.PUBLISHED);
        unit("delta", "web", "drift=variables", "drift-since=" + now);
        register(
                instance("muster/backup/b", "localhost")
                        .putAllMetadata(Map.of(
                                "host",
                                "delta",
                                "folder",
                                "/b",
                                "interval",
                                "PT1H",
                                "last-good",
                                Instant.ofEpochMilli(now).toString())),
                0);
        pass(119);
        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("warning manifest:web: web on delta differs from its file of variables");

        pass(2);

        assertThat(problems()).hasSize(2).contains("warning backup: the backup in delta:/b is too old");
    }

    @Test
    void aChangeThatTheRegularBackupsLackIsANoteFirstAndThenAWarning() {
        reportBackup();
        assertThat(problems()).isEmpty();

        access(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("bob")));
        pass(1);
        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("note backup: no backup in delta:/b contains the last change of access");
        pass(1);
        assertThat(problems()).singleElement().asString().startsWith("warning backup: no backup in delta:/b contains");

        reportBackup();
        assertThat(problems()).isEmpty();
    }

    @Test
    void withoutRegularBackupsOneNodeMustHaveSentTheLastChangeOfKeyspaces() {
        BackupCoverage.Sent none = new BackupCoverage.Sent(0, 0);
        sent = List.of(none, none);
        assertThat(problems()).as("without keyspaces").isEmpty();

        run(Command.newBuilder()
                .setCreateKeyspace(CreateKeyspaceRequest.newBuilder().setName("invoice")));
        assertThat(problems()).singleElement().asString().startsWith("warning backup: no backup is known to contain");

        sent = List.of();
        assertThat(problems()).as("if the members were not asked").isEmpty();
        sent = List.of(none, new BackupCoverage.Sent(replica.state().revision(), 0));
        assertThat(problems()).isEmpty();
    }

    /** Registers what {@code muster backup run} reports when it has saved the current state. */
    private void reportBackup() {
        RegistryState state = replica.state();
        register(
                instance("muster/backup/b", "localhost")
                        .putAllMetadata(Map.of(
                                BackupNames.HOST,
                                "delta",
                                BackupNames.FOLDER,
                                "/b",
                                BackupNames.INTERVAL,
                                "PT24H",
                                BackupNames.REVISION,
                                Long.toString(Math.max(1, state.revision())),
                                BackupNames.FINGERPRINT,
                                Long.toHexString(CriticalChanges.fingerprint(state)),
                                BackupNames.ACCESS,
                                Long.toHexString(CriticalChanges.accessFingerprint(state)))),
                0);
    }

    @Test
    void malformedReportsAreNeverHealthy() {
        keeper("delta", UnitNames.PUBLISHED);
        unit("delta", "a", "phase=", "since=soon", "instance=//");
        unit("delta", "b", "fault=of-a-later-release");

        assertThat(units()).containsExactly("delta a changing", "delta b failed");
    }

    @Test
    void aMachineIsOneHostWhateverItsInstancesCallIt() {
        for (String host : List.of("alpha", "delta")) {
            keeper(host, UnitNames.PUBLISHED);
        }
        unit("alpha", "registry-node", UnitNames.ALIASES + "=10.0.0.1");
        unit("delta", "web", UnitNames.ALIASES + "=10.0.0.4");
        leased("10.0.0.4", "web/a", "cart/a");
        leased("localhost", "muster/backup/b");
        leased("10.0.0.9", "database/a");

        assertThat(hosts()).hasSize(5);
        assertThat(read(view -> HostList.answer(
                                view,
                                ListHostsRequest.newBuilder().setByMachine(true).build()))
                        .getHostsList())
                .extracting(host -> host.getHost() + " " + host.getMachine() + " "
                        + host.getCounts().getInstances())
                .containsExactlyInAnyOrder("alpha alpha 1", "10.0.0.4 delta 3", "10.0.0.9  1");
    }

    @Test
    void aReaderOfOneNamespaceSeesItsServicesAndNoUnits() {
        keeper("delta", UnitNames.PUBLISHED);
        unit("delta", "hidden", "fault=gave-up", "instance=shop/web/a");
        register(instance("shop/web/a", "10.0.0.4").setStatus(Status.STATUS_DOWN), 0);
        register(instance("secret/vault/a", "10.0.0.4").setStatus(Status.STATUS_DOWN), 0);
        restrict();

        identity = "bob";

        assertThat(problems())
                .containsExactly("critical service:shop/web: service shop/web has no instance that serves");
        assertThatThrownBy(this::units).hasMessageContaining("lacks the permission READ");
    }

    @Test
    void aCertificateIsAProblemWhileItKeepsBeingRefused() {
        restrict();
        RefusedCertificates refused = new RefusedCertificates(() -> now);
        ClientProblems clients =
                new ClientProblems(refused, new ExpiryWatch(() -> now), new NotifierBoard(() -> now), () -> now);
        List.of("once", "gateway", "gone").forEach(name -> refused.add(name, "10.0.0.4"));
        now += 20_000;
        List.of("gateway", "gone").forEach(name -> refused.add(name, "10.0.0.4"));
        assertThat(clients.list(replica.state().access()))
                .extracting(Problem::getId)
                .containsExactly("certificate/gateway", "certificate/gone");

        admit("gateway", "reader");
        assertThat(clients.list(replica.state().access()))
                .extracting(Problem::getId)
                .containsExactly("certificate/gone");

        pass(2);
        assertThat(clients.list(replica.state().access())).isEmpty();
    }

    private void restrict() {
        access(ChangeAccessRequest.newBuilder()
                .setSetRole(AccessRole.newBuilder()
                        .setName("shop")
                        .addRules(AccessRule.newBuilder()
                                .addPermissions(Permission.PERMISSION_READ)
                                .setNamespace("shop")
                                .setName("*"))));
        admit("bob", "shop");
        admit("root", "operator");
        access(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("anonymous")));
        identity = "root";
    }

    private void admit(String name, String role) {
        access(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName(name).addRoles(role)));
        access(ChangeAccessRequest.newBuilder()
                .setAddCredential(PrincipalCredential.newBuilder()
                        .setPrincipal(name)
                        .setCredential(Credential.newBuilder().setId("c").setCertificate(name))));
    }

    private void access(ChangeAccessRequest.Builder change) {
        run(Command.newBuilder()
                .setStamp(Stamp.newBuilder().setIdentity(identity))
                .setChangeAccess(change));
    }

    private long keeper(String host, String publication) {
        long lease = leases.computeIfAbsent(host, first -> leased(host));
        Instance.Builder keeper = instance("muster/keeper/" + host, host);
        register(publication.isEmpty() ? keeper : keeper.putMetadata(UnitNames.KEEPER_UNITS, publication), lease);
        return lease;
    }

    private void unit(String host, String name, String... entries) {
        Instance.Builder report = instance("muster/" + UnitNames.service(host) + "/" + name, UnitNames.PLACEHOLDER_HOST)
                .putAllMetadata(Map.of("manifest", name, "phase", "ready", "since", Long.toString(now)));
        Stream.of(entries).map(entry -> entry.split("=", 2)).forEach(entry -> report.putMetadata(entry[0], entry[1]));
        register(report, 0);
    }

    private List<String> problems(Problem... ofNodes) {
        return read(view -> ProblemList.join(FleetProblems.of(view, NODES, List.of(ofNodes), sent))).stream()
                .map(problem -> word(problem.getSeverity()) + " " + problem.getCause() + ": " + problem.getText())
                .toList();
    }

    private List<String> units() {
        return read(view -> UnitList.answer(view, ListUnitsRequest.getDefaultInstance())).getUnitsList().stream()
                .map(unit -> unit.getHost() + " " + unit.getUnit() + " " + word(unit.getState()))
                .toList();
    }

    private static String word(Enum<?> constant) {
        return constant.name().substring(constant.name().lastIndexOf('_') + 1).toLowerCase(Locale.ROOT);
    }
}
