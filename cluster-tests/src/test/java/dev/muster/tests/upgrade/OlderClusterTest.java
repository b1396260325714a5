// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.KeyspaceInfo;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.reserved.FeatureLevels;
import dev.muster.support.Scale;
import dev.muster.testing.LogFiles;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Request;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.SessionsGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes of this release on the directories of a cluster below the floor. The Java client does not write to such a cluster, so stubs do. */
@Tag("system")
@ExtendWith(ProcessLock.class)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class OlderClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SERVICE = "written";
    private static final String UNCOMMITTED = "uncommitted";

    /** It is below the floor only after it has restored an older backup. */
    private static final String RESTORING = "0.8.0";

    private static final Path BACKUP_OF_LEVEL_3 = Path.of("src/test/resources/compatibility/0.3.0/backup-saved.zip");

    enum Log {
        BEHIND_A_SNAPSHOT,
        COMPLETE,
        WITH_AN_UNCOMMITTED_TAIL
    }

    private final List<String> acknowledged = new ArrayList<>();

    static Stream<Arguments> clusters() {
        return Scale.of(List.of("0.5.0", RESTORING), List.of("0.1.0", "0.3.0", "0.5.0", RESTORING)).stream()
                .flatMap(version -> Arrays.stream(Log.values()).map(last -> Arguments.of(version, last)));
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void eachPairOfDirectoriesIsRaisedAndTheThirdFollows(String version, Log last, @TempDir Path folder)
            throws Exception {
        TestCluster.Builder older = older(version)
                .setting("snapshot.entries=100")
                .setting("log.segment=64KiB")
                .setting("log.keep-bytes=0");
        if (version.equals(RESTORING)) {
            try (FileSystem zip = FileSystems.newFileSystem(BACKUP_OF_LEVEL_3)) {
                older.restoredFrom(Files.copy(zip.getPath("file"), folder.resolve("backup")));
            }
        }
        try (TestCluster cluster = older.start()) {
            assertThat(cluster.awaitLeader().status().featureLevel()).isLessThan(FeatureLevels.FLOOR);
            TestNode third = leaveDifferentLogs(cluster).get(last);
            cluster.nodes().forEach(node -> node.install(Release.current()));
            List<TestNode> pair =
                    cluster.nodes().stream().filter(node -> node != third).toList();

            pair.forEach(TestNode::start);
            pair.forEach(TestNode::awaitReady);
            third.restart();

            StateHashes.awaitEqual(cluster);
            for (TestNode node : cluster.nodes()) {
                MusterClient client = cluster.clientOf(node);
                assertThat(node.status().featureLevel()).isEqualTo(FeatureLevels.FLOOR);
                assertThat(client.lookup(SERVICE).instances())
                        .extracting(ServiceInstance::id)
                        .containsAll(acknowledged);
                assertThat(client.keyspaces().list())
                        .extracting(KeyspaceInfo::name)
                        .doesNotContain("rated");
            }
        }
    }

    @Test
    void oneNewNodeRaisesNothingAndTheOldOnesKeepServing() throws Exception {
        try (TestCluster cluster = older("0.5.0").start()) {
            TestNode upgraded = cluster.followers().getFirst();
            upgraded.stop();
            upgraded.install(Release.current());
            upgraded.start();
            assertOldNodesServe(cluster, upgraded);

            TestNode leader = cluster.awaitLeader();
            leader.kill();
            leader.restart();

            assertOldNodesServe(cluster, upgraded);
        }
    }

    private static void assertOldNodesServe(TestCluster cluster, TestNode upgraded) {
        cluster.nodes().stream().filter(node -> node != upgraded).forEach(TestNode::awaitReady);
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .untilAsserted(() -> register(connect(cluster, cluster.awaitLeader()), "served", TIMEOUT));
        long written = cluster.awaitLeader().status().appliedIndex();
        await().atMost(TIMEOUT).until(() -> upgraded.status().appliedIndex() >= written);

        assertThat(upgraded.status().ready()).isFalse();
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.status().featureLevel()).isEqualTo(5));
    }

    private static TestCluster.Builder older(String version) throws IOException, InterruptedException {
        return TestCluster.named("older-" + version)
                .release(EarlierRelease.named(version))
                .setting("election.timeout=2s");
    }

    /** Kills the nodes one by one, and returns them by their logs. */
    private Map<Log, TestNode> leaveDifferentLogs(TestCluster cluster) throws Exception {
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers = cluster.followers();
        ManagedChannel channel = connect(cluster, leader);

        followers.getFirst().kill();
        long lastOfTheKilled = leader.status().commitIndex();
        while (LogFiles.of(leader).first() <= lastOfTheKilled + 1) {
            String id = "i" + acknowledged.size();
            register(channel, id, TIMEOUT);
            acknowledged.add(id);
        }
        logRefusedCommand(channel);

        followers.getLast().pause();
        assertThatThrownBy(() -> register(channel, UNCOMMITTED, Duration.ofSeconds(1)))
                .isInstanceOf(StatusRuntimeException.class);
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> hasInLog(leader, UNCOMMITTED));
        leader.kill();
        followers.getLast().kill();
        assertThat(hasInLog(leader, "rated")).isTrue();
        return Map.of(
                Log.BEHIND_A_SNAPSHOT,
                followers.getFirst(),
                Log.COMPLETE,
                followers.getLast(),
                Log.WITH_AN_UNCOMMITTED_TAIL,
                leader);
    }

    /** A write of a session is refused only when it is applied. The rules of level 6 would accept this one. */
    private static void logRefusedCommand(ManagedChannel channel) throws InterruptedException, StatusException {
        var session = SessionsGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(TIMEOUT)
                .open();
        session.write(ClientFrame.newBuilder()
                .setHello(ClientHello.newBuilder().setClientName("newer").setTtlMillis(600_000))
                .build());
        assertThat(session.read().hasHello()).isTrue();
        session.write(ClientFrame.newBuilder()
                .addRequests(Request.newBuilder()
                        .setCorrelation(1)
                        .setSequence(1)
                        .setCreateKeyspace(CreateKeyspaceRequest.newBuilder()
                                .setName("rated")
                                .setRate(1000)))
                .build());
        ServerFrame answer = session.read();
        while (answer.getRepliesCount() == 0) {
            answer = session.read();
        }
        assertThat(answer.getReplies(0).getResult().hasError()).isTrue();
    }

    private static void register(ManagedChannel channel, String id, Duration timeout) {
        Instance.Builder instance = Instance.newBuilder()
                .setKey(InstanceKey.newBuilder().setService(SERVICE).setId(id))
                .addEndpoints(Endpoint.newBuilder()
                        .setName("http")
                        .setProtocol("http")
                        .setHost("10.0.0.1")
                        .setPort(80));
        var _ = RegistryGrpc.newBlockingStub(channel)
                .withDeadlineAfter(timeout)
                .register(RegisterRequest.newBuilder().setInstance(instance).build());
    }

    private static ManagedChannel connect(TestCluster cluster, TestNode node) {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(node.endpoint()).usePlaintext().build();
        cluster.<AutoCloseable>closedWithCluster(channel::shutdownNow);
        return channel;
    }

    private static boolean hasInLog(TestNode node, String text) throws IOException {
        try (Stream<Path> files = Files.walk(node.data().resolve("raft"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }
}
