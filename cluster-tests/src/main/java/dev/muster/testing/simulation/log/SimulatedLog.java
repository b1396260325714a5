// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Settings;
import dev.muster.server.leadership.Fitness;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The replicated log of one cluster: the disks of its members, the links between them, and what is committed. Not thread-safe. */
public final class SimulatedLog {
    /** The shortest election timeout, as in the preset {@code lan}. */
    public static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    /** The longest election timeout. A leader steps down after this time without a majority. */
    public static final Duration ELECTION_TIMEOUT_MAX = ELECTION_TIMEOUT.multipliedBy(2);

    /** The expiry budget would hold leases beyond the times that the checkers expect. */
    public static final Settings WITHOUT_BUDGET =
            Limits.defaultSettings().toBuilder().setExpiryBudgetPercent(100).build();

    private final Scheduler scheduler;
    private final SimulatedNetwork network;
    private final List<Peer> members;
    private final Genesis genesis;
    private final CommittedLog committed;
    private final MajorityRestarts restarts;
    private final Map<String, Disk> disks = new HashMap<>();
    /** The newest process of each member. */
    private final Map<String, RaftNode> processes = new LinkedHashMap<>();

    private final Map<String, Supplier<Fitness>> fitness = new HashMap<>();

    private SimulatedLog(
            Scheduler scheduler,
            SimulatedNetwork network,
            List<Peer> members,
            int featureLevel,
            Settings settings,
            Snapshot first) {
        this.scheduler = scheduler;
        this.network = network;
        this.members = members.stream().sorted(Comparator.comparing(Peer::node)).toList();
        this.genesis = Genesis.newBuilder()
                .setClusterId(new UUID(
                                scheduler.random().nextLong(),
                                scheduler.random().nextLong())
                        .toString())
                .setEpochId(scheduler.random().nextLong())
                .setEpochOrdinal(1)
                .setFeatureLevel(featureLevel)
                .setSettings(settings)
                .build();
        this.committed = new CommittedLog(scheduler, genesis.getClusterId(), first.read());
        this.restarts = new MajorityRestarts(members.size());
        members.forEach(member -> disks.put(member.node(), new Disk(first)));
    }

    /** Creates the log of a new cluster without content. */
    public static SimulatedLog empty(
            Scheduler scheduler, SimulatedNetwork network, List<Peer> members, int featureLevel, Settings settings) {
        return new SimulatedLog(scheduler, network, members, featureLevel, settings, Snapshot.NONE);
    }

    /** Creates the log of a new cluster whose founders have the backup. Its first leader begins a new epoch. */
    public static SimulatedLog restored(
            Scheduler scheduler, SimulatedNetwork network, List<Peer> members, Backup backup) {
        return new SimulatedLog(scheduler, network, members, Limits.FEATURE_LEVEL, WITHOUT_BUDGET, backup.snapshot());
    }

    /** Starts the replica of the member that has the name of the host, with what is on its disk. */
    public SimulatedReplica start(Host host) {
        Disk disk = disks.get(host.name());
        if (disk == null || process(host.name()).isPresent()) {
            throw new IllegalStateException(
                    host + " cannot start (expected: a member without a process, one of " + members + ")");
        }
        boolean hasRun = processes.containsKey(host.name());
        SimulatedReplica replica = new SimulatedReplica(this, host, disk, hasRun ? disk.term : 0);
        replica.addListener(restarts.ofProcess(host.name(), hasRun));
        processes.put(host.name(), replica.raft());
        fitness.put(host.name(), replica::fitness);
        host.onKill(() -> closeConnections(host.name()));
        return replica;
    }

    /** The id that the state has when the first leader has begun the epoch. */
    public String clusterId() {
        return genesis.getClusterId();
    }

    /** The state after all entries that any leader has committed. */
    public RegistryState committedState() {
        return committed.located().state();
    }

    /** Tells the listener of each entry, its events and the new state at the moment of the commit, once. */
    public void addCommitListener(ReplicaListener listener) {
        committed.addListener(listener);
    }

    /** Runs the listener whenever a majority has returned from a common restart. */
    public void onMajorityRestart(Runnable listener) {
        restarts.addListener(listener);
    }

    /** Returns a backup of the committed state. */
    public Backup backup() {
        if (!committedState().clusterId().equals(clusterId())) {
            throw new IllegalStateException("the cluster has no state yet (expected: it has had a leader)");
        }
        return new Backup(committedState());
    }

    /** Fails unless the hashes of the replica's state are those of the committed state at the same index. */
    public void checkStateHash(SimulatedReplica replica) {
        committed.check(replica.node(), replica.located());
    }

    List<Peer> members() {
        return members;
    }

    Fitness fitnessOf(String member) {
        return fitness.getOrDefault(member, () -> Fitness.FIT).get();
    }

    Genesis genesis() {
        return genesis;
    }

    CommittedLog committed() {
        return committed;
    }

    SimulatedNetwork network() {
        return network;
    }

    /** The process of a member, unless it has ended. */
    Optional<RaftNode> process(String member) {
        return Optional.ofNullable(processes.get(member))
                .filter(process -> !process.host().isKilled());
    }

    void onElected(RaftNode leader) {
        scheduler.count("election");
        for (RaftNode other : processes.values()) {
            if (other.isLeader()
                    && other.term() < leader.term()
                    && !other.host().isKilled()) {
                scheduler.count("deposed leader");
                scheduler.trace(other.name(), "is deposed by " + leader.name() + " and does not know it");
            }
        }
    }

    /** Followers take their leader for dead if its host completes no handshake. Has no effect for another member. */
    public void noticeLostHost(String lost) {
        succeed(lost, node -> !network.reaches(lost, node.name()));
    }

    /** Followers that see the connections of their leader close start elections, the one with the longest log first. */
    private void closeConnections(String ended) {
        succeed(ended, node -> network.reaches(ended, node.name()) && network.reaches(node.name(), ended));
    }

    private void succeed(String ended, Predicate<RaftNode> notices) {
        List<RaftNode> witnesses = processes.values().stream()
                .filter(node -> !node.host().isKilled() && node.leader().equals(ended))
                .filter(notices)
                .sorted(Comparator.comparingLong((RaftNode node) -> -node.disk().lastIndex())
                        .thenComparing(RaftNode::name))
                .toList();
        for (int rank = 0; rank < witnesses.size(); rank++) {
            witnesses.get(rank).onLeaderDied(rank);
        }
    }
}
