// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.client.BackupNeed;
import dev.muster.client.BackupNeeds;
import dev.muster.client.ClusterAdmin;
import dev.muster.client.JoinStep;
import dev.muster.client.LeaseStatus;
import dev.muster.client.Member;
import dev.muster.client.MemoryQuota;
import dev.muster.client.MemoryUse;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeRole;
import dev.muster.client.NodeStatus;
import dev.muster.client.Position;
import dev.muster.client.StateHash;
import dev.muster.client.TakenSnapshot;
import dev.muster.client.UnreachablePort;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** The nodes of {@link FakeMuster}. They return the answers that a test sets. Not thread-safe. */
public final class FakeCluster implements ClusterAdmin {
    public static final Position POSITION = new Position(0xfeed_beefL, 1, 812);

    public final List<NodeAnswer<NodeStatus>> status = new ArrayList<>();
    /** Further nodes that answer, but are not among the endpoints of the command. */
    public final List<NodeAnswer<NodeStatus>> elsewhere = new ArrayList<>();

    public final List<Member> members = new ArrayList<>();
    public final Map<String, NodeAnswer<TakenSnapshot>> snapshots = new HashMap<>();
    /** The answers of successive calls. The last one is repeated. */
    public final Deque<List<NodeAnswer<StateHash>>> hashes = new ArrayDeque<>();

    public final List<String> transfers = new ArrayList<>();
    /** The answers of the next calls that add a member. */
    public final Deque<JoinStep> steps = new ArrayDeque<>();
    /** How many of these calls get no answer first. */
    public int lostAnswers;
    /** How often a single node was asked for its status. */
    public int statusQueries;

    /** Whether the nodes say that they run in development mode. */
    public boolean isTemporary;

    /** Returns the answer of a node that is the only member of its cluster. */
    public static NodeAnswer<NodeStatus> alone(int port) {
        return NodeAnswer.of(
                address(port),
                status(
                        "c-1",
                        "a",
                        NodeRole.LEADER,
                        "a",
                        true,
                        "",
                        1,
                        1,
                        "",
                        List.of(),
                        List.of(),
                        List.of(member("a", port))));
    }

    public static NodeAnswer<NodeStatus> leader(String node, int port) {
        return NodeAnswer.of(address(port), status(node, NodeRole.LEADER, "a", true));
    }

    public static NodeAnswer<NodeStatus> follower(String node, int port) {
        return NodeAnswer.of(address(port), status(node, NodeRole.FOLLOWER, "a", true));
    }

    public static NodeAnswer<NodeStatus> supporting(String node, int port, int active, int supported) {
        return NodeAnswer.of(address(port), status("c-1", node, NodeRole.FOLLOWER, "a", true, "", active, supported));
    }

    public static <T> NodeAnswer<T> down(int port) {
        return NodeAnswer.failed(address(port), unavailable("connection refused"));
    }

    public static MusterException unavailable(String detail) {
        return new MusterException(MusterException.Reason.UNAVAILABLE, MusterException.Fate.NOT_APPLIED, detail);
    }

    public static String address(int port) {
        return "127.0.0.1:" + port;
    }

    public static NodeStatus status(String node, NodeRole role, String leader, boolean ready) {
        return status("c-1", node, role, leader, ready);
    }

    public static NodeStatus status(String cluster, String node, NodeRole role, String leader, boolean ready) {
        return status(cluster, node, role, leader, ready, "");
    }

    public static NodeStatus status(
            String cluster, String node, NodeRole role, String leader, boolean ready, String grey) {
        return status(cluster, node, role, leader, ready, grey, 6, 6);
    }

    /** A node that also reports the members and its problems. */
    public static NodeAnswer<NodeStatus> telling(
            String node, int port, String notReady, List<UnreachablePort> ports, List<String> warnings) {
        List<Member> members = List.of(member("a", 7440), member("b", 7450), member("c", 7460));
        NodeRole role = node.equals("a") ? NodeRole.LEADER : NodeRole.FOLLOWER;
        return NodeAnswer.of(
                address(port),
                status("c-1", node, role, "a", notReady.isEmpty(), "", 6, 6, notReady, ports, warnings, members));
    }

    /** Returns the same answer of a node that runs another release and supports another feature level. */
    public static NodeAnswer<NodeStatus> upgraded(NodeAnswer<NodeStatus> node, String version, int supported) {
        return running(node, version, node.answer().orElseThrow().featureLevel(), supported);
    }

    /** Returns the same answer of a node with this release and these feature levels. */
    public static NodeAnswer<NodeStatus> running(
            NodeAnswer<NodeStatus> node, String version, int active, int supported) {
        NodeStatus status = node.answer().orElseThrow();
        return NodeAnswer.of(
                node.endpoint(),
                new NodeStatus(
                        status.position(),
                        status.age(),
                        status.clusterId(),
                        status.node(),
                        status.storageId(),
                        status.role(),
                        status.term(),
                        status.leader(),
                        status.leaderAddress(),
                        status.ready(),
                        status.grey(),
                        status.diskTime(),
                        status.appliedIndex(),
                        status.commitIndex(),
                        status.snapshotIndex(),
                        status.services(),
                        status.instances(),
                        status.leases(),
                        status.sessions(),
                        status.watches(),
                        status.heldLeases(),
                        status.uptime(),
                        version,
                        active,
                        supported,
                        status.notReady(),
                        status.unreachablePorts(),
                        status.warnings(),
                        status.members()));
    }

