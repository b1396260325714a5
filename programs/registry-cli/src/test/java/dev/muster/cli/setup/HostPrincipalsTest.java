// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.Shell;
import dev.muster.cli.Shell.Run;
import dev.muster.cli.TestRegistry;
import dev.muster.cli.access.PrincipalProvisioner;
import dev.muster.client.AccessAdmin;
import dev.muster.client.Change;
import dev.muster.client.Credential;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.Principal;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.BackupNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands with which {@code hosts.sh} changes the principals of hosts, at a real node. */
final class HostPrincipalsTest {
    @RegisterExtension
    final TestRegistry registry = TestRegistry.own();

    private final Shell shell = registry.shell();
    private final AccessAdmin access = registry.client.access();
    private final List<MusterClient> clients = new ArrayList<>();

    @AfterEach
    void close() {
        clients.forEach(MusterClient::close);
    }

    @Test
    void admissionAddsWhatIsMissingAndTakesNothingAway() {
        access.setPrincipal("backup.a", List.of("reader"));
        for (int i = 0; i < 2; i++) {
            Run run = tour("admit keeper.a=keeper backup.a=backup");
            assertThat(run.exitCode()).isZero();
            assertThat(run.data()).isEmpty();
            assertThat(run.messages()).startsWith("warning: access is open").hasLineCount(1);
            assertThat(access.list().principals())
                    .containsExactly(principal("backup.a", "reader", "backup"), principal("keeper.a", "keeper"));
        }
        assertThat(tour("dismiss backup.a nobody")).isEqualTo(new Run(0, "", ""));
        assertThat(access.list().principals()).containsExactly(principal("keeper.a", "keeper"));
    }

    @Test
    void certificatesWithARoleAreListedWithTheirKeyspaces() {
        assertThat(shell.run("access", "admit", "orders", "--no-issue", "--keyspace", "invoice")
                        .exitCode())
                .isZero();
        access.setPrincipal("idle", List.of());
        access.addCertificate("idle", "idle");
        access.setPrincipal("alice", List.of("operator"));
        access.addCertificate("alice", "laptop");

        assertThat(tour("list-access").data().lines())
                .containsExactly(
                        "open",
                        "admitted laptop",
                        "numbers laptop *",
                        "admitted orders",
                        "numbers orders invoice",
                        "complete");
    }

    @Test
    void onlyTheBackupsOfRemovedHostsAreForgotten() {
        for (String host : List.of("alpha", "beta")) {
            registry.client.write(Change.register(ServiceInstance.of(InstanceKey.of("muster", "backup", host + "-last"))
                    .endpoint("folder", "localhost", 1)
                    .metadata(BackupNames.HOST, host)));
        }

        assertThat(tour("forget-backups alpha gamma").exitCode()).isZero();

        assertThat(registry.client
                        .lookup(LookupQuery.of("backup").namespace("muster"))
                        .instances())
                .extracting(ServiceInstance::id)
                .containsExactly("beta-last");
    }

