// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static org.awaitility.Awaitility.await;

import dev.muster.support.Exit;
import dev.muster.testing.DataFiles;
import dev.muster.testing.Overload;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The types of faults that a run can inject. {@link TestCluster#heal} ends each of them. */
public enum Nemesis {
    /** Sends SIGKILL to the leader. */
    KILL_LEADER,
    /** Sends SIGKILL to a follower. */
    KILL_FOLLOWER,
    /** Sends SIGKILL to a majority of the nodes, including the leader. */
    KILL_MAJORITY,
    /** Sends SIGKILL to all nodes at the same time. */
    KILL_ALL,
    /** Pauses the leader with SIGSTOP. It resumes as a deposed leader. */
    PAUSE_LEADER,
    /** Pauses a follower with SIGSTOP. */
    PAUSE_FOLLOWER,
    /** Partitions the leader from all other nodes. Clients still reach it. */
    ISOLATE_LEADER,
    /** Partitions a follower from all other nodes. Clients still reach it. */
    ISOLATE_FOLLOWER,
    /** Partitions each node from all other nodes. Clients still reach them. */
    ISOLATE_ALL,
    /** Drops the responses of the followers to the leader and to each other. */
    DEAFEN_LEADER,
    /** The host of the leader vanishes for nodes and clients. */
    SILENCE_LEADER,
    /** The host of a follower vanishes for nodes and clients. */
    SILENCE_FOLLOWER,
    /** One connection of a node or a client stays open, and delivers nothing. */
    DEAD_CONNECTION,
    /** The connection that carries entries to a follower is dead, and there is no majority without that follower. */
    DEAD_ENTRY_CONNECTION,
    /** Large messages of the leader reach no follower, as with a wrong MTU. Its heartbeats arrive. */
    LOSE_LARGE_ENTRIES,
    /** Neither nodes nor clients reach the client port of the leader. */
    BLOCK_LEADER_PORT,
    /** One of the two ports of a follower delivers nothing. */
    BLOCK_FOLLOWER_PORT,
    /** Delays all data from other nodes to a follower. */
    SLOW_FOLLOWER,
    /** Simulates packet loss between the nodes. */
    LOSE_PACKETS,
    /** Drops the responses to clients. They have to retry requests that may have been executed. */
    LOSE_REPLIES,
    /** Resets all client connections. */
    RESET_CLIENTS,
    /** Stops and restarts each node in turn. */
    ROLLING_RESTART,
    /** Pauses the leader for nine tenths of the time. */
    STARVE_LEADER,
    /** Each node is stopped for most of the time, as on an overloaded machine. */
    OVERLOAD_ALL,
    /** Limits the open files of the leader to a few more than it has. */
    RUN_OUT_OF_FILES,
    /** Fills the heap of the leader. */
    RUN_OUT_OF_MEMORY,
    /** Shifts the wall clock of the leader forward, and later back. Requires {@code badClocks}. */
    SHIFT_CLOCK,
    /** Replaces the disk of a follower by an empty one. */
    WIPE_FOLLOWER,
    /** Stops a follower until the leader has purged the log that the follower needs. */
    OUTRUN_FOLLOWER,
    /** Partitions a follower until the leader has purged the log that the follower needs. */
    STRAND_FOLLOWER,
    /** Leaves a partial entry at the end of a follower's log. */
    TEAR_TAIL,
    /** Inverts one bit in a file of a follower. */
    FLIP_BIT,
    /** Empties the vote file of a follower. */
    EMPTY_VOTES,
    /** Empties the open log segment of a follower. */
    VANISH_LOG,
    /** The leader loses power, and all data that is not durable. Requires {@code badDisks}. */
    LOSE_POWER,
    /** All nodes lose power at the same time, and all data that is not durable. Requires {@code badDisks}. */
    LOSE_ALL_POWER,
    /** One fsync of the leader's log fails. Requires {@code badDisks}. */
    FAIL_FSYNC,
    /** The disk of the leader is full. Requires {@code badDisks}. */
    FILL_DISK,
    /** Each fsync of the leader takes 300 ms longer. Requires {@code badDisks}. */
    SLOW_DISK,
    /** No fsync of one follower returns. It answers heartbeats, but confirms no entry. Requires {@code badDisks}. */
    HANG_ONE_DISK,
    /** No fsync of any follower returns. Requires {@code badDisks}. */
    HANG_FOLLOWER_DISKS,
    /** No fsync of any node returns. Requires {@code badDisks}. */
    HANG_ALL_DISKS,
    /** Each node reaches only its two neighbours in a ring, which form a majority with it. Requires five nodes. */
    RING;

    private static final int RING_NODES = 5;
    private static final Duration DELAY = Duration.ofMillis(75);

    /** A fault that was injected into a cluster. */
    public interface InjectedFault {
        /** Returns the affected nodes or clients. */
        String target();

        /**
         * Returns the evidence that the fault had an effect. Called at the end of the fault, before the cluster is
         * healed. Fails if the fault has no effect.
         */
        String proof();
    }

    /** Returns the types that this cluster supports. */
    public static List<Nemesis> of(TestCluster cluster) {
        return Stream.of(values())
                .filter(nemesis -> switch (nemesis) {
                    case RING -> cluster.nodes().size() == RING_NODES;
                    case SHIFT_CLOCK -> cluster.node(1).clock().isPresent();
                    case LOSE_POWER,
                            LOSE_ALL_POWER,
                            FAIL_FSYNC,
                            FILL_DISK,
                            SLOW_DISK,
                            HANG_ONE_DISK,
                            HANG_FOLLOWER_DISKS,
                            HANG_ALL_DISKS -> cluster.node(1).disk().isPresent();
                    default -> true;
                })
                .toList();
    }

    /** Returns the type with this title. */
    public static Nemesis fromTitle(String title) {
        return valueOf(title.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /** Returns the name for the output and for options. */
    public String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether a connected majority remains at full speed, so that writes have to go on during the fault. */
    boolean sparesMajority() {
        return switch (this) {
            case KILL_LEADER,
                    KILL_FOLLOWER,
                    PAUSE_LEADER,
                    PAUSE_FOLLOWER,
                    ISOLATE_LEADER,
                    ISOLATE_FOLLOWER,
                    SILENCE_LEADER,
                    SILENCE_FOLLOWER,
                    DEAD_CONNECTION,
                    DEAD_ENTRY_CONNECTION,
                    LOSE_LARGE_ENTRIES,
                    BLOCK_LEADER_PORT,
                    BLOCK_FOLLOWER_PORT,
                    SLOW_FOLLOWER,
                    HANG_ONE_DISK,
                    RESET_CLIENTS,
                    RING -> true;
            default -> false;
        };
    }

    /** Returns whether no write can succeed although all nodes run, so that only their answers can reveal the outage. */
    boolean stopsWrites() {
        return this == ISOLATE_ALL || this == DEAFEN_LEADER || this == HANG_FOLLOWER_DISKS || this == HANG_ALL_DISKS;
    }

    /** Returns whether exactly one node is killed, and keeps its data. */
    boolean killsOneNode() {
        return this == KILL_LEADER || this == KILL_FOLLOWER;
    }

    /** Returns whether a majority of the nodes restarts together. */
    boolean restartsMajority() {
        return this == KILL_MAJORITY || this == KILL_ALL || this == LOSE_ALL_POWER;
    }

    /** Injects the fault into randomly selected nodes. All nodes must serve. */
    InjectedFault inject(TestCluster cluster, Random random) {
        TestNode leader = cluster.awaitLeader();
        List<TestNode> others =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        TestNode follower = others.get(random.nextInt(others.size()));
        return switch (this) {
            case KILL_LEADER -> kill(cluster, List.of(leader));
            case KILL_FOLLOWER -> kill(cluster, List.of(follower));
            case KILL_MAJORITY ->
                kill(
                        cluster,
                        cluster.nodes().size() == 3
                                ? List.of(leader, follower)
                                : List.of(leader, others.get(0), others.get(1)));
            case KILL_ALL -> kill(cluster, cluster.nodes());
            case PAUSE_LEADER -> pause(leader);
            case PAUSE_FOLLOWER -> pause(follower);
            case ISOLATE_LEADER ->
                dropping(cluster, leader.name(), () -> cluster.network().isolate(leader));
            case ISOLATE_FOLLOWER ->
                dropping(cluster, follower.name(), () -> cluster.network().isolate(follower));
            case ISOLATE_ALL -> dropping(cluster, "all", () -> cluster.nodes().forEach(cluster.network()::isolate));
            case DEAFEN_LEADER ->
                dropping(
                        cluster,
                        leader.name(),
                        () -> others.forEach(
                                node -> cluster.network().raftPort(node).drop(TcpProxy.Direction.REPLIES)));
            case SILENCE_LEADER ->
                dropping(cluster, leader.name(), () -> cluster.network().silence(leader));
            case SILENCE_FOLLOWER ->
                dropping(cluster, follower.name(), () -> cluster.network().silence(follower));
            case DEAD_CONNECTION ->
                dropping(
                        cluster,
                        follower.name(),
                        () -> anyPort(cluster, follower, random).killNext(1));
            case DEAD_ENTRY_CONNECTION -> EntryFaults.killConnection(cluster, leader, follower);
            case LOSE_LARGE_ENTRIES -> EntryFaults.loseLargeEntries(cluster, leader, others);
            case BLOCK_LEADER_PORT ->
                dropping(cluster, leader.name(), () -> cluster.network().blockClientPort(leader));
            case BLOCK_FOLLOWER_PORT ->
                dropping(
                        cluster,
                        follower.name(),
                        () -> anyPort(cluster, follower, random).drop(TcpProxy.Direction.REQUESTS));
            case SLOW_FOLLOWER -> slow(cluster, follower);
            case LOSE_PACKETS -> losePackets(cluster);
            case LOSE_REPLIES ->
                dropping(
                        cluster,
                        "clients",
                        () -> cluster.network().clientPorts().forEach(port -> port.drop(TcpProxy.Direction.REPLIES)));
            case RESET_CLIENTS -> reset(cluster);
            case ROLLING_RESTART -> restart(cluster);
            case STARVE_LEADER -> NodeFaults.starve(leader);
            case OVERLOAD_ALL -> overload(cluster.nodes());
            case RUN_OUT_OF_FILES -> NodeFaults.runOutOfFiles(leader);
            case RUN_OUT_OF_MEMORY -> NodeFaults.runOutOfMemory(leader);
            case SHIFT_CLOCK -> NodeFaults.shiftClock(cluster, leader);
            case WIPE_FOLLOWER -> DiskFaults.wipe(follower);
            case OUTRUN_FOLLOWER -> DiskFaults.stopUntilPurged(cluster, follower);
            case STRAND_FOLLOWER -> DiskFaults.partitionUntilPurged(cluster, follower);
            case TEAR_TAIL -> DiskFaults.appendPartialEntry(follower);
            case FLIP_BIT -> DiskFaults.flipBit(follower, random);
            case EMPTY_VOTES -> DiskFaults.emptyFile(follower, DataFiles::voteFile);
            case VANISH_LOG -> DiskFaults.emptyFile(follower, DataFiles::openSegment);
            case LOSE_POWER -> DiskFaults.losePower(List.of(leader));
            case LOSE_ALL_POWER -> DiskFaults.losePower(cluster.nodes());
            case FAIL_FSYNC -> DiskFaults.failFsync(leader);
            case FILL_DISK -> DiskFaults.fill(leader);
            case SLOW_DISK -> DiskFaults.slow(leader);
            case HANG_ONE_DISK -> DiskFaults.hang(List.of(follower));
            case HANG_FOLLOWER_DISKS -> DiskFaults.hang(others);
            case HANG_ALL_DISKS -> DiskFaults.hang(cluster.nodes());
            case RING -> dropping(cluster, "all", () -> cluster.network().ring());
        };
    }

    private static TcpProxy anyPort(TestCluster cluster, TestNode node, Random random) {
        return random.nextBoolean()
                ? cluster.network().raftPort(node)
                : cluster.network().clientPort(node);
    }

    private static InjectedFault kill(TestCluster cluster, List<TestNode> nodes) {
        nodes.forEach(cluster.network()::refuse);
        List<Exit> exits = nodes.parallelStream().map(TestNode::kill).toList();
        return injected(names(nodes), () -> {
            nodes.forEach(node -> require(!node.isUp(), node + " is down"));
            return "ended with " + exits.stream().map(Exit::code).toList();
        });
    }

    private static InjectedFault pause(TestNode node) {
        node.pause();
        return injected(node.name(), () -> {
            require(node.isPaused(), node + " is paused");
            return "was paused";
        });
    }

    private static InjectedFault overload(List<TestNode> nodes) {
        nodes.forEach(Overload::begin);
        return injected(names(nodes), () -> {
            nodes.forEach(node -> require(node.isUp(), node + " runs"));
            return "were stopped again and again";
        });
    }

    private static InjectedFault dropping(TestCluster cluster, String target, Runnable cut) {
        long before = cluster.network().droppedBytes();
        cut.run();
        return injected(
                target,
                () -> awaitEffect(
                                "some data is dropped", () -> cluster.network().droppedBytes() - before)
                        + " bytes lost");
    }

    private static InjectedFault slow(TestCluster cluster, TestNode node) {
        TcpProxy port = cluster.network().raftPort(node);
        port.delay(TcpProxy.Direction.REQUESTS, DELAY);
        return delaying(cluster, node.name());
    }

    private static InjectedFault losePackets(TestCluster cluster) {
        cluster.network().losePackets();
        return delaying(cluster, "all");
    }

    private static InjectedFault delaying(TestCluster cluster, String target) {
        long before = cluster.network().delayedChunks();
        return injected(
                target,
                () -> awaitEffect(
                                "some data is delayed", () -> cluster.network().delayedChunks() - before)
                        + " packets were delayed");
    }

    private static InjectedFault reset(TestCluster cluster) {
        List<TcpProxy> ports = cluster.network().clientPorts();
        int before = ports.stream().mapToInt(TcpProxy::connections).sum();
        ports.forEach(TcpProxy::reset);
        return injected(
                "clients",
                () -> awaitEffect(
                                "clients reconnect",
                                () -> ports.stream()
                                                .mapToLong(TcpProxy::connections)
                                                .sum()
                                        - before)
                        + " new connections");
    }

    private static InjectedFault restart(TestCluster cluster) {
        List<Integer> codes = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            codes.add(node.stop().code());
            node.restart();
        }
        return injected(names(cluster.nodes()), () -> "stopped with " + codes);
    }

    static String names(List<TestNode> nodes) {
        return String.join(",", nodes.stream().map(TestNode::name).toList());
    }

    /** A fault of the network has an effect only when somebody sends, so it lasts until then. */
    private static long awaitEffect(String what, Callable<Long> count) {
        return await("the fault has an effect: " + what)
                .pollDelay(Duration.ZERO)
                .until(count, effects -> effects > 0);
    }

    static void require(boolean happened, String what) {
        if (!happened) {
            throw new AssertionError("the fault had no effect (expected: " + what + ")");
        }
    }

    static InjectedFault injected(String target, Supplier<String> proof) {
        return new InjectedFault() {
            @Override
            public String target() {
                return target;
            }

            @Override
            public String proof() {
                return proof.get();
            }
        };
    }
}
