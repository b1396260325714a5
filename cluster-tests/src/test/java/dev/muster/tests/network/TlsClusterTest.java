// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.support.PortBlock;
import dev.muster.testing.RunningNode;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with TLS: from the first start, and after a change of a running cluster. */
final class TlsClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int NODES = 3;

    private final PortBlock ports = PortBlock.reserve(NODES);
    private final Map<String, RunningNode> nodes = new TreeMap<>();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    private Path folder;

    private Path certificates;

    @BeforeEach
    void createCertificates() throws IOException {
        certificates = folder.resolve("tls");
        List<Subject> owners = new ArrayList<>(names().stream()
                .map(name -> Subject.node(name, List.of("127.0.0.1")))
                .toList());
        owners.add(Subject.client("operator"));
        owners.add(Subject.client("client"));
        new TlsFolder(certificates).create(owners, Instant.now(), Duration.ofDays(1));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        nodes.values().forEach(RunningNode::kill);
        ports.close();
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void aNewClusterIsRestrictedToItsOperatorWhoAdmitsOthers() {
        names().forEach(name -> start(name, "require"));
        MusterClient operator = connect(Optional.of("operator"), names());
        names().forEach(name -> awaitReady(operator, name));
        ServiceInstance instance = ServiceInstance.of("orders", "a").endpoint("grpc", "10.0.0.1", 8080);

        for (String name : names()) {
            assertThatThrownBy(
                            () -> connect(Optional.of("client"), List.of(name)).writeDirect(Change.register(instance)))
                    .as(name)
                    .hasMessageContainingAll(
                            "certificate client is valid, but identifies no principal",
                            "'muster access certificate PRINCIPAL client'")
                    .isInstanceOfSatisfying(
                            MusterException.class,
                            denied -> assertThat(denied.reason()).isEqualTo(MusterException.Reason.PERMISSION_DENIED));
        }
        // A client repeats a refused session until the timeout. On a busy machine, the first refusal can take longer.
        MusterClient impatient = connect(Optional.of("client"), names(), Duration.ofSeconds(2));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThatThrownBy(() -> impatient.register(instance))
                        .hasMessageContainingAll("CONNECT", "identifies no principal"));
        clientsWithoutACertificateAreToldWhatToConfigure();

        operator.access().setPrincipal("orders", List.of("keeper"));
        operator.access().addCertificate("orders", "client");
        for (String name : names()) {
            assertThat(connect(Optional.of("client"), List.of(name))
                            .writeDirect(Change.register(instance))
                            .incarnation())
                    .as("by way of " + name)
                    .isPositive();
        }
    }

    private void clientsWithoutACertificateAreToldWhatToConfigure() {
        String[] status = {"status", "--endpoints", address("n1")};

        InProcessCli.Result plaintext = InProcessCli.run(Map.of(), status);
        assertThat(plaintext.exitCode()).as(plaintext.toString()).isEqualTo(2);
        assertThat(plaintext.err()).contains("the node accepts only TLS (expected: --cacert, --cert and --key");

        InProcessCli.Result unidentified = InProcessCli.run(
                Map.of("MUSTER_CACERT", certificates.resolve("ca.pem").toString()), status);
        assertThat(unidentified.exitCode()).as(unidentified.toString()).isEqualTo(2);
        assertThat(unidentified.err()).contains("the node does not accept this client (");
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void rollingRestartsEncryptAClusterAndBackWithoutFailedCalls() {
        MusterClient plaintext = connect(false);
        names().forEach(name -> start(name, "off"));
        names().forEach(name -> awaitReady(plaintext, name));
        Calls before = new Calls(plaintext);
        restartAll("allow", plaintext);
        restartAll("prefer", plaintext);

        MusterClient encrypted = connect(true);
        Calls during = new Calls(encrypted).awaitMore();
        before.stop();
        restartAll("require", encrypted);
        restartAll("prefer", encrypted);

        Calls after = new Calls(plaintext).awaitMore();
        restartAll("allow", plaintext);
        during.stop();
        restartAll("off", plaintext);
        after.awaitMore().stop();
    }

    private void restartAll(String mode, MusterClient client) {
        for (String name : names()) {
            RunningNode node = nodes.get(name);
            assertThat(node.stop().code()).as("exit code, see %s", node.log()).isZero();
            start(name, mode);
            awaitReady(client, name);
        }
    }

    private void start(String name, String mode) {
        nodes.put(
                name,
                RunningNode.start(
                        folder,
                        name,
                        List.of(
                                "--node=" + name,
                                "--data=" + folder.resolve("data-" + name),
                                "--peers="
                                        + names().stream()
                                                .map(peer -> peer + "=" + address(peer))
                                                .collect(Collectors.joining(",")),
                                "--election.timeout=2s",
                                "--tls.mode=" + mode,
                                "--tls.ca=" + certificates.resolve("ca.pem"),
                                "--tls.cert=" + certificates.resolve(name + ".pem"),
                                "--tls.key=" + certificates.resolve(name + "-key.pem"))));
    }

    private void awaitReady(MusterClient client, String name) {
        await(name + " serves, see " + folder)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(MusterException.class)
                .until(() -> client.cluster().status(address(name)).ready());
    }

    private MusterClient connect(boolean tls) {
        return connect(tls ? Optional.of("client") : Optional.empty(), names());
    }

    /** Connects to these nodes only, with the certificate of this owner or with plaintext. */
    private MusterClient connect(Optional<String> owner, List<String> to) {
        return connect(owner, to, Duration.ofSeconds(20));
    }

    private MusterClient connect(Optional<String> owner, List<String> to, Duration timeout) {
        MusterClient.Builder builder = MusterClient.builder()
                .endpoints(to.stream().map(this::address).toArray(String[]::new))
                .discovery(to.size() > 1)
                .requestTimeout(timeout);
        owner.ifPresent(name -> builder.tls(TlsFiles.of(
                certificates.resolve("ca.pem"),
                certificates.resolve(name + ".pem"),
                certificates.resolve(name + "-key.pem"))));
        MusterClient client = builder.connect();
        opened.add(client);
        return client;
    }

    private static List<String> names() {
        return IntStream.rangeClosed(1, NODES).mapToObj(number -> "n" + number).toList();
    }

    private String address(String name) {
        return "127.0.0.1:" + ports.port(Integer.parseInt(name.substring(1)) - 1);
    }

    /** Registers instances and reads them, one after the other, until it is stopped. */
    private static final class Calls {
        private static final AtomicInteger NUMBERS = new AtomicInteger();

        private final String service = "migrated-" + NUMBERS.incrementAndGet();
        private final AtomicInteger completed = new AtomicInteger();
        private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        private final MusterClient client;
        private final Thread thread = new Thread(this::run, service);
        private volatile boolean running = true;

        Calls(MusterClient client) {
            this.client = client;
            thread.setDaemon(true);
            thread.start();
        }

        private void run() {
            while (running) {
                try {
                    String id = "i" + completed.get() % 100;
                    client.write(Change.register(ServiceInstance.of(service, id).endpoint("grpc", "10.0.0.1", 8080)));
                    assertThat(client.lookup(service).instances())
                            .anyMatch(instance -> instance.key().id().equals(id));
                    completed.incrementAndGet();
                } catch (RuntimeException | AssertionError e) {
                    failures.add(e);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
        }

        Calls awaitMore() {
            int target = completed.get() + 20;
            await("further calls of " + service).atMost(PATIENCE).until(() -> completed.get() >= target);
            return this;
        }

        void stop() {
            running = false;
            await(service + " stops").atMost(PATIENCE).until(() -> !thread.isAlive());
            assertThat(failures).isEmpty();
        }
    }
}
