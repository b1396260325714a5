// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.health.MemberHealthCheck.Probe;
import dev.muster.server.metrics.LinkFault;
import dev.muster.server.raft.gossip.PingReply;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.v1.StatusResponse;
import dev.muster.v1.UnreachablePort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the other members and the links to them: client port, Raft port, MTU, packet loss and log replication. Only the
 * leader reports failures that every node detects. Confined to one thread.
 *
 * <p>A member can pass all its own checks while packets to it are lost, or while it applies no entries. This class reports such
 * faults as events, because metrics would show a lag but not its cause, and because events also reach operators who do not use
 * Prometheus.
 *
 * <p>The client port of a healthy member is called only every 30 seconds, or at once after another call to it has failed. So a
 * failure of that port alone is noticed later than a failure of the whole member.
 */
final class PeerMonitor {
    /** The number of check runs between two status calls to a healthy member that includes its health in its ping replies. */
    static final int STATUS_INTERVAL = 30;

    /** The runs between two large pings on a healthy link. */
    private static final int LARGE_PING_INTERVAL = 10;

    /** The newest observations of one member. */
    private static final class Observations {
        private final PacketLossEstimator roundTrips = new PacketLossEstimator();
        private final LogProgress logProgress = new LogProgress();
        private volatile StatusResponse status = StatusResponse.getDefaultInstance();
        private volatile boolean pingsCarryHealth;
        private volatile boolean hasFailedCall;
        private volatile boolean answersPings = true;
    }

    private final Replica replica;
    private final Function<String, CompletableFuture<StatusResponse>> statusAt;
    private final Function<Peer, CompletableFuture<PingReply>> raftPings;
    private final Map<Peer, Observations> members = new ConcurrentHashMap<>();

    private final MemberHealthCheck clientPorts;
    private final MemberHealthCheck raftPorts;
    private final MemberHealthCheck largePackets;
    private final MemberHealthCheck packetLoss;
    private final MemberHealthCheck logReplication;

    /**
     * Creates a monitor that has not run yet.
     *
     * @param statusAt requests the status at the address of a client port
     * @param raftPings returns the newest ping of a member's Raft port
     * @param largePings sends a ping to that port that needs packets of the full size
     * @param report writes a text to the log of this node and to the event log of the cluster
     */
    PeerMonitor(
            Replica replica,
            Function<String, CompletableFuture<StatusResponse>> statusAt,
            Function<Peer, CompletableFuture<PingReply>> raftPings,
            Function<Peer, CompletableFuture<?>> largePings,
            Consumer<String> report) {
        this.replica = replica;
        this.statusAt = statusAt;
        this.raftPings = raftPings;
        String self = replica.node();
        this.clientPorts = new MemberHealthCheck(
                "HOST_GREY",
                new Probe(
                        this::requestStatus,
                        peer -> "node " + peer.node() + " has not answered at " + peer.clientAddress(),
                        peer -> "node " + peer.node() + " answers again",
                        this::statusInterval),
                this::isLeader,
                report);
        this.raftPorts = new MemberHealthCheck(
                "LINK_DOWN",
                new Probe(
                        this::ping,
                        peer -> self + " has not reached " + raftPort(peer),
                        peer -> self + " reaches " + raftPort(peer) + " again"),
                () -> true,
                report);
        this.largePackets = new MemberHealthCheck(
                "LINK_MTU",
                new Probe(
                        largePings,
                        peer -> "the MTU is probably wrong: small packets of " + self + " reach " + raftPort(peer)
                                + ", but large packets have not",
                        peer -> "large packets of " + self + " reach " + raftPort(peer) + " again",
                        peer -> LARGE_PING_INTERVAL),
                () -> true,
                report);
        this.packetLoss = new MemberHealthCheck(
                "LINK_LOSSY",
                new Probe(
                        this::checkRoundTrips,
                        peer -> "many answers to " + self + " from " + raftPort(peer) + " have been late",
                        peer -> "answers to " + self + " from " + raftPort(peer) + " are in time"),
                () -> true,
                report);
        this.logReplication = new MemberHealthCheck(
                "LOG_STALLED",
                new Probe(
                        this::checkLog,
                        peer -> "the log of node " + peer.node() + " has not advanced",
                        peer -> "the log of node " + peer.node() + " advances"),
                this::isLeader,
                report);
    }

    /**
     * Runs all checks once. If the client port of a member does not answer, only the MTU is checked, and only while
     * pings arrive, so that a stopped member is reported as one failure.
     */
    void run() {
        List<Peer> others = others();
        members.keySet().retainAll(others);
        clientPorts.run(others);
        raftPorts.run(clientPorts.passing());
        clientPorts.failing().forEach(this::observeRaftPort);
        // A wrong MTU can also block the connection to the client port.
        largePackets.run(Stream.concat(raftPorts.passing().stream(), answeringOnlyPings())
                .toList());
        packetLoss.run(raftPorts.passing());
        logReplication.run(raftPorts.passing());
    }

    /** The ports of other members that do not answer this node. */
    List<UnreachablePort> unreachable() {
        List<Peer> raft = new ArrayList<>(raftPorts.failing());
        raft.addAll(largePackets.failing());
        clientPorts.failing().stream()
                .filter(peer -> !observations(peer).answersPings)
                .forEach(raft::add);
        return Stream.concat(
                        clientPorts.failing().stream().map(peer -> port(peer, peer.clientAddress(), false)),
                        raft.stream().map(peer -> port(peer, peer.raftAddress(), true)))
                .toList();
    }

