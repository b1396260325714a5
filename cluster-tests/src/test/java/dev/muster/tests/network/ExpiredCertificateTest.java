// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.support.PortBlock;
import dev.muster.testing.RunningNode;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Certificates expire in real time while their connections are open. The nodes and some clients have renewed files. */
@Tag("system")
final class ExpiredCertificateTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    /** Enough to start the nodes and to connect the clients before connections are drained. */
    private static final Duration VALIDITY = Duration.ofSeconds(35);

    private final PortBlock ports = PortBlock.reserve(NODES.size());
    private final List<RunningNode> nodes = new ArrayList<>();
    private final List<MusterClient> clients = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        clients.parallelStream().forEach(MusterClient::close);
        nodes.forEach(RunningNode::kill);
        ports.close();
    }

    @Test
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void onlyClientsThatHaveMissedTheRenewalLoseTheirInstancesAndLocks() throws IOException {
        TlsFolder authority = new TlsFolder(folder.resolve("renewed"));
        Instant expiry = Instant.now().plus(VALIDITY);
        issue(authority);
        NODES.forEach(this::start);
        List<MusterClient> renewed =
                NODES.stream().map(node -> connect(node, "renewed")).toList();
        MusterClient observer = renewed.get(0);
        List<MusterLock> kept = new ArrayList<>();
        List<MusterLock> lost = new ArrayList<>();
        for (int i = 0; i < NODES.size(); i++) {
            kept.add(registerAndLock(renewed.get(i), "renewed", NODES.get(i)));
            lost.add(registerAndLock(connect(NODES.get(i), "missed"), "missed", NODES.get(i)));
        }
        var before = observer.lookup("renewed").instances();
        long term = observer.cluster().status(address("n1")).term();
        ServiceView missed = observer.view("missed");
        await().until(() -> missed.instances().size() == NODES.size());

        authority.renew(Instant.now(), Duration.ofDays(1));

        await("the instances of expired certificates are gone")
                .atMost(VALIDITY.multipliedBy(2))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    // A client does not repeat such a write if its connection breaks.
                    renewed.forEach(client -> client.writeDirect(Change.register(instance("written", "a"))));
                    return missed.instances().isEmpty();
                });
        assertThat(Instant.now()).as("the leases have run out").isAfter(expiry.plusSeconds(1));
        await().until(() -> lost.stream().noneMatch(MusterLock::isHeld));
        assertThat(kept).allMatch(MusterLock::isHeld);
        assertThat(observer.lookup("renewed").instances()).hasSize(NODES.size()).isEqualTo(before);
        assertThat(observer.cluster().status(address("n1")).term()).isEqualTo(term);
    }

    private void issue(TlsFolder authority) throws IOException {
        List<Subject> owners = new ArrayList<>(List.of(Subject.client("operator")));
        NODES.forEach(node -> owners.add(Subject.node(node, List.of("127.0.0.1"))));
        authority.create(owners, Instant.now(), VALIDITY);
        Path missed = Files.createDirectory(folder.resolve("missed"));
        for (String file : List.of("ca.pem", "operator.pem", "operator-key.pem")) {
            Files.copy(folder.resolve("renewed").resolve(file), missed.resolve(file));
        }
    }

    private void start(String node) {
        Path files = folder.resolve("renewed");
        String peers = NODES.stream().map(peer -> peer + "=" + address(peer)).collect(Collectors.joining(","));
        nodes.add(RunningNode.start(
                folder,
                node,
                List.of(
                        "--node=" + node,
                        "--data=" + folder.resolve("data-" + node),
                        "--peers=" + peers,
                        "--election.timeout=2s",
                        "--tls.mode=require",
                        "--tls.engine=" + (node.equals("n2") ? "jdk" : "native"),
                        "--tls.ca=" + files.resolve("ca.pem"),
                        "--tls.cert=" + files.resolve(node + ".pem"),
                        "--tls.key=" + files.resolve(node + "-key.pem"))));
    }

    /** The client stays at this node, so a follower forwards its calls. */
    private MusterClient connect(String node, String certificates) {
        Path files = folder.resolve(certificates);
        MusterClient client = MusterClient.builder()
                .endpoints(address(node))
                .discovery(false)
                .tls(TlsFiles.of(
                        files.resolve("ca.pem"), files.resolve("operator.pem"), files.resolve("operator-key.pem")))
                .connect();
        clients.add(client);
        await().ignoreExceptionsInstanceOf(MusterException.class)
                .until(() -> client.cluster().status(address(node)).ready());
        return client;
    }

    private static MusterLock registerAndLock(MusterClient client, String service, String id) {
        var _ = client.register(instance(service, id));
        return client.lock(service + "-" + id, VALIDITY);
    }

    private static ServiceInstance instance(String service, String id) {
        return ServiceInstance.of(service, id).endpoint("grpc", "127.0.0.1", 8080);
    }

    private String address(String node) {
        return "127.0.0.1:" + ports.port(NODES.indexOf(node));
    }
}
