// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static org.awaitility.Awaitility.await;

import dev.muster.core.Limits;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.server.Hang;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.replica.Peer;
import dev.muster.server.storage.DataFolder;
import dev.muster.support.FreePorts;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Replicas in this process with the real Ratis, real disks and real sockets. */
public final class RaftGroupFixture implements AutoCloseable {
    static final String CLUSTER = "3f0c5f0e-6f2b-3f7e-9b1d-000000000001";

    private final int number;
    private final Path root;
    private final RaftOptions options;
    public final List<Peer> founders = new ArrayList<>();
    private final List<DataFolder> folders = new ArrayList<>();
    private final List<@Nullable RaftReplica> replicas = new ArrayList<>();
    private final List<CompletableFuture<Void>> stops = new ArrayList<>();
    public final List<String> fatals = new CopyOnWriteArrayList<>();

    RaftGroupFixture(Path root, int nodes, RaftOptions options) throws IOException {
        this(root, nodes, nodes, options, 0, FreePorts::next);
        startElection();
    }

    /** Starts only the first of three founders. It stays a follower, and the test plays the leaders. */
    static RaftGroupFixture loneFollower(Path root) {
        return loneFollower(root, 0, FreePorts::next);
    }

    /** Groups with different numbers have different peer ids, so that they can run at the same time. */
    public static RaftGroupFixture loneFollower(Path root, int number, IntSupplier ports) {
        return new RaftGroupFixture(
                root, 3, 1, options(Duration.ofMinutes(5), Duration.ofMinutes(6), 20_000, 0), number, ports);
    }

    private RaftGroupFixture(Path root, int nodes, int started, RaftOptions options, int number, IntSupplier ports) {
        this.number = number;
        this.root = root;
        this.options = options;
        for (int i = 1; i <= nodes; i++) {
            DataFolder folder = openFolder(i, "n" + i);
            folders.add(folder);
            founders.add(peer(folder, "127.0.0.1:" + ports.getAsInt()));
        }
        for (int i = 0; i < started; i++) {
            replicas.add(startReplica(folders.get(i), founders.get(i), founders));
        }
        folders.subList(started, nodes).forEach(DataFolder::close);
    }

    /** With election timeouts that a busy machine does not exceed. */
    static RaftOptions options() {
        return options(20_000, 64 << 20);
    }

    static RaftOptions options(long snapshotEntries, long keepBytes) {
        return options(Duration.ofSeconds(3), Duration.ofSeconds(4), snapshotEntries, keepBytes);
    }

    /** For tests that wait for the end of an election timeout. */
    static RaftOptions shortTimeouts() {
        return options(Duration.ofMillis(1000), Duration.ofMillis(1200));
    }

    static RaftOptions options(Duration electionTimeoutMin, Duration electionTimeoutMax) {
        return options(electionTimeoutMin, electionTimeoutMax, 20_000, 64 << 20);
    }

    static RaftOptions options(Duration min, Duration max, long snapshotEntries, long keepBytes) {
        return new RaftOptions(
                min,
                max,
                snapshotEntries,
                64L << 20,
                Duration.ofMinutes(10),
                keepBytes,
                keepBytes == 0 ? 64 << 10 : 4 << 20,
                PeerSecurity.PLAINTEXT);
    }

    private DataFolder openFolder(int seed, String node) {
        return DataFolder.open(root.resolve("disk" + seed), node, "test", new Random(1000L * number + seed));
    }

    private static Peer peer(DataFolder folder) {
        return peer(folder, "127.0.0.1:" + FreePorts.next());
    }

    private static Peer peer(DataFolder folder, String raftAddress) {
        return new Peer(
                folder.identity().node(),
                folder.identity().storageId(),
                raftAddress,
                folder.identity().node() + ":client");
    }

    RaftReplica startReplica(DataFolder folder, Peer self, List<Peer> members) {
        return startReplica(folder, self, members, List.of());
    }

    private RaftReplica startReplica(DataFolder folder, Peer self, List<Peer> members, List<Peer> configured) {
        Genesis genesis = Genesis.newBuilder()
                .setClusterId(CLUSTER)
                .setEpochId(77)
                .setEpochOrdinal(1)
                .setFeatureLevel(Limits.FEATURE_LEVEL)
                .setSettings(Limits.defaultSettings())
                .build();
        RaftReplica replica = RaftReplica.start(
                folder,
                new RaftGroupConfig(CLUSTER, self, self.raftAddress(), members, configured, genesis),
                options,
                new NodeMetrics("test").raft(),
                (cause, message, why) -> fatals.add(cause + " " + message));
        replica.answerPingsWith(() -> StatusResponse.newBuilder().setReady(true).build());
        return replica;
    }

    /** Replaces the member with the same node name by the new peer. */
    static CompletableFuture<Void> replaceMember(RaftReplica leader, Peer newcomer) {
        List<Peer> members = leader.members();
        return leader.changeMembers(
                members,
                members.stream()
                        .map(member -> member.node().equals(newcomer.node()) ? newcomer : member)
                        .toList());
    }

    public RaftServer.Division division(int position) {
        return replica(position).division();
    }

    public RaftReplica replica(int position) {
        RaftReplica replica = replicas.get(position);
        if (replica == null) {
            throw new IllegalStateException("replica " + position + " is stopped");
        }
        return replica;
    }

