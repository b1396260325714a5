// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.core.Limits;
import dev.muster.files.Checksums;
import dev.muster.reserved.FeatureLevels;
import dev.muster.server.replica.Replicas;
import dev.muster.server.storage.DataFolder;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import dev.muster.support.PortBlock;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.StatusResponse;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that requires TLS begins restricted and at the level of its founding, wherever its first start has ended. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class RestartedFounderTest {
    private static final String SHORT_ELECTIONS = "300ms";
    private static final String NO_ELECTION = "30s";

    private final PortBlock ports = PortBlock.reserve(3);

    @TempDir
    private Path root;

    private Path tls;
    private Path data;

    @BeforeEach
    void createCertificates() throws IOException {
        tls = root.resolve("tls");
        data = Files.createDirectory(root.resolve("data"));
        List<Subject> owners = new ArrayList<>(List.of(Subject.client("operator"), Subject.client("stranger")));
        IntStream.range(0, 3).forEach(node -> owners.add(Subject.node("n" + node, List.of("127.0.0.1"))));
        new TlsFolder(tls).create(owners, Instant.now(), Duration.ofDays(1));
    }

    @AfterEach
    void releasePorts() {
        ports.close();
    }

    @Test
    @Tag("integration")
    void nodeWhoseRaftPortWasTakenBeginsRestricted() throws Exception {
        try (ServerSocket taken = new ServerSocket(ports.port(0) + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(Child.of(Jvm.command(
                                    List.of(), Founders.class, arguments(1).toArray(String[]::new)))
                            .run()
                            .text())
                    .contains("cannot listen at 127.0.0.1:" + taken.getLocalPort());
        }
        assertBeginsRestricted(data, 1, Limits.FEATURE_LEVEL);
    }

    /** Releases up to 0.8.0 have written such a file. */
    @Test
    void identityWithoutALevelBeginsRestrictedAtLevel6() throws Exception {
        storeFounding("");
        assertBeginsRestricted(data, 1, 6);
    }

    /** A node without TLS stores that level beside a founder of release 0.1.0. */
    @Test
    @Tag("integration")
    void storedLevelWithoutAccessControlIsRaised() throws Exception {
        storeFounding("founding-level=1\n");
        assertBeginsRestricted(data, 1, FeatureLevels.FLOOR);
    }

    /** Stores the founding of one node, with this line for its level. */
    private void storeFounding(String line) throws IOException {
        try (DataFolder folder = DataFolder.open(data.resolve("n0"), "n0", Founders.CLUSTER, new Random(1))) {
            String founder = "n0 %s 127.0.0.1:%d 127.0.0.1:%d"
                    .formatted(folder.identity().storageId(), ports.port(0) + 1, ports.port(0));
            folder.recordFounding(UUID.randomUUID().toString(), List.of(founder), Limits.FEATURE_LEVEL);
        }
        Path identity = data.resolve("n0/identity");
        String fields = Files.readString(identity).replaceAll("(?m)^(founding-level|check)=.*\n", "");
        assertThat(fields).contains("phase=MEMBER").matches("(?s).*\nfounders=n0 [^\n]*\n");
        Files.writeString(identity, fields + line + "check=" + Checksums.hex(fields + line) + "\n");
    }

    @Test
    @Tag("integration")
    void threeNodesThatAreKilledBeforeTheirFirstElectionBeginRestricted() throws Exception {
        try (Founders founders = new Founders(tls, data, addresses(3))) {
            founders.start(NO_ELECTION);
        }
        assertBeginsRestricted(data, 3, Limits.FEATURE_LEVEL);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("system")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void nodesThatAreKilledAfterAnyDurableStepBeginRestricted(int size) throws Exception {
        List<Path> steps = DurableSteps.of(data, root.resolve("steps"), Founders.class, arguments(size));

        System.out.println(size + " nodes: " + steps.size() + " steps");
        assertThat(steps).hasSizeGreaterThan(10 * size);
        for (Path step : steps) {
            assertBeginsRestricted(step, size, Limits.FEATURE_LEVEL);
        }
    }

    /** Returns the arguments of {@link Founders#main}. */
    private List<String> arguments(int size) {
        List<String> arguments = new ArrayList<>(List.of(tls.toString(), data.toString()));
        arguments.addAll(addresses(size));
        return arguments;
    }

    private void assertBeginsRestricted(Path folders, int size, int level) throws Exception {
        try (Founders founders = new Founders(tls, folders, addresses(size))) {
            founders.start(SHORT_ELECTIONS);
            List<StatusResponse> statuses = founders.awaitReady();

            assertThatThrownBy(() -> register("stranger"), "a write without a role in %s", folders)
                    .hasMessageContaining("PERMISSION_DENIED");
            assertThat(statuses)
                    .extracting(StatusResponse::getFeatureLevel)
                    .as("the levels in %s", folders)
                    .containsOnly(level);
            // An election can interrupt the write.
            await().ignoreExceptions().pollDelay(Duration.ZERO).until(() -> register("operator") > 0);
        }
    }

    /** Registers an instance with this certificate, and returns its incarnation. */
    private long register(String certificate) throws IOException {
        ManagedChannel channel = Grpc.newChannelBuilder(
                        addresses(1).get(0),
                        TlsChannelCredentials.newBuilder()
                                .trustManager(tls.resolve("ca.pem").toFile())
                                .keyManager(
                                        tls.resolve(certificate + ".pem").toFile(),
                                        tls.resolve(certificate + "-key.pem").toFile())
                                .build())
                .build();
        try {
            return RegistryGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Hang.LIMIT)
                    .register(Replicas.register("orders", "a", 0))
                    .getIncarnation();
        } finally {
            channel.shutdownNow();
        }
    }

    private List<String> addresses(int size) {
        return IntStream.range(0, size)
                .mapToObj(node -> "127.0.0.1:" + ports.port(node))
                .toList();
    }
}
