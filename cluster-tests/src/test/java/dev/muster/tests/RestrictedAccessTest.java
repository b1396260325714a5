// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.backup.BackupFolder;
import dev.muster.cli.InProcessCli;
import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessRole;
import dev.muster.client.AccessRule;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Services, a keeper and a backup use a restricted cluster with the roles that are meant for them. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class RestrictedAccessTest {
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(60);

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Tag("integration")
    @Test
    void serviceAndBackupWorkWithTheirRoles() throws Exception {
        try (TestCluster cluster = TestCluster.named("access").embedded(true).start()) {
            AccessAdmin access = cluster.client().access();
            principal(access, "alice", "operator");
            access.setRole(new AccessRole("orders", List.of(AccessRule.parse("read,register:*/orders*"))));
            MusterClient orders = client(cluster, principal(access, "orders-app", "orders"));
            String backup = principal(access, "backup-1", "backup");
            access.setPrincipal(AccessAdmin.ANONYMOUS, List.of());

            orders.register(ServiceInstance.of("orders", "a").endpoint("grpc", "10.0.0.1", 80));
            ServiceView view = orders.view("orders");
            awaitSize(view, 1);
            assertThatThrownBy(() ->
                            orders.register(ServiceInstance.of("payments", "a").endpoint("grpc", "10.0.0.1", 80)))
                    .isInstanceOfSatisfying(
                            MusterException.class,
                            denied -> assertThat(denied.reason()).isEqualTo(MusterException.Reason.PERMISSION_DENIED));

            followBackup(cluster, backup);

            recoverAccess(cluster.awaitLeader());

            cluster.awaitLeader().kill();
            orders.register(ServiceInstance.of("orders", "b").endpoint("grpc", "10.0.0.2", 80));
            awaitSize(view, 2);
        }
    }

    @Test
    @Tag("system")
    void keeperWorksWithItsRole() throws Exception {
        try (TestCluster cluster =
                TestCluster.named("keeper-access").embedded(true).start()) {
            AccessAdmin access = cluster.client().access();
            String operator = principal(access, "alice", "operator");
            String keeper = principal(access, "keeper-1", "keeper");
            access.setPrincipal(AccessAdmin.ANONYMOUS, List.of());

            keepUnit(cluster, keeper, client(cluster, operator));
        }
    }

    /** All tokens of operators are lost: the data folder of the leader contains another one. */
    private static void recoverAccess(TestNode leader) {
        Map<String, String> environment = Map.of(
                "MUSTER_ENDPOINTS",
                leader.endpoint(),
                "MUSTER_TOKEN_FILE",
                leader.data().resolve("operator-token").toString());
        InProcessCli.Result token = InProcessCli.run(environment, "access", "token", "alice", "--id", "new");
        assertThat(token.exitCode()).as(token.err()).isZero();
        assertThat(InProcessCli.run(Map.of("MUSTER_ENDPOINTS", leader.endpoint()), "access", "ls")
                        .err())
                .contains("lacks the permission OPERATE");
    }

    /** The keeper registers the unit and reports its restart. */
    private void keepUnit(TestCluster cluster, String token, MusterClient alice) throws Exception {
        host.manifest("web", """
                argv: [/bin/sleep, 1000]
                register: {service: web, endpoints: {http: {host: 10.0.0.3, port: 8080}}}
                """);
        Path file = Files.createFile(
                host.folder().resolve("token"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, token);
        host.keeper(cluster, "--host=host-1", "--token-file=" + file);
        await("the unit is listed")
                .atMost(LONGEST_WAIT)
                .until(() -> alice.lookup(LookupQuery.of("web")).instances().size() == 1);

        ProcessHandle.of(host.pid("web")).orElseThrow().destroyForcibly();
        await("the restart is in the event log")
                .atMost(LONGEST_WAIT)
                .until(() -> alice.events()
                        .list(EventQuery.all().types(EventType.CLIENT).service("web"))
                        .findAny()
                        .isPresent());
    }

    private void followBackup(TestCluster cluster, String token) throws Exception {
        Path folder = host.folder().resolve("backup");
        // The header and two rows: the first row precedes the first complete state in the folder.
        int lines = 3;
        InProcessCli.Result followed = InProcessCli.run(
                Map.of("MUSTER_ENDPOINTS", String.join(",", cluster.endpoints()), "MUSTER_TOKEN", token),
                lines,
                "backup",
                "follow",
                folder.toString());
        assertThat(followed.exitCode()).as(followed.err()).isZero();
        assertThat(BackupFolder.verify(folder).revision()).isPositive();
    }

    private static String principal(AccessAdmin access, String name, String role) {
        access.setPrincipal(name, List.of(role));
        return access.createToken(name, "test", Optional.empty());
    }

    private static MusterClient client(TestCluster cluster, String token) {
        return cluster.client(builder -> builder.token(token));
    }

    private static void awaitSize(ServiceView view, int size) {
        await().atMost(LONGEST_WAIT).until(() -> view.instances().size() == size);
    }
}
