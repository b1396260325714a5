// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.Shell;
import dev.muster.cli.TestRegistry;
import dev.muster.cli.context.Connector;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.Change;
import dev.muster.client.LockRequest;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class MirrorCommandTest {
    @AutoClose
    private final TestRegistry east = TestRegistry.own();

    @AutoClose
    private final TestRegistry other = TestRegistry.shared();

    @TempDir
    Path folder;

    @Test
    void dryRunListsWhatWouldBeCopied() throws IOException {
        Path file = export();

        Shell.Run run = other.shell().run("mirror", "--dry-run", file.toString());

        assertThat(run.exitCode()).as(run.messages()).isZero();
        assertThat(run.data()).containsPattern("east +shop/orders +east-shop/orders +below 1");
        assertThat(run.messages())
                .contains("site east: default/paymnts matches no", "failover: shop/ordres matches no");
        Shell.Run atTheSource = east.shell().run("mirror", "--dry-run", file.toString());
        assertThat(atTheSource.exitCode()).isEqualTo(3);
        assertThat(atTheSource.messages()).contains("is a node of the local cluster");
    }

    @Test
    void ownInstancesInANamespaceForCopiesAreAWarningOfDryRunAndMirror() throws IOException {
        String file = export().toString();
        List<MusterClient> clients = new CopyOnWriteArrayList<>();
        try (TestRegistry home = TestRegistry.own()) {
            ServiceInstance own = ServiceInstance.of("pay", "p1").endpoint("http", "127.0.0.1", 80);
            home.client.writeDirect(Change.register(own.namespace("eastern")));
            home.client.writeDirect(Change.register(own.namespace("east").metadata("muster.owner", "mirror:east")));
            home.client.writeDirect(Change.register(own.namespace("east-eu")));
            String warning = "warning: the name of the site east: the own instance east-eu/pay/p1 is in a namespace";

            Shell.Run dryRun = home.shell().run("mirror", "--dry-run", file);
            assertThat(dryRun.exitCode()).isZero();
            assertThat(dryRun.messages()).contains(warning).containsOnlyOnce("the own instance");

            Shell shell = home.shell();
            shell.connector = (settings, ttl) -> {
                clients.add(Connector.connectToRegistry(settings, ttl));
                return clients.get(0);
            };
            CompletableFuture<Shell.Run> mirror = shell.start("mirror", file);
            await().until(() -> home.shell().run("status").messages().contains("shop/orders is served from east"));
            shell.stop.request();
            assertThat(mirror.join().messages()).contains(warning).containsOnlyOnce("the own instance");
            assertThat(home.shell().run("events", "ls", "-w", "json").data()).contains("muster-mirror");
            clients.forEach(MusterClient::close);
        }
    }

    @Test
    void dryRunDoesNotPassWithoutTheLocalCluster() throws IOException {
        Shell.Run run = other.shell()
                .run("mirror", "--dry-run", export().toString(), "--endpoints=127.0.0.1:" + FreePorts.next());

        assertThat(run.exitCode()).as(run.messages()).isEqualTo(ExitCode.UNREACHABLE.number());
        assertThat(run.messages()).contains("no node of the local cluster answers");
        assertThat(run.data()).contains("east-shop/orders");
    }

    @Test
    void unreachableSiteHidesNoMistakeInTheFile() throws IOException {
        Path file = Files.writeString(
                folder.resolve("sites.yaml"), """
                sites:
                  - {name: east, endpoints: ["%s"], services: [orders]}
                  - {name: north, endpoints: ["127.0.0.1:%d"], services: [orders]}
                """.formatted(east.server.endpoint(), FreePorts.next()));

        Shell.Run run = east.shell().run("mirror", "--dry-run", file.toString());

        assertThat(run.exitCode()).as(run.messages()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.messages()).containsPattern("(?m)^site north: .*no connection");
    }

    @Test
    void deadEndpointHidesNoRejection() throws IOException {
        other.shell().run("tls", "init", "--nodes", "n1=127.0.0.1", "--dir", folder + "/tls");
        Path file = Files.writeString(
                folder.resolve("sites.yaml"),
                "sites: [{name: east, endpoints: ['127.0.0.1:%d', '%s'], cacert: tls/ca.pem, services: [orders]}]"
                        .formatted(FreePorts.next(), east.server.endpoint()));

        Shell.Run run = other.shell().run("mirror", "--dry-run", file.toString());

        assertThat(run.exitCode()).as(run.messages()).isEqualTo(ExitCode.REFUSED.number());
        assertThat(run.messages())
                .containsPattern("warning: site east: .*no connection")
                .containsPattern("(?m)^site east: .*does not use TLS.*without certificates\\)$");
    }

    @Test
    void statusDoctorAndExplainNameARestore() {
        var _ = east.client.lockAsync(LockRequest.of("muster.mirror")).join();
        east.client.writeDirect(Change.register(ServiceInstance.of("mirror", "north")
                .namespace("muster")
                .endpoint("http", "127.0.0.1", 80)
                .metadata(Map.of("order", "1", "restored", "true", "problem", "it was restored"))));
        east.client.writeDirect(Change.register(ServiceInstance.of("orders", "north.n1")
                .endpoint("http", "127.0.0.1", 80)
                .metadata("muster.owner", "mirror:north")));

        assertThat(east.shell().run("status").messages()).contains("site north: there is contact, but it was restored");
        assertThat(east.shell().run("explain", "orders").data()).contains("restored from a backup and removals wait");
        assertThat(east.shell().run("doctor").data()).contains("run this again in a minute");
    }

    @Test
    void explainLeadsFromAWithdrawnInstanceToTheCopies() {
        ServiceInstance pod = ServiceInstance.of("cart", "pods.c1")
                .namespace("shop")
                .endpoint("http", "127.0.0.1", 80)
                .metadata("muster.owner", "mirror:pods");
        east.client.writeDirect(Change.register(pod));
        east.client.writeDirect(Change.deregister(pod.key()));

        assertThat(east.shell().run("explain", "cart", "--namespace=shop").data())
                .contains("see 'muster explain --namespace pods-shop cart'");
    }

    /** Without the option, the client of a site waits for 10 s. */
    @Test
    @Timeout(9)
    void timeoutAppliesToOtherSites() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Path file = Files.writeString(
                    folder.resolve("sites.yaml"),
                    "sites: [{name: north, endpoints: ['127.0.0.1:%d'], services: [orders]}]"
                            .formatted(silent.getLocalPort()));

            Shell.Run run = east.shell().run("mirror", "--dry-run", file.toString(), "--timeout=100ms");

            assertThat(run.messages()).containsPattern("site north: .*no answer in time");
        }
    }

    @Test
    void faultyArgumentsChangeNoAccess() throws IOException {
        String existing = Files.createFile(folder.resolve("existing")).toString();
        String fresh = folder.resolve("fresh").toString();

        assertThat(List.of(
                        east.shell().run("access", "mirror", "home", "orders", "--out", existing),
                        east.shell().run("access", "mirror", "Home", "orders", "--out", fresh),
                        east.shell().run("access", "mirror", "home", "*s", "--out", fresh),
                        east.shell().run("mirror", existing)))
                .allMatch(run -> run.exitCode() == 3);
        assertThat(east.client.access().list().roles())
                .noneMatch(role -> role.name().startsWith("mirror"));
    }

    @Test
    void stoppedMirrorReleasesItsLockAndLeavesItsCopies() throws IOException {
        List<MusterClient> clients = new CopyOnWriteArrayList<>();
        try (TestRegistry home = TestRegistry.own()) {
            Shell shell = home.shell();
            shell.connector = (settings, ttl) -> {
                clients.add(Connector.connectToRegistry(settings, ttl));
                return clients.get(0);
            };
            CompletableFuture<Shell.Run> mirror = shell.start("mirror", export().toString());
            await().untilAsserted(() -> assertThat(
                            home.shell().run("status", "--write-out=json").data())
                    .containsIgnoringWhitespaces(
                            "\"name\":\"east\",\"state\":\"current\"",
                            "\"service\":\"shop/orders\",\"sites\":[\"east\"]"));

            shell.stop.request();

            assertThat(mirror.join().exitCode()).isZero();
            assertThat(mirror.join().messages()).contains("this mirror stops; its copies stay");
            assertThat(home.shell().run("status").messages()).contains("site east: no mirror is active");
            assertThat(home.shell().run("explain", "orders", "--namespace=shop").data())
                    .contains("it is a copy from the site east, added by failover; no mirror updates it");
            assertThat(clients.get(0)
                            .lookup(LookupQuery.of("mirror.lease").namespace("muster"))
                            .instances())
                    .as("the instance that tells a successor the lease of the copies")
                    .hasSize(1);
            clients.forEach(MusterClient::close);
        }
    }

    private Path export() throws IOException {
        east.client.writeDirect(Change.register(
                ServiceInstance.of("orders", "e1").namespace("shop").endpoint("http", "127.0.0.1", 80)));
        Shell.Run run = east.shell().run("access", "mirror", "home", "shop/*", "--out", folder + "/east.token");
        assertThat(run.messages())
                .contains("principal mirror-home has [read:shop/*, read:muster/mirror.lease]", "this cluster is open");
        return Files.writeString(folder.resolve("sites.yaml"), """
                sites:
                  - {name: east, endpoints: ["%s"], token-file: east.token, services: [shop/*, paymnts]}
                failover:
                  shop/orders: {below: 1}
                  shop/ordres: always
                """.formatted(east.server.endpoint()));
    }
}
