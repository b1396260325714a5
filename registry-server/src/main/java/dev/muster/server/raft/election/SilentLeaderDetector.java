// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import dev.muster.internal.v1.PeerView;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.timeout.HeartbeatTimes;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when followers replace a leader whose heartbeat is overdue. A follower gives up its leader for one of three reasons:
 *
 * <ul>
 *   <li>The host of the leader completes none of several TCP handshakes.
 *   <li>The leader says that it has stepped down.
 *   <li>The longest election timeout has passed. Ratis alone can take twice as long, because it sleeps for a whole timeout
 *       between two looks at the clock.
 * </ul>
 *
 * <p>An election follows only if a majority has given up the leader, so one faulty link changes nothing. No method blocks.
 * Confined to the thread of the {@link LeaderLivenessProbe}, except for {@link #hasGivenUp}.
 */
public final class SilentLeaderDetector {
    static final int HANDSHAKES = 5;

    /**
     * The minimum interval between two elections that this node bases on failed handshakes. A paused virtual machine
     * looks like a lost host, too.
     */
    static final Duration LOST_HOST_INTERVAL = Duration.ofMinutes(1);

    private static final long SHORTEST_STEP = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int STEPS_PER_TIMEOUT = 25;
    private static final long NO_TERM = -1;

    /** Attempts to connect to the host of the leader. */
    interface Handshakes {
        void start();

        /** Whether all attempts were sent, and none has completed so far. */
        boolean allHaveFailed();

        /** Closes and discards all attempts. */
        void clear();
    }

    /** Access to the other members and their observations. */
    interface Peers {
        /** All members except this node. */
        List<Peer> others();

        /** The number of bytes that this node has received of Raft requests that have not arrived completely. */
        long partialBytes();

        /** Asks the member what it observes of the leader and its links. Completes with an empty value if it does not answer in time. */
        CompletableFuture<Optional<PeerView>> view(Peer member, Duration timeout);

        /** Asks the member not to stand against the leader of this term. False only if it answers that an election has begun. */
        CompletableFuture<Boolean> claimTurn(Peer member, long term, Duration timeout);
    }

    /** Why a follower gives up its leader. */
    enum Reason {
        HOST_LOST("has a host that answers no majority"),
        STEPPED_DOWN("has stepped down"),
        TIMEOUT("was silent for the election timeout");

        /** The phrase that follows "the leader NAME" in a log message. */
        final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    /** A majority has given up the leader. {@code rivals} are the other followers that may stand for election. */
    record Verdict(Reason reason, List<Peer> rivals) {}

    private final HeartbeatTimes heartbeats;
    private final ElectionTimeouts timeouts;
    private final FailoverTimings contact;
    private final Peers peers;
    private final LongSupplier nanos;

    private long trustsHandshakesFrom;
    private volatile long givenUpTerm = NO_TERM;

    public SilentLeaderDetector(
            HeartbeatTimes heartbeats,
            ElectionTimeouts timeouts,
            FailoverTimings contact,
            Peers peers,
            LongSupplier nanos) {
        this.heartbeats = heartbeats;
        this.timeouts = timeouts;
        this.contact = contact;
        this.peers = peers;
        this.nanos = nanos;
        this.trustsHandshakesFrom = nanos.getAsLong();
    }

    /** Whether this node has given up the leader of this term. */
    boolean hasGivenUp(long term) {
        return givenUpTerm == term;
    }

    boolean isCongested() {
        return timeouts.congestion().isPresent();
    }

    /** Begins to watch a leader. {@code roundTrip} is the time of a handshake with its host. */
    Watch watch(Leadership leader, Handshakes handshakes, Duration roundTrip) {
        return new Watch(leader, handshakes, Math.min(roundTrip.toNanos(), heartbeats.idle()));
    }

    /**
     * Monitors one leader. Whenever a heartbeat is overdue, it examines the silence in a fixed sequence of steps. A pause of this
     * process delays the steps, but skips none.
     */
    final class Watch implements AutoCloseable {
        private final Leadership leader;
        private final Handshakes handshakes;
        private final long roundTrip;
        private final Map<Peer, CompletableFuture<Optional<PeerView>>> questions = new HashMap<>();
        private final Map<Peer, PeerView> views = new HashMap<>();

        private int steps;
        private long begun;
        private long partialBytes;
        private boolean hasReceivedBytes;

        private Watch(Leadership leader, Handshakes handshakes, long roundTrip) {
            this.leader = leader;
            this.handshakes = handshakes;
            this.roundTrip = roundTrip;
        }

        /** The time until the next {@link #check}. */
        Duration delay() {
            if (steps == 0) {
                return Duration.ofNanos(Math.max(0, untilOverdue()));
            }
            return Duration.ofNanos(hasGivenUp(leader.term()) ? step() / 2 : step());
        }

        /** Whether no message of the leader has arrived since the examination began. */
        boolean isSilent() {
            return steps > 0 && nanos.getAsLong() - begun <= contact.silenceNanos();
        }

        /** Completes with whether these followers leave the election to this node. */
        CompletableFuture<Boolean> claimTurn(List<Peer> rivals) {
            return rivals.stream()
                    .map(rival -> peers.claimTurn(rival, leader.term(), timeouts.min()))
                    .reduce(
                            CompletableFuture.completedFuture(true),
                            (one, other) -> one.thenCombine(other, Boolean::logicalAnd));
        }

        /** Performs the next step of examining an overdue heartbeat. Returns a result once a majority has given up on the leader. */
        Optional<Verdict> check() {
            if (steps > 0 && !isSilent()) {
                hasReceivedBytes = false;
                close();
            } else if (steps > 0 && peers.partialBytes() > partialBytes) {
                // More bytes of an incomplete request have arrived. On a slow link, heartbeats and handshakes wait
                // behind such a request. Report congestion only from the second time on, because the first bytes may
                // come from a leader whose pause has just ended.
                if (hasReceivedBytes) {
                    timeouts.congestion().onSlowRequest(contact.silenceNanos());
                }
                hasReceivedBytes = true;
                close();
            }
            if (steps == 0) {
                begun = nanos.getAsLong();
                if (untilOverdue() > 0) {
                    return Optional.empty();
                }
                partialBytes = peers.partialBytes();
            }
            steps++;
            if (steps <= HANDSHAKES && handshakes.allHaveFailed()) {
                handshakes.start();
            }
            return steps <= HANDSHAKES + 2 * roundTrip / step() ? Optional.empty() : consult();
        }

        private Optional<Verdict> consult() {
            List<Peer> others = peers.others();
            questions.forEach((peer, question) -> {
                if (question.isDone()) {
                    question.join().ifPresentOrElse(view -> views.put(peer, view), () -> views.remove(peer));
                }
            });
            Optional<Reason> reason = reason(others);
            givenUpTerm = reason.isPresent() ? leader.term() : NO_TERM;
            List<Peer> rivals = others.stream()
                    .filter(peer -> !isLeader(peer) && views.containsKey(peer))
                    .toList();
            long agreeing = 1 + rivals.stream().filter(this::isWithoutLeader).count();
            if (reason.isPresent() && agreeing > (others.size() + 1) / 2) {
                if (reason.get() == Reason.HOST_LOST) {
                    trustsHandshakesFrom = nanos.getAsLong() + LOST_HOST_INTERVAL.toNanos();
                }
                return Optional.of(new Verdict(reason.get(), rivals));
            }
            for (Peer peer : others) {
                CompletableFuture<?> last = questions.get(peer);
                // Ask each member at least once, even without a reason to give up the leader: that request also
                // discards a dead connection before an election needs it.
                if (last == null
                        || (last.isDone() && (isLeader(peer) ? views.containsKey(peer) : reason.isPresent()))) {
                    questions.put(peer, peers.view(peer, timeouts.min()));
                }
            }
            return Optional.empty();
        }

        private Optional<Reason> reason(List<Peer> others) {
            if (others.stream().anyMatch(peer -> isLeader(peer) && isWithoutLeader(peer))) {
                return Optional.of(Reason.STEPPED_DOWN);
            }
            if (contact.silenceNanos() >= timeouts.patienceWithLeader().toNanos()) {
                return Optional.of(Reason.TIMEOUT);
            }
            return handshakes.allHaveFailed()
                            && !timeouts.congestion().isPresent()
                            && nanos.getAsLong() - trustsHandshakesFrom >= 0
                    ? Optional.of(Reason.HOST_LOST)
                    : Optional.empty();
        }

        private boolean isLeader(Peer peer) {
            return peer.node().equals(leader.leader());
        }

        private boolean isWithoutLeader(Peer peer) {
            PeerView view = views.get(peer);
            return view != null && view.getTerm() == leader.term() && view.getWithoutLeader();
        }

        private long untilOverdue() {
            long interval = heartbeats.expected(contact.sinceEntriesNanos());
            return interval + roundTrip + 2 * step() - contact.silenceNanos();
        }

        private long step() {
            return Math.max(SHORTEST_STEP, timeouts.min().toNanos() / STEPS_PER_TIMEOUT);
        }

        /** Ends the current examination and resets its state. */
        @Override
        public void close() {
            givenUpTerm = NO_TERM;
            steps = 0;
            handshakes.clear();
            questions.clear();
            views.clear();
        }
    }
}