    /** The links that carry only some traffic. A member that answers at neither port has probably stopped. */
    Stream<LinkFault> linkFaults() {
        return Stream.of(
                        answeringOnlyPings().map(peer -> new LinkFault(peer.node(), LinkFault.Traffic.CLIENT_PORT)),
                        raftPorts.failing().stream()
                                .map(peer -> new LinkFault(peer.node(), LinkFault.Traffic.RAFT_PORT)),
                        largePackets.failing().stream()
                                .map(peer -> new LinkFault(peer.node(), LinkFault.Traffic.LARGE_PACKETS)))
                .flatMap(faults -> faults);
    }

    /** The problems that stop large writes, one sentence each. */
    List<String> urgentWarnings() {
        return largePackets.problems().stream()
                .map(problem -> problem + "; compare the MTU of both hosts and of the network between them")
                .toList();
    }

    private Stream<Peer> answeringOnlyPings() {
        return clientPorts.failing().stream().filter(peer -> observations(peer).answersPings);
    }

    private void observeRaftPort(Peer peer) {
        Observations seen = observations(peer);
        var _ = raftPings.apply(peer).whenComplete((reply, failure) -> seen.answersPings = failure == null);
    }

    /** The problems of members that answer, one sentence each. */
    List<String> warnings() {
        return Stream.of(packetLoss, logReplication)
                .flatMap(probe -> probe.problems().stream())
                .toList();
    }

    /** The duration of a small write to disk in milliseconds, for each member that serves, by node name. */
    Map<String, Integer> diskMillis() {
        return clientPorts.passing().stream()
                .map(peer -> observations(peer).status)
                .filter(status -> status.getReady() && status.getGrey().isEmpty())
                .collect(Collectors.toMap(StatusResponse::getNode, StatusResponse::getDiskMillis, (a, b) -> a));
    }

    /** The last reported heap size of each other member; 0 for a member that has reported none. */
    List<Long> heapBytes() {
        return others().stream()
                .map(peer -> observations(peer).status.getHeapBytes())
                .toList();
    }

    private List<Peer> others() {
        return replica.members().stream()
                .filter(peer -> !peer.node().equals(replica.node()))
                .toList();
    }

    /**
     * Returns the number of check runs between two status calls to the member; status calls cost much more than pings. The result
     * is 1 while the Raft port does not answer, to tell a broken link from a stopped member, and while the member is degraded or
     * a call to it has failed. It is also 1 for a member whose ping replies include no health, because the check of log
     * replication needs its applied index.
     */
    private int statusInterval(Peer peer) {
        Observations seen = observations(peer);
        if (seen.hasFailedCall
                || !seen.status.getGrey().isEmpty()
                || !raftPorts.passing().contains(peer)) {
            return 1;
        }
        return seen.pingsCarryHealth ? STATUS_INTERVAL : 1;
    }

    /** Makes the next run check the client port of the member, because another call to that port has failed. Thread-safe. */
    void onCallFailed(Peer peer) {
        observations(peer).hasFailedCall = true;
    }

    private CompletableFuture<?> requestStatus(Peer peer) {
        Observations seen = observations(peer);
        seen.hasFailedCall = false;
        return statusAt.apply(peer.clientAddress()).thenAccept(status -> seen.status = status);
    }

    private CompletableFuture<?> ping(Peer peer) {
        Observations seen = observations(peer);
        return raftPings
                .apply(peer)
                .whenComplete((reply, failure) -> seen.answersPings = failure == null)
                .thenAccept(reply -> {
                    seen.roundTrips.add(reply.roundTrip());
                    seen.pingsCarryHealth = reply.health().isPresent();
                    reply.health().ifPresent(health -> seen.status = health);
                });
    }

    private CompletableFuture<?> checkRoundTrips(Peer peer) {
        int late = observations(peer).roundTrips.late();
        return result(
                late < PacketLossEstimator.LOSS_THRESHOLD,
                late + " of " + PacketLossEstimator.CAPACITY
                        + "; the network loses packets, or one of the nodes is overloaded");
    }

    private CompletableFuture<?> checkLog(Peer peer) {
        long applied = observations(peer).status.getAppliedIndex();
        long committed = replica.progress().commitIndex();
        return result(
                observations(peer).logProgress.advances(applied, committed),
                "it has applied log entry " + applied + " of " + committed);
    }

    private static CompletableFuture<?> result(boolean success, String problem) {
        return success
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new IllegalStateException(problem));
    }

    private Observations observations(Peer peer) {
        return members.computeIfAbsent(peer, added -> new Observations());
    }

    private boolean isLeader() {
        return replica.leadership().leads();
    }

    private static String raftPort(Peer peer) {
        return peer.node() + " at " + peer.raftAddress() + " (Raft)";
    }

    private static UnreachablePort port(Peer peer, String address, boolean raft) {
        return UnreachablePort.newBuilder()
                .setNode(peer.node())
                .setAddress(address)
                .setRaft(raft)
                .build();
    }
}
