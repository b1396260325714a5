// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.support.Child;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assumptions;

/**
 * Plays one day of an invented shop on a cluster, whose clocks it moves forward: scaling, two deployments, a failing check and a
 * host that dies. Not thread-safe.
 */
final class ShopDay {
    static final String DEAD_HOST = "10.0.3.14";

    private static final int LIVING_HOSTS = 11;

    /** A service, the number of its instances on hosts that stay, and whether it has another one on the host that dies. */
    private record Service(String name, String version, int staying, boolean isHit) {}

    private static final Service ORDERS = new Service("orders", "2.14.1", 7, true);
    private static final Service CATALOG = new Service("catalog", "5.2.0", 6, false);
    private static final Service GATEWAY = new Service("api-gateway", "1.31.2", 4, false);
    private static final List<Service> SERVICES = List.of(
            ORDERS,
            CATALOG,
            GATEWAY,
            new Service("accounts", "3.8.0", 6, false),
            new Service("basket", "1.9.4", 8, false),
            new Service("checkout", "4.0.3", 9, false),
            new Service("images", "2.2.0", 11, false),
            new Service("inventory", "7.1.5", 6, false),
            new Service("invoice-export", "0.9.2", 0, true),
            new Service("mail", "1.4.0", 3, false),
            new Service("payments", "6.3.1", 3, true),
            new Service("pricing", "2.0.8", 6, false),
            new Service("reviews", "1.1.7", 4, false),
            new Service("search", "8.11.0", 2, true),
            new Service("shipping", "3.3.2", 6, false),
            new Service("storefront", "12.4.0", 22, false));

    private final TestCluster cluster;
    private final MusterClient client;
    private Duration shift = Duration.ZERO;

    ShopDay(TestCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.client();
    }

    void play() throws IOException, InterruptedException {
        MortalHost host = cluster.closedWithCluster(new MortalHost(cluster.node(1), DEAD_HOST, Duration.ofSeconds(10)));
        for (Service service : SERVICES) {
            scale(service, 0, service.staying());
            if (service.isHit()) {
                String id = service.name() + "-" + (service.staying() + 1);
                host.register("default", service.name(), id, "eu-3", service.version());
            }
        }
        AtomicInteger replicaStatus = startCheckedDatabase();
        ConsoleTest.send(cluster.node(1), "PUT", "/v1/keyspaces/invoice", "{}");
        int gateways = GATEWAY.staying();
        for (int wanted : List.of(4, 3, 3, 6, 9, 9, 7, 6)) {
            for (int i = 0; i < 4; i++) {
                pass(Duration.ofMinutes(45));
                ConsoleTest.send(cluster.node(1), "POST", "/v1/keyspaces/invoice/next", "{\"size\":5000}");
            }
            scale(GATEWAY, gateways, wanted);
            gateways = wanted;
        }
        deploy(CATALOG, "5.3.0");
        scale(GATEWAY, gateways, 10);
        deploy(ORDERS, "2.15.0");
        host.die();
        pass(Duration.ofMinutes(8));
        replicaStatus.set(503);
        awaitDatabases(2);
        pass(Duration.ofMinutes(6));
        cluster.closedWithCluster(client.lock(LockRequest.of("nightly-report").owner("reports on app-7")));
    }

    private void scale(Service service, int from, int to) {
        for (int i = from + 1; i <= to; i++) {
            client.writeDirect(Change.register(instance(service, i)));
        }
        for (int i = to + 1; i <= from; i++) {
            client.writeDirect(Change.deregister(instance(service, i).key()));
        }
    }

    private void deploy(Service service, String version) {
        for (int i = 1; i <= service.staying(); i++) {
            ServiceInstance instance = instance(service, i).version(version);
            client.writeDirect(
                    Change.update(instance.key(), InstanceUpdate.none().status(InstanceStatus.DRAINING)));
            pass(Duration.ofSeconds(80));
            client.writeDirect(Change.deregister(instance.key()));
            client.writeDirect(Change.register(instance.status(InstanceStatus.STARTING)));
            pass(Duration.ofSeconds(60));
            client.writeDirect(
                    Change.update(instance.key(), InstanceUpdate.none().status(InstanceStatus.UP)));
            pass(Duration.ofSeconds(110));
        }
    }

    /** Starts three targets and their checker. Returns the HTTP status of the last target. */
    private AtomicInteger startCheckedDatabase() throws IOException {
        AtomicInteger status = new AtomicInteger(200);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals("/3") ? status.get() : 200, -1);
            exchange.close();
        });
        server.start();
        cluster.<AutoCloseable>closedWithCluster(() -> server.stop(0));
        int port = server.getAddress().getPort();
        for (int i = 1; i <= 3; i++) {
            Check check = Check.of(Map.of("http", "http", "path", "/" + i, "every", "1s"));
            client.writeDirect(Change.register(ServiceInstance.of("billing-db", "pg-" + i)
                    .endpoint("http", "127.0.0.1", port)
                    .zone("eu-" + i)
                    .version("17.2")
                    .status(InstanceStatus.STARTING)
                    .metadata(Check.METADATA_KEY, check.toJson())));
        }
        String endpoints = "--endpoints=" + String.join(",", cluster.endpoints());
        List<String> arguments = List.of("checker", "--name=alpha", "--allow=127.0.0.1:" + port, endpoints);
        Child checker = Release.startCurrent(cluster.folder(), "checker", "dev.muster.cli.Main", arguments);
        cluster.<AutoCloseable>closedWithCluster(checker::kill);
        awaitDatabases(3);
        return status;
    }

    private void awaitDatabases(int serving) {
        await().atMost(Duration.ofSeconds(90))
                .until(() -> client.lookup("billing-db").instances().size() == serving);
    }

    private void pass(Duration time) {
        shift = shift.plus(time);
        for (TestNode node : cluster.nodes()) {
            Assumptions.assumeTrue(node.clock().isPresent(), "shifted clocks need a C compiler");
            node.clock().orElseThrow().shift(shift);
        }
    }

    private static ServiceInstance instance(Service service, int number) {
        int index = SERVICES.indexOf(service);
        int host = (5 * index + number) % LIVING_HOSTS;
        int zone = 1 + host % 3;
        return ServiceInstance.of(service.name(), service.name() + "-" + number)
                .endpoint("http", "10.0." + zone + "." + (11 + host / 3), 8080 + 10 * index + number / LIVING_HOSTS)
                .zone("eu-" + zone)
                .version(service.version())
                .metadata(Map.of("team", "shop", "runtime", "java-21"));
    }
}
