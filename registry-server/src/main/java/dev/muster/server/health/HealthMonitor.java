// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.core.RegistryState;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.FetchDigestsResponse;
import dev.muster.internal.v1.SetQuota;
import dev.muster.internal.v1.Stamp;
import dev.muster.reserved.NodeWarnings;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.leadership.Evidence;
import dev.muster.server.leadership.Fitness;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.memory.DefaultQuota;
import dev.muster.server.memory.Heap;
import dev.muster.server.memory.MemoryMonitor;
import dev.muster.server.memory.MemoryWarnings;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.problem.Causes;
import dev.muster.server.raft.RaftReplica;
import dev.muster.server.raft.replication.CommitStall;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.StateHashAt;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.DiskProbe;
import dev.muster.server.storage.DiskSpace;
import dev.muster.server.storage.StorageException;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.Fatal;
import dev.muster.server.task.TaskFailureListener;
import dev.muster.server.task.ThreadEventLoop;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.StatusResponse;
import dev.muster.v1.UnreachablePort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the health checks of a node periodically and connects them to the components that react. {@link #start} and
 * {@link #close} must not run concurrently.
 */
public final class HealthMonitor implements AutoCloseable {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STATE_COMPARISON_INTERVAL = Duration.ofSeconds(10);

    /**
     * The number of check runs between two calls of a node to its own client port. A node that stops serving clients makes the first
     * call at once.
     */
    private static final int SELF_CALL_INTERVAL = 5;

    /** How long a node with a diverged state waits for its last report to be sent. The process exits afterwards in any case. */
    private static final Duration LAST_REPORT_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The components that this monitor checks and updates.
     *
     * @param clientPortProblem why no majority reaches the client port of this node, while it leads
     * @param warnings what an operator should know of the configuration of the node
     * @param expiryWarning says that the certificate of the node expires soon
     */
    public record Dependencies(
            ServerConfig config,
            DataFolder folder,
            RaftReplica replica,
            NodeHealth health,
            NodeMetrics metrics,
            PeerCalls calls,
            NodeReports reports,
            Fatal fatal,
            MemoryMonitor memory,
            Supplier<Optional<String>> clientPortProblem,
            Supplier<List<String>> warnings,
            Supplier<Optional<String>> expiryWarning) {}

    private final Dependencies node;
    private final EventLoop loop;
    /** Runs everything that accesses the disk, because a hung disk blocks its thread. */
    private final EventLoop diskLoop;

    private final PeerMonitor peers;

    // The latest evidence of low disk space and of a slow disk. It is kept to produce warnings, because these faults
    // also occur on a follower, where nothing else reports them.
    private volatile Optional<Evidence> lowSpace = Optional.empty();
    private Optional<Evidence> slowness = Optional.empty();

    private HealthMonitor(Dependencies node, TaskFailureListener failures) {
        this.node = node;
        this.loop = new ThreadEventLoop("watch-self", failures);
        this.diskLoop = new ThreadEventLoop("watch-disk", failures);
        this.peers = new PeerMonitor(
                node.replica,
                node.calls::status,
                node.replica::newestPing,
                node.replica::sendLargePing,
                node.reports::add);
    }

    /**
     * Starts the periodic checks.
     *
     * @param address host:port at which other nodes reach the client port of this node
     */
    public static HealthMonitor start(
            Dependencies node, DiskSpace space, String address, TaskFailureListener failures) {
        HealthMonitor monitor = new HealthMonitor(node, failures);
        monitor.scheduleChecks(space, address);
        return monitor;
    }

    private void scheduleChecks(DiskSpace space, String address) {
        Reactions reactions = new Reactions();
        DiskSpaceMonitor diskSpace = new DiskSpaceMonitor(space, reactions, evidence -> {
            lowSpace = evidence;
            node.replica.observe(StepDownReason.LOW_DISK_SPACE, evidence);
        });
        DiskProbe diskProbe = new DiskProbe(node.folder.probeFile(), diskLoop::nanos);
        SelfProbe selfProbe = new SelfProbe(
                List.of(
                        new HealthCheck(
                                "the disk of " + node.config.data() + " has not completed a write",
                                () -> CompletableFuture.runAsync(diskProbe::run, diskLoop)
                                        .thenRun(() -> node.health.setDiskMillis(diskProbe.latencyMillis()))),
                        new HealthCheck(
                                        "this node has not answered at " + address,
                                        () -> node.calls.status(address),
                                        () -> SELF_CALL_INTERVAL)
                                .provenBy(node.health::takeClientServed)),
                reactions,
                evidence -> node.replica.observe(StepDownReason.FAILED_SELF_CHECK, evidence));
        SlowDiskCheck slowDisk = new SlowDiskCheck(diskProbe::latencyMillis, node.reports::add);
        StateComparison stateComparison = new StateComparison(node.folder.identity(), reactions, diskLoop);
        DefaultQuota quota = new DefaultQuota(this::propose, loop::nanos);
        Runnable checkMemory = () ->
                node.health.setMemory(quota.run(node.replica.state(), isLeader(), Heap.measure(), peers.heapBytes()));
        loop.execute(checkMemory);
        loop.execute(() -> node.replica.answerPingsWith(this::healthForPeers));
        diskLoop.every(CHECK_INTERVAL, () -> {
            DiskSpace.Measurement measured = diskSpace.check();
            node.metrics.onDiskMeasured(measured.free(), measured.reserve());
        });
        diskLoop.every(STATE_COMPARISON_INTERVAL, stateComparison::start);
        loop.every(CHECK_INTERVAL, () -> {
            selfProbe.run();
            peers.run();
            checkMemory.run();
            slowness = slowDisk.check(isLeader(), peers.diskMillis());
            publishFindings();
            node.replica.observeUnreachable(peers.unreachable().stream()
                    .filter(port -> !port.getRaft())
                    .map(UnreachablePort::getNode)
                    .collect(Collectors.toSet()));
            node.replica.observe(StepDownReason.SLOW_DISK, slowness);
        });
    }

    /** The fields of the status that other members read. */
    private StatusResponse healthForPeers() {
        Fitness fitness = node.replica.fitness();
        return StatusResponse.newBuilder()
                .setNode(node.replica.node())
                .setReady(node.health.notReady(node.replica).isEmpty())
                .setGrey(node.health.degradedBecause())
                .setDiskMillis(node.health.diskMillis())
                .addAllLeaderFaults(fitness.faults())
                .addAllRecentLeaderFaults(fitness.recentFaults())
                .setAppliedIndex(node.replica.progress().appliedIndex())
                .setHeapBytes(node.health.memory().heap().maxBytes())
                .build();
    }

    private void publishFindings() {
        CommitStall commits = node.replica.commitStall();
        LeaderFindings leader = new LeaderFindings(node.replica.node(), commits, node.clientPortProblem.get());
        node.health.setStalled(commits.problem());
        node.health.setFindings(findings(leader));
        node.metrics
                .raft()
                .onLinksChecked(
                        Stream.concat(peers.linkFaults(), leader.linkFaults()).toList(), commits.waited());
    }

    private HealthWarnings findings(LeaderFindings leader) {
        RegistryState state = node.replica.state();
        NodeProblems problems =
                new NodeProblems(node.replica.node(), node.health.findings().problems(), System.currentTimeMillis());
        problems.addNotServing(node.health.notReady(node.replica), node.health.degradedBecause());
        problems.addUnreachable(peers.unreachable());
        List<String> all = new ArrayList<>();
        List<String> urgent = new ArrayList<>();
        for (CheckWarnings check : List.of(
                CheckWarnings.of("configuration", false, node.warnings.get()),
                new CheckWarnings(
                        "certificate",
                        ProblemKind.PROBLEM_KIND_CREDENTIAL_EXPIRES,
                        false,
                        node.expiryWarning.get().stream().toList()),
                CheckWarnings.of(
                        Causes.ACCESS,
                        true,
                        isLeader() ? OpenAccessWarning.of(node.config.tls().mode(), state) : List.of()),
                CheckWarnings.of("members", false, peers.warnings()),
                CheckWarnings.of(
                        "slow-disk",
                        false,
                        slowness.stream()
                                .map(disk -> NodeWarnings.UNFIT + disk.description())
                                .toList()),
                new CheckWarnings(
                        "quota",
                        ProblemKind.PROBLEM_KIND_QUOTA,
                        true,
                        MemoryWarnings.ofQuotas(state, node.health.memory(), isLeader())),
                CheckWarnings.of("heap", true, MemoryWarnings.ofHeap(state, node.health.memory())),
                CheckWarnings.of("memory", true, node.memory.warning().stream().toList()),
                CheckWarnings.of("leader", true, leader.warnings()),
                CheckWarnings.of("packets", true, peers.urgentWarnings()),
                diskSpaceWarnings())) {
            all.addAll(check.texts());
            urgent.addAll(check.isUrgent() ? check.texts() : List.of());
            problems.add(check);
        }
        return new HealthWarnings(peers.unreachable(), all, urgent, problems.list());
    }

    private CheckWarnings diskSpaceWarnings() {
        boolean leads = isLeader();
        return new CheckWarnings(
                "disk-space",
                leads ? ProblemKind.PROBLEM_KIND_WRITES_FAIL : ProblemKind.PROBLEM_KIND_NODE_WARNING,
                true,
                lowSpace.stream()
                        .map(low -> (leads ? NodeWarnings.REFUSES_WRITES : NodeWarnings.UNFIT) + low.description())
                        .toList());
    }

    private void propose(SetQuota quota) {
        var _ = node.replica.submit(Command.newBuilder()
                .setStamp(Stamp.newBuilder().setNode(node.replica.node()))
                .setSetQuota(quota)
                .build());
    }

    private boolean isLeader() {
        return node.replica.leadership().leads();
    }

    @Override
    public void close() {
        loop.close();
        diskLoop.close();
    }

    /** Applies the decisions of the checks to the components of the node. */
    private final class Reactions implements DiskSpaceMonitor.Node, SelfProbe.Node, StateComparison.Node {
        @Override
        public void rejectWrites(Optional<String> reason) {
            node.replica.rejectWrites(reason);
        }

        @Override
        public void setDegraded(Optional<String> reason) {
            node.health.setDegraded(reason);
        }

        @Override
        public void compared(int differing) {
            node.metrics.onStatesCompared(differing);
        }

        @Override
        public void report(String text) {
            node.reports.add(text);
        }

        @Override
        public void end(String reason) {
            node.fatal.end(Fatal.Cause.LOG_IO, reason, new IllegalStateException(reason));
        }

        @Override
        public List<Peer> members() {
            return node.replica.members();
        }

        @Override
        public List<StateHashAt> stateHashes() {
            return node.replica.stateHashes();
        }

        @Override
        public CompletableFuture<FetchDigestsResponse> fetchStateHashes(Peer member) {
            return node.calls.fetchDigests(member.clientAddress()).whenComplete((hashes, failure) -> {
                if (failure != null) {
                    peers.onCallFailed(member);
                }
            });
        }

        /**
         * Quarantines the data folder, reports the reason and exits. The quarantine comes first, so that no later start uses the data,
         * even if the process is killed now.
         */
        @Override
        public void leave(String reason) {
            try {
                node.folder.quarantine(reason);
            } catch (StorageException e) {
                end(e.getMessage() + "; " + reason);
                return;
            }
            var _ = node.reports
                    .send(reason)
                    .orTimeout(LAST_REPORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((sent, timeout) ->
                            node.fatal.end(Fatal.Cause.STATE_DIFFERS, reason, new IllegalStateException(reason)));
        }
    }
}
