// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.internal.v1.Genesis;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.raft.RaftReplica;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.storage.DataFolder;
import dev.muster.support.FreePorts;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Three replicas in this process, with Ratis, disks and sockets. */
@Tag("integration")
final class RaftReplicaContractTest extends ReplicaContract {
    private static final String CLUSTER = "3f0c5f0e-6f2b-3f7e-9b1d-000000000001";
    /** A busy machine does not exceed it, so there are only the elections that a case causes. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final int SMALLEST_SEGMENT_BYTES = 64 << 10;

    private static final List<DataFolder> FOLDERS = new ArrayList<>();
    private static final List<RaftReplica> REPLICAS = new ArrayList<>();
    private static final List<String> FATAL_ERRORS = new CopyOnWriteArrayList<>();
    private static final AtomicReference<String> ISOLATED = new AtomicReference<>("");

    @BeforeAll
    static void start(@TempDir Path root) {
        List<Peer> members = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            String node = "n" + i;
            DataFolder folder = DataFolder.open(root.resolve(node), node, "test", new Random(i));
            FOLDERS.add(folder);
            members.add(new Peer(node, folder.identity().storageId(), "127.0.0.1:" + FreePorts.next(), node + ":7400"));
        }
        for (int i = 0; i < members.size(); i++) {
            REPLICAS.add(startReplica(FOLDERS.get(i), members.get(i), members));
        }
        REPLICAS.get(0).startFirstElection();
    }

    private static RaftReplica startReplica(DataFolder folder, Peer self, List<Peer> members) {
        Genesis genesis = Genesis.newBuilder()
                .setClusterId(CLUSTER)
                .setEpochId(77)
                .setEpochOrdinal(1)
                .setFeatureLevel(Limits.FEATURE_LEVEL)
                .setSettings(Limits.defaultSettings())
                .build();
        RaftOptions options = new RaftOptions(
                ELECTION_TIMEOUT,
                ELECTION_TIMEOUT.plusSeconds(1),
                20_000,
                64L << 20,
                Duration.ofMinutes(10),
                0,
                SMALLEST_SEGMENT_BYTES,
                new Plug(self.node()));
        return RaftReplica.start(
                folder,
                new RaftGroupConfig(CLUSTER, self, self.raftAddress(), members, List.of(), genesis),
                options,
                new NodeMetrics("test").raft(),
                (cause, message, why) -> FATAL_ERRORS.add(cause + " " + message));
    }

    @AfterEach
    void noReplicaHasGivenUp() {
        assertThat(FATAL_ERRORS).isEmpty();
    }

    @AfterAll
    static void stop() {
        REPLICAS.forEach(RaftReplica::abort);
        FOLDERS.forEach(DataFolder::close);
    }

    @Override
    List<RaftReplica> replicas() {
        return REPLICAS;
    }

    @Override
    void runUntil(String what, BooleanSupplier condition) {
        if (!condition.getAsBoolean()) {
            Awaitility.await(what).pollInterval(POLL_INTERVAL).until(condition::getAsBoolean);
        }
    }

    @Override
    void isolate(Replica replica) {
        ISOLATED.set(replica.node());
    }

    @Override
    void reconnect() {
        ISOLATED.set("");
    }

    /** Breaks the connections of a node when they transfer data while it is isolated. */
    private record Plug(String node) implements PeerSecurity {
        @Override
        public Streams connect(Socket connected) throws IOException {
            return accept(connected);
        }

        @Override
        public Streams accept(Socket socket) throws IOException {
            InputStream in = new FilterInputStream(socket.getInputStream()) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    int count = super.read(bytes, offset, length);
                    failIfIsolated();
                    return count;
                }
            };
            OutputStream guarded = new FilterOutputStream(socket.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    failIfIsolated();
                    out.write(bytes, offset, length);
                }
            };
            return new Streams(in, guarded);
        }

        private void failIfIsolated() throws IOException {
            if (node.equals(ISOLATED.get())) {
                throw new IOException(node + " is isolated");
            }
        }
    }
}
