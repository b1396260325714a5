// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.gossip;

import com.google.common.primitives.Longs;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.internal.v1.PeerView;
import dev.muster.internal.v1.PortComplaint;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Pings the Raft ports of all other members. {@link #run} is called once a second, which keeps idle connections open to
 * each member: elections need them, see {@link RaftPortPinger}. Health checks use the results. Thread-safe.
 */
public final class MemberGossip implements AutoCloseable {
    /** While the members answer quickly, only one of this many pings tries a new connection. */
    private static final int PINGS_PER_CONNECT = 5;

    /**
     * The round trip below which an answer counts as quick. A slower one suggests packet loss: the next
     * {@link #CONNECTS_AFTER_DELAY} pings then all open a connection, because more packets reveal a loss sooner.
     */
    private static final Duration QUICK = Duration.ofMillis(150);

    private static final int CONNECTS_AFTER_DELAY = 20;

    /** The payload of a large ping. It exceeds a jumbo frame. */
    private static final int LARGE_BYTES = 10_000;

    /** The timeout of a large ping. It is short enough that a single dead connection does not fail a health check. */
    private static final Duration LARGE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration COMPLAINT_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The timeout of a restart notice. It equals that of an ordinary ping, because nodes that have just started answer
     * slowly.
     */
    private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(4);

    /**
     * The timeout of messages sent during congestion. It is long because a timeout discards connections, and new TLS
     * handshakes would add to the congestion.
     */
    private static final Duration CONGESTION_TIMEOUT = Duration.ofSeconds(8);

    /** A member whose last answer is older than this gets an additional ping on an open connection. */
    static final Duration OVERDUE = Duration.ofSeconds(2);

    /** The answer to a ping that was sent at this monotonic time. */
    public record Answer(long sent, PingReply reply) {}

    @GuardedBy("this")
    private long runs;

    @GuardedBy("this")
    private long connectsUntil;

    @GuardedBy("this")
    private final Map<Peer, CompletableFuture<PingReply>> overduePings = new HashMap<>();

    private final LongSupplier nanos;
    private final RaftPortPinger ports;

    /**
     * Separate connections for large pings. A lost large ping blocks its connection, so it must not use those that
     * elections need.
     */
    private final PeerConnector largeConnections;

    private final RaftPortPinger largePings;
    private volatile List<String> reached = List.of();
    private final Supplier<List<Peer>> others;
    private final Map<Peer, CompletableFuture<PingReply>> newest = new ConcurrentHashMap<>();
    private final Map<Peer, Answer> answers = new ConcurrentHashMap<>();

    public MemberGossip(PeerConnector connector, Supplier<List<Peer>> others, LongSupplier nanos) {
        this.nanos = nanos;
        this.ports = new RaftPortPinger(connector);
        this.largeConnections = new PeerConnector(connector.security());
        this.largePings = new RaftPortPinger(largeConnections);
        this.others = others;
    }

    /** Starts a ping of each member, unless the last one is still waiting for its answer. */
    public synchronized void run() {
        List<Peer> members = others.get();
        newest.keySet().retainAll(members);
        answers.keySet().retainAll(members);
        overduePings.keySet().retainAll(members);
        runs++;
        reached = newest.entrySet().stream()
                .filter(ping -> wasAnswered(ping.getValue()))
                .map(ping -> ping.getKey().node())
                .toList();
        if (!newest.values().stream().allMatch(MemberGossip::wasQuick)) {
            connectsUntil = runs + CONNECTS_AFTER_DELAY;
        }
        boolean connects = runs < connectsUntil || runs % PINGS_PER_CONNECT == 0;
        for (Peer member : members) {
            newest.compute(member, (peer, last) -> {
                if (last != null && !last.isDone()) {
                    return last;
                }
                return remember(
                        peer, nanos.getAsLong(), connects ? connectAndPing(peer) : ports.ping(peer.raftAddress()));
            });
            pingIfOverdue(member);
        }
    }

    /**
     * Pings the member on an open connection if its last answer is overdue. An ordinary ping also tests new
     * connections, and fails if a firewall, DNS or a lack of file descriptors prevents them. A leader has to know the
     * health of the member even then, because a leadership transfer needs only the open connections.
     */
    @GuardedBy("this")
    private void pingIfOverdue(Peer member) {
        long now = nanos.getAsLong();
        CompletableFuture<PingReply> last = overduePings.get(member);
        boolean isRecent = lastAnswer(member)
                .filter(answer -> now - answer.sent() < OVERDUE.toNanos())
                .isPresent();
        if (!isRecent && (last == null || last.isDone())) {
            ports.pingIfConnected(member.raftAddress())
                    .ifPresent(ping -> overduePings.put(member, remember(member, now, ping)));
        }
    }

    private CompletableFuture<PingReply> remember(Peer member, long sent, CompletableFuture<PingReply> ping) {
        var _ = ping.thenAccept(reply -> answers.merge(
                member, new Answer(sent, reply), (known, added) -> sent - known.sent() < 0 ? known : added));
        return ping;
    }

    /** The last answer of this member, however old. */
    public Optional<Answer> lastAnswer(Peer member) {
        return Optional.ofNullable(answers.get(member));
    }

    private static boolean wasAnswered(CompletableFuture<PingReply> ping) {
        return ping.isDone() && !ping.isCompletedExceptionally();
    }

    private static boolean wasQuick(CompletableFuture<PingReply> ping) {
        return wasAnswered(ping) && ping.join().roundTrip().compareTo(QUICK) < 0;
    }

    /**
     * Returns the result of the newest ping of this member, which may still be running. Starts a ping if there was
     * none. The future fails if the member does not answer.
     */
    public CompletableFuture<PingReply> newest(Peer member) {
        return newest.computeIfAbsent(member, this::connectAndPing);
    }

    /** The names of the members that had answered their pings at the last run. */
    public List<String> reached() {
        return reached;
    }

    /** Sends a ping that is large enough to fill whole packets. Fails if the member does not answer. */
    public CompletableFuture<?> large(Peer member) {
        return largePings.ask(member.raftAddress(), PingRequestType.LARGE, new byte[LARGE_BYTES], LARGE_TIMEOUT);
    }

    /**
     * Asks the member for its current {@link PeerView}, which tells, for example, whether it has lost its leader. Empty
     * if the member does not answer, or does not know the question.
     */
    public CompletableFuture<Optional<PeerView>> view(Peer member, Duration timeout) {
        return ports.ask(member.raftAddress(), PingRequestType.VIEW, new byte[0], timeout)
                .handle((answer, failure) ->
                        failure == null ? answer.flatMap(MemberGossip::parseView) : Optional.empty());
    }

    /**
     * Asks the member not to stand for election against the leader of this term, so that this node can stand without a
     * split vote. Completes with false only if the member answers that an election has already begun.
     */
    public CompletableFuture<Boolean> claimTurn(Peer member, long term, Duration timeout) {
        return ports.ask(member.raftAddress(), PingRequestType.TURN, Longs.toByteArray(term), timeout)
                .handle((answer, failure) -> failure != null || answer.isEmpty() || answer.get().length == 0);
    }

    public static Optional<PeerView> parseView(byte[] answer) {
        try {
            return Optional.of(PeerView.parseFrom(answer));
        } catch (InvalidProtocolBufferException damaged) {
            return Optional.empty();
        }
    }

    /** Asks the member not to stand in the election that ends this term. The request may be lost, or be late. */
    public CompletableFuture<?> askToAbstain(Peer member, long term) {
        return ports.ask(member.raftAddress(), PingRequestType.ABSTAIN, Longs.toByteArray(term), CONGESTION_TIMEOUT);
    }

    public void tellOfCongestion() {
        tellAll(PingRequestType.CONGESTION, new byte[0], CONGESTION_TIMEOUT);
    }

    /** Tells all members that this follower has better links than the leader. See {@code FollowerLinkSurvey}. */
    public void offerBetterLinks() {
        tellAll(PingRequestType.CONGESTION, new byte[] {1}, CONGESTION_TIMEOUT);
    }

    public void tellAll(PortComplaint complaint) {
        tellAll(PingRequestType.PORT_COMPLAINT, complaint.toByteArray(), COMPLAINT_TIMEOUT);
    }

    public void tellAll(RestartNotice notice) {
        tellAll(PingRequestType.RESTART, notice.toByteArray(), NOTICE_TIMEOUT);
    }

    private void tellAll(PingRequestType topic, byte[] content, Duration timeout) {
        for (Peer member : others.get()) {
            var _ = ports.ask(member.raftAddress(), topic, content, timeout);
        }
    }

    private CompletableFuture<PingReply> connectAndPing(Peer member) {
        return ports.connectAndPing(member.raftAddress());
    }

    @Override
    public void close() {
        ports.close();
        largePings.close();
        largeConnections.close();
    }
}