    private static Member member(String node, int port) {
        return new Member(node, "s-" + node, address(port), address(port + 1), node.equals("a"));
    }

    private static NodeStatus status(
            String cluster,
            String node,
            NodeRole role,
            String leader,
            boolean ready,
            String grey,
            int active,
            int supported) {
        return status(cluster, node, role, leader, ready, grey, active, supported, "", List.of(), List.of(), List.of());
    }

    private static NodeStatus status(
            String cluster,
            String node,
            NodeRole role,
            String leader,
            boolean ready,
            String grey,
            int active,
            int supported,
            String notReady,
            List<UnreachablePort> ports,
            List<String> warnings,
            List<Member> members) {
        return new NodeStatus(
                POSITION,
                Duration.ofMillis(12),
                cluster,
                node,
                "s-" + node,
                role,
                3,
                leader,
                leader.isEmpty() ? "" : "127.0.0.1:7440",
                ready,
                grey,
                Duration.ofMillis(4),
                1_001,
                1_002,
                900,
                2,
                5,
                4,
                3,
                1,
                0,
                Duration.ofSeconds(7_384),
                "0.8.0",
                active,
                supported,
                notReady,
                ports,
                warnings,
                members);
    }

    public static NodeAnswer<StateHash> hash(String node, int port, long revision, long hash) {
        Position position = new Position(POSITION.epochId(), POSITION.epochOrdinal(), revision);
        return NodeAnswer.of(address(port), new StateHash(node, position, hash));
    }

    @Override
    public List<NodeAnswer<NodeStatus>> status() {
        return List.copyOf(status);
    }

    @Override
    public NodeStatus status(String endpoint) {
        statusQueries++;
        return get(Stream.concat(status.stream(), elsewhere.stream())
                .filter(node -> node.endpoint().equals(endpoint))
                .findFirst()
                .orElseThrow());
    }

    /** Has had no change that a backup could lack. */
    @Override
    public Optional<BackupNeed> backupNeed() {
        return Optional.of(new BackupNeed(POSITION, 0, true, 0, false, 0, 0, false));
    }

    @Override
    public Optional<BackupNeed> backupNeed(String endpoint) {
        return backupNeed();
    }

    @Override
    public Optional<BackupNeeds> backupNeeds() {
        return backupNeed().map(need -> new BackupNeeds(need, Optional.of(new BackupNeeds.Access(0, 0)), isTemporary));
    }

    @Override
    public Optional<BackupNeeds> backupNeeds(String endpoint) {
        return backupNeeds();
    }

    @Override
    public List<Member> members() {
        return List.copyOf(members);
    }

    @Override
    public JoinStep addMember(String node) {
        if (lostAnswers > 0) {
            lostAnswers--;
            throw new MusterException(
                    MusterException.Reason.UNKNOWN_OUTCOME, MusterException.Fate.UNKNOWN, "no answer in time");
        }
        JoinStep step = steps.remove();
        if (step == JoinStep.MEMBER) {
            members.add(new Member(node, "s-" + node, "", "", false));
        }
        return step;
    }

    @Override
    public JoinStep replaceMember(String replaced, String node) {
        JoinStep step = addMember(node);
        if (step == JoinStep.MEMBER) {
            removeMember(replaced);
        }
        return step;
    }

    @Override
    public void removeMember(String node) {
        members.removeIf(member -> member.node().equals(node));
    }

    @Override
    public String transferLeadership(String node) {
        transfers.add(node);
        return node.isEmpty() ? "b" : node;
    }

    @Override
    public int finishUpgrade() {
        return 2;
    }

    @Override
    public TakenSnapshot takeSnapshot(String endpoint) {
        return get(Objects.requireNonNull(snapshots.get(endpoint), endpoint));
    }

    @Override
    public List<NodeAnswer<StateHash>> stateHashes() {
        return hashes.size() > 1 ? hashes.remove() : hashes.element();
    }

    @Override
    public StateHash stateHash(String endpoint) {
        return get(stateHashes().stream()
                .filter(node -> node.endpoint().equals(endpoint))
                .findFirst()
                .orElseThrow());
    }

    private static <T> T get(NodeAnswer<T> answer) {
        return answer.answer().orElseThrow(() -> answer.failure().orElseThrow());
    }

    /** Is 99 % full. */
    @Override
    public MemoryQuota quota() {
        return new MemoryQuota(100 << 20, 99 << 20, false, 400 << 20, List.of());
    }

    @Override
    public long setNamespaceQuota(String namespace, long bytes) {
        return quota().usedBytes();
    }

    @Override
    public MemoryQuota setQuota(long bytes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemoryUse memoryUse() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Stream<LeaseStatus> leases() {
        throw new UnsupportedOperationException();
    }

    @Override
    public OptionalInt renewLease(long lease) {
        throw new UnsupportedOperationException();
    }
}