    @Test
    void refusedAdmissionChangesNothing() {
        access.setPrincipal("alice", List.of("operator"));
        access.addCertificate("alice", "keeper.b");
        Run run = tour("admit keeper.a=keeper keeper.b=keeper");
        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.messages()).contains("keeper.b identifies principal alice");
        for (String invalid : List.of("admit anonymous=reader", "dismiss anonymous", "admit keeper.a")) {
            assertThat(tour(invalid).exitCode()).as(invalid).isEqualTo(3);
        }
        assertThat(access.list().principals()).extracting(Principal::name).containsExactly("alice");
    }

    @Test
    void exactlyTheTokensInTheFilesAreRevoked(@TempDir Path files) throws IOException {
        access.setPrincipal("alice", List.of("reader"));
        access.setPrincipal("backup", List.of("backup"));
        String linked = access.createToken("alice", "stays", Optional.empty());
        access.createToken("backup", "first", Optional.empty());
        Files.writeString(files.resolve("a"), access.createToken("backup", "a", Optional.empty()) + "\n");
        String expired = access.createToken("backup", "b", Optional.of(Instant.ofEpochMilli(1_234_567)));
        Files.writeString(files.resolve("b"), "A=1\nMUSTER_TOKEN=" + expired + "\n");
        Files.writeString(files.resolve("c"), "unknown");
        Files.write(files.resolve("d"), new byte[100_000]);
        Files.createSymbolicLink(files.resolve("e"), Files.writeString(files.resolve("other"), linked));
        String line = "revoke-tokens @/a @/b @/c @/d @/e @/missing".replace("@", files.toString());

        Run run = tour(line);
        assertThat(run.exitCode()).isZero();
        assertThat(run.data()).isEmpty();
        assertThat(run.messages())
                .contains("/b: a token of principal backup is revoked", "/c: a token is unknown", "/e is a link")
                .doesNotContain("muster_");
        assertThat(tour(line).exitCode()).isZero();
        assertThat(access.list().principals())
                .flatExtracting(Principal::credentials)
                .extracting(Credential::id)
                .containsExactly("stays", "first");
    }

    @Test
    void unusedSharedCertificateIsRevokedWithItsPrincipal() {
        tour("admit keeper=keeper");
        assertThat(tour("retire-keeper").data()).contains("is revoked").hasLineCount(1);
        assertThat(access.list().principals()).isEmpty();
        assertThat(tour("retire-keeper")).isEqualTo(new Run(0, "", ""));
    }

    @Test
    void sharedCertificateStaysUntilTheLeaseOfItsLastKeeperHasEnded() {
        tour("admit keeper=keeper keeper.a=keeper");
        MusterClient former = keeper("keeper", "alpha");
        assertThat(tour("retire-keeper").data())
                .contains("stays valid", "host alpha")
                .hasLineCount(1);

        keeper("keeper.a", "alpha");
        assertThat(finishInFastTime(start("retire-keeper")).data()).contains("stays valid", "client muster-keeper");

        CompletableFuture<Run> waiting = start("retire-keeper");
        former.close();
        assertThat(waiting.join().data()).contains("is revoked; principal keeper keeps its other credentials");
        assertThat(PrincipalProvisioner.ownerOf("keeper", access.list())).isEmpty();
    }

    @Test
    void holdEndsWhenTheSuccessorHasHadItsTime() {
        assertThat(tour("hold --host alpha")).isEqualTo(new Run(0, "nothing to hold\n", ""));
        tour("admit keeper=keeper keeper.a=keeper");
        keeper("keeper", "alpha").write(Change.register(instance(InstanceKey.of("forgotten", "1"))));
        CompletableFuture<Run> hold = start("hold --host alpha");
        await().until(() -> shell.data.toString().equals("holding\n"));

        keeper("keeper.a", "alpha");
        assertThat(finishInFastTime(hold)).isEqualTo(new Run(0, "holding\n", ""));
        assertThat(Duration.ofNanos(shell.skippedNanos.get())).isBetween(Duration.ofSeconds(10), Duration.ofMinutes(2));
    }

    private Run finishInFastTime(CompletableFuture<Run> command) {
        await().pollInterval(Duration.ofMillis(100)).until(() -> {
            shell.skippedNanos.addAndGet(Duration.ofSeconds(5).toNanos());
            return command.isDone();
        });
        return command.join();
    }

    /** A token stands for the certificate, because leases name only the principal. */
    private MusterClient keeper(String principal, String host) {
        MusterClient client = MusterClient.builder()
                .endpoints(registry.server.endpoint())
                .clientName("muster-keeper")
                .token(access.createToken(principal, "token", Optional.empty()))
                .connect();
        clients.add(client);
        client.write(Change.register(instance(InstanceKey.of("muster", "keeper", host))));
        return client;
    }

    private static ServiceInstance instance(InstanceKey key) {
        return ServiceInstance.of(key).endpoint("tcp", "localhost", 1);
    }

    private static Principal principal(String name, String... roles) {
        return new Principal(name, List.of(roles), List.of(new Credential(name, Optional.of(name), Optional.empty())));
    }

    private Run tour(String line) {
        return start(line).join();
    }

    private CompletableFuture<Run> start(String line) {
        return shell.start(("tour " + line + " --endpoints " + registry.server.endpoint()).split(" ", -1));
    }
}