    /** Lets the replica with the longest log stand for election, so that no test waits for an election timeout. */
    private void startElection() throws IOException {
        RaftServer.Division candidate = replicas.stream()
                .map(replica -> requireNonNull(replica).division())
                .max(Comparator.comparing(RaftGroupFixture::lastEntry))
                .orElseThrow();
        candidate
                .getRaftServer()
                .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(RaftRpcRequestProto.newBuilder()
                                .setRequestorId(candidate.getId().toByteString())
                                .setReplyId(candidate.getId().toByteString())
                                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                        candidate.getGroup().getGroupId())))
                        .setLeaderLastEntry(lastEntry(candidate).toProto())
                        .build());
    }

    private static TermIndex lastEntry(RaftServer.Division division) {
        return requireNonNullElse(division.getRaftLog().getLastEntryTermIndex(), TermIndex.valueOf(0, 0));
    }

    int awaitLeader() {
        return await("a leader").until(this::leader, position -> position >= 0);
    }

    int leader() {
        for (int i = 0; i < replicas.size(); i++) {
            RaftReplica replica = replicas.get(i);
            if (replica != null && replica.leadership().leads()) {
                return i;
            }
        }
        return -1;
    }

    /** Stops a follower, and returns as soon as its port is closed. Ratis needs up to a second more to close its log. */
    void disconnect(int position) throws IOException {
        RaftServerRpc port = replica(position).division().getRaftServer().getServerRpc();
        InetSocketAddress address = port.getInetSocketAddress();
        port.close();
        beginStop(position);
        await("the port is free").until(() -> isFree(address));
    }

    void stop(int position) {
        beginStop(position);
        awaitStops();
    }

    private void beginStop(int position) {
        RaftReplica replica = replica(position);
        DataFolder folder = folders.get(position);
        replicas.set(position, null);
        stops.add(CompletableFuture.runAsync(
                () -> {
                    replica.close();
                    await("Ratis has released its folder").until(() -> isFree(folder));
                    folder.close();
                },
                task -> new Thread(task).start()));
    }

    private void awaitStops() {
        stops.forEach(CompletableFuture::join);
        stops.clear();
    }

    /** A closed socket keeps its port until the thread that waits for connections has noticed it. */
    private static boolean isFree(InetSocketAddress address) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(address);
            return true;
        } catch (BindException inUse) {
            return false;
        }
    }

    /**
     * Whether Ratis has released its lock on the folder, which happens shortly after the replica was closed. Between
     * processes, the end of the process releases it.
     */
    private static boolean isFree(DataFolder folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder.raftFolder())) {
            for (Path lock : files.filter(file -> file.endsWith("in_use.lock")).toList()) {
                try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE);
                        FileLock held = channel.tryLock()) {
                    return held != null;
                } catch (OverlappingFileLockException stillHeld) {
                    return false;
                }
            }
            return true;
        }
    }

    void restart(int position) {
        DataFolder folder = openFolder(position + 1, founders.get(position).node());
        folders.set(position, folder);
        replicas.set(position, startReplica(folder, founders.get(position), founders));
    }

    /** Restarts all replicas after {@link #stopAll}. */
    void restartAll() throws IOException {
        IntStream.range(0, replicas.size()).forEach(this::restart);
        startElection();
    }

    /** Restarts all stopped replicas at other addresses, which only their configurations contain. */
    void restartElsewhere() throws IOException {
        List<Peer> moved = new ArrayList<>();
        for (int i = 0; i < founders.size(); i++) {
            folders.set(i, openFolder(i + 1, founders.get(i).node()));
            moved.add(peer(folders.get(i)));
        }
        for (int i = 0; i < founders.size(); i++) {
            replicas.set(i, startReplica(folders.get(i), moved.get(i), founders, moved));
        }
        startElection();
    }

    /** Starts a node with the same name and address, but an empty disk. Returns the peer that has to be admitted. */
    Peer startEmpty(int position) {
        Peer before = founders.get(position);
        DataFolder folder = openFolder(position + 101, before.node());
        folders.set(position, folder);
        Peer self = peer(folder, before.raftAddress());
        replicas.set(position, startReplica(folder, self, List.of()));
        return self;
    }

    /** Starts a further node. Returns the peer that has to be admitted. */
    Peer startNewcomer() {
        DataFolder folder = openFolder(folders.size() + 1, "n" + (folders.size() + 1));
        Peer self = peer(folder);
        folders.add(folder);
        replicas.add(startReplica(folder, self, List.of()));
        return self;
    }

    public static Command register(String service, String id) {
        return Command.newBuilder()
                .setRegister(RegistrationEncoder.of(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setKey(InstanceKey.newBuilder()
                                        .setService(service)
                                        .setId(id))
                                .addEndpoints(Endpoint.newBuilder()
                                        .setName("grpc")
                                        .setProtocol("grpc")
                                        .setHost("10.0.0.1")
                                        .setPort(8080)))
                        .build()))
                .build();
    }

    /** Stops all replicas at the same time. The leader steps down first, so that it waits for no successor. */
    void stopAll() {
        int leader = leader();
        if (leader >= 0) {
            stepDown(replica(leader).division());
        }
        IntStream.range(0, replicas.size()).filter(i -> replicas.get(i) != null).forEach(this::beginStop);
        awaitStops();
    }

    private static void stepDown(RaftServer.Division leader) {
        try {
            leader.getRaftServer()
                    .transferLeadership(new TransferLeadershipRequest(
                            ClientId.randomId(),
                            leader.getId(),
                            leader.getGroup().getGroupId(),
                            0,
                            null,
                            Hang.MILLIS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        stopAll();
    }
}
