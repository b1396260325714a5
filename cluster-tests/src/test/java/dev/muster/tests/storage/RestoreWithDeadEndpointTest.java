// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessRole;
import dev.muster.client.AccessRule;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import dev.muster.client.Registration;
import dev.muster.client.Registration.State;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A client and a keeper keep running while their cluster is lost and restored. One of their endpoints never answers. */
@Tag("system")
@ExtendWith(ProcessLock.class)
final class RestoreWithDeadEndpointTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void clientAndKeeperReportAnEmptyClusterAndFollowTheRestoredOne() {
        try (TestCluster cluster = TestCluster.named("dead-endpoint").nodes(1).start()) {
            String[] endpoints = {cluster.node(1).endpoint(), "127.0.0.1:" + cluster.sparePort()};
            cluster.client().keyspaces().create(KeyspaceSpec.of("invoice").width(96));
            String token = tokenWithoutPermissionForEvents(cluster.client().access());
            MusterClient client =
                    cluster.clientOf(builder -> builder.endpoints(endpoints).token(token));
            host.manifest("kept", """
                    argv: [/bin/sleep, 1000]
                    register: {service: orders, endpoints: {http: {host: 10.0.0.1, port: 80}}}
                    drain: 0s
                    """);
            // The backup has no instances, so only a new registration lists them after the restore.
            Path backup = cluster.backUp("t0.backup");
            host.keeper(Release.current(), List.of(endpoints));
            Registration held =
                    client.register(ServiceInstance.of("orders", "held").endpoint("http", "10.0.0.2", 80));
            ServiceView view = client.view("orders");
            await("both are listed").atMost(TIMEOUT).until(() -> ids(view).equals(List.of("held", "kept")));
            Key number = client.keyspace("invoice").next();
            long fencingToken = lockOnce(client);

            cluster.destroy();
            cluster.node(1).start();
            cluster.awaitReady();

            await("the keeper and the client report the empty cluster")
                    .atMost(TIMEOUT)
                    .until(() -> note().contains("was not restored from a backup") && held.state() != State.REGISTERED);
            assertThat(note()).startsWith("not listed: no node of cluster ");
            assertThat(held.problem()).isPresent();
            assertThat(cluster.node(1).status().instances()).isZero();
            assertThat(ids(view)).containsExactly("held", "kept");

            cluster.destroy();
            cluster.restore(backup);

            awaitListed(cluster, view, held);
            assertThat(client.keyspace("invoice").next()).isNotEqualTo(number);
            assertThat(lockOnce(client)).isGreaterThan(fencingToken);

            // This backup contains the event of the first restore.
            Path later = cluster.backUp("t1.backup");
            cluster.destroy();
            cluster.restore(later);

            awaitListed(cluster, view, held);
        }
    }

    private void awaitListed(TestCluster cluster, ServiceView view, Registration held) {
        long epoch = cluster.node(1).status().position().epochId();
        await("both are listed in the new epoch")
                .atMost(TIMEOUT)
                .until(() -> view.current().orElseThrow().position().epochId() == epoch
                        && ids(view).equals(List.of("held", "kept"))
                        && held.state() == State.REGISTERED
                        && note().isEmpty());
    }

    private static String tokenWithoutPermissionForEvents(AccessAdmin access) {
        access.setRole(new AccessRole("orders", List.of(AccessRule.parse("read,register,numbers:*/*"))));
        access.setPrincipal("orders", List.of("orders"));
        String token = access.createToken("orders", "test", Optional.empty());
        access.setPrincipal(AccessAdmin.ANONYMOUS, List.of("operator"));
        return token;
    }

    private static long lockOnce(MusterClient client) {
        try (MusterLock lock =
                client.lockAsync(LockRequest.of("billing").maxWait(TIMEOUT)).join()) {
            return lock.token();
        }
    }

    private static List<String> ids(ServiceView view) {
        return view.instances().stream().map(ServiceInstance::id).sorted().toList();
    }

    /** Returns the note of the unit in {@code muster keeper ps}. */
    private String note() {
        return JsonParser.parseString(host.send("{\"do\": \"ps\"}"))
                .getAsJsonObject()
                .getAsJsonArray("units")
                .get(0)
                .getAsJsonObject()
                .get("note")
                .getAsString();
    }
}
