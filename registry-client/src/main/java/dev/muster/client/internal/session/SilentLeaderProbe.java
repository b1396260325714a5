// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.internal.connection.NodePool;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.LagAwareTimer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks other nodes for the leader while the node of a session owes an answer and sends nothing.
 *
 * <p>A leader whose process is suspended keeps its connections open, and another node may lead long before they break.
 * The probe asks one node after the other: frequently at first, while an election may be in progress, and then at
 * increasing intervals, because the cluster is probably just slow.
 *
 * <p>The connection of the session may also be broken while the cluster has a leader, because this client does not reach
 * it, or because the node that forwards the session does not. The session then continues at the node that named the
 * leader. A leader that still answers other calls is only slow, and the session stays. Each such move doubles the time
 * until the next one, until the session makes progress.
 *
 * <p>If the cause of the silence is overload, the probes of all clients add to it. So a node is not asked again before it has
 * answered. After an outage, when all clients return, slow answers are normal, and each probe would need a further connection. The
 * probes then begin so late that a session with the default ttl has changed its stream before. Confined to the event loop.
 */
final class SilentLeaderProbe {
    static final Duration INTERVAL = Duration.ofMillis(150);
    static final Duration MAX_INTERVAL = Duration.ofSeconds(3);
    /** Any election has ended after this many probes. */
    private static final int FAST_PROBES = 10;

    /** The probes that are left out after an outage. They are counted, because time also passes while this process lags. */
    static final int SKIPPED_PROBES = 2;

    /** How long a node may be silent before another one that knows the leader replaces it. */
    static final Duration MIN_SILENCE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration MAX_SILENCE_TIMEOUT = Duration.ofSeconds(16);

    /** How soon other nodes are asked, each of which needs a further connection. */
    enum Urgency {
        /** At once: the session is busy, and follows the leader. */
        HIGH,
        /** When the node of the session has been silent for too long. */
        LOW,
        /** Not now: no caller waits, and the lease has time. */
        NONE
    }

    /** Moves the session. */
    interface Moves {
        /** Another node than before is the leader. */
        void toLeader(String leader);

        /** The node of the session is silent, while this one knows the leader. */
        void toForwardingNode(String node);
    }

    private final EventLoop loop;
    private final NodePool nodePool;
    private final Function<String, CompletableFuture<String>> fetchLeader;
    private final BooleanSupplier answerDue;
    private final BooleanSupplier recovering;
    private final Supplier<Urgency> urgency;
    private final Moves moves;

    /** The other nodes that owe the answer to a probe. */
    private final Set<String> asked = new HashSet<>();

    private String address = "";
    private long lastMessageNanos;
    /** When the silent node was asked for its status, if it has not answered this either. */
    private @Nullable Long unansweredStatusNanos;

    private Duration silenceTimeout = MIN_SILENCE_TIMEOUT;
    private int probes;
    private int nextNode;
    private EventLoop.@Nullable Timer timer;

    /**
     * {@code fetchLeader} asks the node at an address for the address of the leader, empty if unknown.
     * {@code answerDue} returns whether the session still waits for an answer, and {@code recovering} whether all clients are
     * returning.
     */
    SilentLeaderProbe(
            EventLoop loop,
            NodePool nodePool,
            Function<String, CompletableFuture<String>> fetchLeader,
            BooleanSupplier answerDue,
            BooleanSupplier recovering,
            Supplier<Urgency> urgency,
            Moves moves) {
        this.urgency = urgency;
        this.loop = loop;
        this.nodePool = nodePool;
        this.fetchLeader = fetchLeader;
        this.answerDue = answerDue;
        this.recovering = recovering;
        this.moves = moves;
    }

    /** Starts to watch the node at this address, which now owes an answer. */
    void answerExpected(String silentAddress) {
        address = silentAddress;
        messageReceived();
        if (timer == null) {
            timer = LagAwareTimer.start(loop, INTERVAL, this::check);
        }
    }

