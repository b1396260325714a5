// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The routes that a keeper writes for a proxy. The proxy is a shell script: its check refuses port 6666, and its reload
 * copies the routes to a file that the test reads.
 */
@ClusterTest(embedded = true, nodes = 1)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("system")
final class RoutesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern AGE = Pattern.compile("\"ageMillis\":([0-9]+)");

    /** A service for each test, because the tests share a cluster. */
    private final String service = "routed-" + UUID.randomUUID();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @BeforeEach
    void manifest() {
        host.manifest("proxy", """
                kind: technical
                argv: [/bin/sleep, 1000]
                check: [/bin/sh, -c, '! grep -q :6666 %1$s/routes.conf']
                reload: [/bin/cp, '%1$s/routes.conf', '%1$s/read.conf']
                routes: {%2$s: {file: '%1$s/routes.conf', endpoint: http}}
                """.formatted(host.folder(), service));
    }

    @Test
    void routesFollowTheRegistryAndExcludeDrainingInstances(TestCluster cluster) {
        keeper(cluster);
        MusterClient client = cluster.client();
        client.register(instance("a", 1001));
        client.register(instance("b", 1002));
        awaitLoaded(":1001", ":1002");
        client.write(Change.update(
                InstanceKey.of(service, "a"), InstanceUpdate.none().status(InstanceStatus.DRAINING)));

        await("there is no route to a draining instance")
                .atMost(TIMEOUT)
                .until(() -> !loadedRoutes().contains(":1001"));
        assertThat(loadedRoutes()).contains(":1002");
        assertThat(client.lookup(service).instances()).hasSize(1);
    }

    @Test
    void invalidRoutesAreNotLoadedAndReported(TestCluster cluster) {
        keeper(cluster);
        MusterClient client = cluster.client();
        client.register(instance("a", 1001));
        awaitLoaded(":1001");
        client.register(instance("bad", 6666));

        await("the keeper reports it")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> host.send("{\"do\": \"incidents\"}").contains("ROUTES_KEPT_BACK"));
        assertThat(text("routes.conf")).contains(":1001").doesNotContain(":6666");
        assertThat(loadedRoutes()).doesNotContain(":6666");
        client.write(Change.deregister(InstanceKey.of(service, "bad")));
        client.register(instance("c", 1003));
        awaitLoaded(":1001", ":1003");
    }

    @Test
    void routesAndTheirAgeSurviveAnOutageOfTheRegistryAndOfTheKeeper(TestCluster cluster) {
        Child first = keeper(cluster);
        cluster.client().register(instance("a", 1001));
        awaitLoaded(":1001");
        cluster.nodes().forEach(TestNode::kill);
        await("the age grows").atMost(TIMEOUT).ignoreExceptions().until(() -> age() > 2_000);
        first.kill();
        keeper(cluster);

        await("the next keeper knows the age of the routes")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> age() > 2_000);
        assertThat(text("routes.conf")).contains(":1001");
        cluster.nodes().forEach(TestNode::restart);
        await("the routes are confirmed").atMost(TIMEOUT).ignoreExceptions().until(() -> age() < 2_000);
        cluster.client().register(instance("b", 1002));
        awaitLoaded(":1002");
    }

    private ServiceInstance instance(String id, int port) {
        return ServiceInstance.of(service, id).endpoint("http", "127.0.0.1", port);
    }

    private Child keeper(TestCluster cluster) {
        return host.keeper(cluster, "--host=edge");
    }

    private void awaitLoaded(String... ports) {
        await("the proxy has loaded " + String.join(", ", ports))
                .atMost(TIMEOUT)
                .until(() -> List.of(ports).stream().allMatch(loadedRoutes()::contains));
    }

    /** Returns the routes that the proxy has loaded. */
    private String loadedRoutes() {
        return text("read.conf");
    }

    private String text(String file) {
        try {
            Path path = host.folder().resolve(file);
            return Files.exists(path) ? Files.readString(path) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long age() {
        Matcher age = AGE.matcher(host.send("{\"do\": \"ps\"}"));
        return age.find() ? Long.parseLong(age.group(1)) : -1;
    }
}