    /** Records that the node sent something. */
    void messageReceived() {
        lastMessageNanos = loop.nanoTime();
        unansweredStatusNanos = null;
        probes = 0;
    }

    /** Records that the registry has executed a request of the session. */
    void progressMade() {
        silenceTimeout = MIN_SILENCE_TIMEOUT;
    }

    /** Stops the probe. */
    void close() {
        if (timer != null) {
            timer.cancel();
        }
    }

    private void check() {
        timer = null;
        if (!answerDue.getAsBoolean()) {
            return;
        }
        Duration silence = Duration.ofNanos(loop.nanoTime() - lastMessageNanos);
        Duration remaining = INTERVAL.minus(silence);
        if (remaining.isNegative() || remaining.isZero()) {
            if (++probes > SKIPPED_PROBES || !recovering.getAsBoolean()) {
                probe();
            }
            remaining = nextInterval();
        }
        timer = LagAwareTimer.start(loop, remaining, this::check);
    }

    private Duration nextInterval() {
        if (recovering.getAsBoolean()) {
            return MAX_INTERVAL;
        }
        int doublings = Math.max(0, probes - FAST_PROBES);
        Duration interval = INTERVAL.multipliedBy(1L << Math.min(doublings, Short.SIZE));
        return interval.compareTo(MAX_INTERVAL) < 0 ? interval : MAX_INTERVAL;
    }

    private void probe() {
        String silent = address;
        long since = lastMessageNanos;
        List<String> others = nodePool.addresses().stream()
                .filter(node -> !node.equals(silent))
                .toList();
        if (others.isEmpty() || urgency.get() == Urgency.NONE) {
            return;
        }
        askSilentNode();
        // Decided before the other node is asked. If this process was suspended, the silent node may have answered,
        // too.
        boolean silentTooLong = isOverdue(since);
        boolean unreachable = unansweredStatusNanos != null && isOverdue(unansweredStatusNanos);
        if (!silentTooLong && urgency.get() == Urgency.LOW) {
            return;
        }
        nextNode = (nextNode + 1) % others.size();
        String other = others.get(nextNode);
        if (!asked.add(other)) {
            return;
        }
        Futures.whenDone(
                fetchLeader.apply(other),
                (leader, failure) -> loop.execute(() -> {
                    asked.remove(other);
                    boolean stillSilent =
                            silent.equals(address) && since == lastMessageNanos && answerDue.getAsBoolean();
                    if (stillSilent && leader != null && !leader.isEmpty()) {
                        boolean broken =
                                leader.equals(silent) ? unreachable && unansweredStatusNanos != null : silentTooLong;
                        leaderNamed(leader, other, broken);
                    }
                }));
    }

    /** {@code broken} is whether to leave the silent node although there is no new leader. */
    private void leaderNamed(String leader, String namedBy, boolean broken) {
        if (urgency.get() == Urgency.HIGH && !leader.equals(address) && !leader.equals(nodePool.reportedLeader())) {
            moves.toLeader(leader);
        } else if (broken) {
            Duration doubled = silenceTimeout.multipliedBy(2);
            silenceTimeout = doubled.compareTo(MAX_SILENCE_TIMEOUT) < 0 ? doubled : MAX_SILENCE_TIMEOUT;
            moves.toForwardingNode(namedBy);
        }
    }

    private boolean isOverdue(long sinceNanos) {
        return loop.nanoTime() - sinceNanos >= silenceTimeout.toNanos();
    }

    /** Asks for its status, unless the answer to the previous request is still missing. */
    private void askSilentNode() {
        if (unansweredStatusNanos != null) {
            return;
        }
        Long askedNanos = loop.nanoTime();
        unansweredStatusNanos = askedNanos;
        Futures.whenDone(
                fetchLeader.apply(address),
                (leader, failure) -> loop.execute(() -> {
                    if (leader != null && askedNanos.equals(unansweredStatusNanos)) {
                        unansweredStatusNanos = null;
                    }
                }));
    }
}
