// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.server.raft.transport.PeerLink;
import dev.muster.server.raft.transport.PeerLinkFactory;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaListener;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Detects the death of the leader process without waiting for an election timeout. A follower keeps an idle connection
 * to the Raft port of the leader. When a process dies, its operating system closes its connections at once and refuses
 * new ones.
 *
 * <p>A broken connection alone is no proof, because networks fail, too. The leader counts as dead only if its port also
 * refuses a new connection. Even this may be wrong for the rest of the cluster. An unnecessary election then costs a
 * short unavailability, but no safety: elections and reads do not depend on assumptions about time.
 *
 * <p>A host that is lost closes nothing. While the connection stays open, {@link SilentLeaderDetector} decides.
 *
 * <p>The followers start their elections one after the other, so that the votes do not split. The follower with the
 * longest log is first, because it does not vote for a node with a shorter log. If its election fails, the ordinary
 * election timeouts apply.
 *
 * <p>Thread-safe. {@link #run} needs its own thread.
 */
public final class LeaderLivenessProbe implements ReplicaListener, AutoCloseable {
    private static final int CONNECT_MILLIS = 500;
    private static final int RETRY_MILLIS = 500;
    /**
     * The number of connection attempts to see a refusal. A dying process may close its connections shortly before its
     * port.
     */
    private static final int REFUSAL_ATTEMPTS = 5;

    private static final int REFUSAL_PAUSE_MILLIS = 5;
    /** The delay between the elections of two followers. It is longer than an election takes. */
    static final int ELECTION_DELAY_MILLIS = 150;

    private final String self;
    private final PeerSecurity security;
    private final Supplier<List<Peer>> members;
    private final BooleanSupplier hasBacklog;
    private final ToIntFunction<Peer> compareLog;
    private final SilentLeaderDetector silence;
    private final BiConsumer<Leadership, String> startElection;

    @GuardedBy("this")
    private Leadership leadership = Leadership.unknown(0);

    @GuardedBy("this")
    private @Nullable Socket connection;

    @GuardedBy("this")
    private boolean closed;

    /**
     * Creates a probe; it follows the leadership that it receives as a listener.
     *
     * @param self the name of this node
     * @param security protects the connection to the leader
     * @param hasBacklog whether this node has many entries to apply; it then lets all other followers go first
     * @param compareLog compares the log of another member with the log of this node: positive if the other one is
     *     longer, negative if it is shorter, 0 if they are equal or the member does not answer
     * @param startElection starts an election because this leadership has ended; the text says what the leader did
     */
    public LeaderLivenessProbe(
            String self,
            PeerSecurity security,
            Supplier<List<Peer>> members,
            BooleanSupplier hasBacklog,
            ToIntFunction<Peer> compareLog,
            SilentLeaderDetector silence,
            BiConsumer<Leadership, String> startElection) {
        this.silence = silence;
        this.self = self;
        this.security = security;
        this.members = members;
        this.hasBacklog = hasBacklog;
        this.compareLog = compareLog;
        this.startElection = startElection;
    }

    @Override
    public synchronized void onLeadership(Leadership now) {
        if (!now.equals(leadership)) {
            leadership = now;
            closeConnection();
            notifyAll();
        }
    }

    /** Probes the current leader until the probe is closed. */
    public void run() {
        try {
            for (Leadership leader = awaitLeader(); leader != null; leader = awaitLeader()) {
                probe(leader);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until another node is the leader. Returns null when the probe is closed. */
    private synchronized @Nullable Leadership awaitLeader() throws InterruptedException {
        while (!closed && (leadership.leads() || leadership.leader().isEmpty())) {
            wait();
        }
        return closed ? null : leadership;
    }

    private void probe(Leadership leader) throws InterruptedException {
        Peer peer = members.get().stream()
                .filter(member -> member.node().equals(leader.leader()))
                .findFirst()
                .orElse(null);
        if (peer != null && awaitDisconnect(leader, address(peer)) && isDead(leader, address(peer))) {
            pause(leader, (long) electionRank(leader) * ELECTION_DELAY_MILLIS);
            if (isCurrent(leader)) {
                startElection.accept(leader, "is dead");
            }
        }
        pause(leader, RETRY_MILLIS);
    }

    /**
     * Connects to the leader and waits until the connection ends. Returns false if there was no connection, if this node closed
     * it, or if a majority has meanwhile given up on the leader because it is silent.
     */
    private boolean awaitDisconnect(Leadership leader, InetSocketAddress address) throws InterruptedException {
        try (Socket socket = new Socket()) {
            long start = System.nanoTime();
            socket.connect(address, CONNECT_MILLIS);
            Duration roundTrip = Duration.ofNanos(System.nanoTime() - start);
            socket.setSoTimeout(CONNECT_MILLIS);
            PeerLink.greet(socket, security);
            if (!setConnection(leader, socket)) {
                return false;
            }
            try (SilentLeaderDetector.Watch watch = silence.watch(leader, new TcpHandshakes(address), roundTrip)) {
                while (staysOpen(socket, watch.delay())) {
                    if (actsOnVerdict(leader, watch)) {
                        return false;
                    }
                }
            }
            return isCurrent(leader);
        } catch (IOException notConnected) {
            watchWithoutConnection(leader, address);
            return false;
        }
    }

    /**
     * Monitors the leader during congestion, when a saturated link may accept no new connection. The other follower
     * still needs the agreement of this one to replace a leader that has stepped down.
     */
    private void watchWithoutConnection(Leadership leader, InetSocketAddress address) throws InterruptedException {
        try (SilentLeaderDetector.Watch watch = silence.watch(leader, new TcpHandshakes(address), Duration.ZERO)) {
            while (silence.isCongested() && isCurrent(leader) && !actsOnVerdict(leader, watch)) {
                pause(leader, watch.delay().toMillis() + 1);
            }
        }
    }

    private boolean actsOnVerdict(Leadership leader, SilentLeaderDetector.Watch watch) throws InterruptedException {
        Optional<SilentLeaderDetector.Verdict> verdict = watch.check();
        if (verdict.isPresent()) {
            succeed(leader, watch, verdict.get());
        }
        return verdict.isPresent();
    }

    private static boolean staysOpen(Socket socket, Duration time) {
        try {
            socket.setSoTimeout((int) time.toMillis() + 1);
            while (socket.getInputStream().read() >= 0) {
                // The content does not matter.
            }
            return false;
        } catch (SocketTimeoutException open) {
            return true;
        } catch (IOException connectionReset) {
            return false;
        }
    }

    private void succeed(Leadership leader, SilentLeaderDetector.Watch watch, SilentLeaderDetector.Verdict verdict)
            throws InterruptedException {
        Map<Peer, Integer> logs = compareLogs(verdict.rivals());
        if (!canWin(logs)) {
            return;
        }
        int rank = rankAmong(logs);
        pause(leader, (long) rank * ELECTION_DELAY_MILLIS);
        BooleanSupplier isNeeded = () -> isCurrent(leader) && watch.isSilent();
        // Unless this node is first in line, ask the other followers before starting an election: those ahead of it may
        // only be slow, and two candidates would split the votes.
        boolean hasTurn = rank == 0
                || (isNeeded.getAsBoolean() && watch.claimTurn(verdict.rivals()).join());
        if (hasTurn && isNeeded.getAsBoolean()) {
            startElection.accept(leader, verdict.reason().text);
        }
    }

    private boolean isDead(Leadership leader, InetSocketAddress address) throws InterruptedException {
        for (int i = 0; i < REFUSAL_ATTEMPTS; i++) {
            try (Socket socket = new Socket()) {
                socket.connect(address, CONNECT_MILLIS);
            } catch (ConnectException refused) {
                return true;
            } catch (IOException unknown) {
                return false;
            }
            pause(leader, REFUSAL_PAUSE_MILLIS);
        }
        return false;
    }

    /**
     * The number of followers that start an election before this node. A node with many entries to apply goes after all
     * others.
     */
    int electionRank(Leadership leader) {
        return rankAmong(compareLogs(members.get().stream()
                .filter(peer ->
                        !peer.node().equals(leader.leader()) && !peer.node().equals(self))
                .toList()));
    }

    private Map<Peer, Integer> compareLogs(List<Peer> others) {
        return others.stream().collect(Collectors.toMap(peer -> peer, compareLog::applyAsInt));
    }

    /**
     * Whether a majority could vote for this node; a follower with a longer log would not. If not, this node should start no
     * election, which would only depose a leader that may still be alive.
     */
    boolean canWin(Map<Peer, Integer> logs) {
        return 1 + logs.values().stream().filter(comparison -> comparison <= 0).count()
                > members.get().size() / 2;
    }

    private int rankAmong(Map<Peer, Integer> others) {
        int ahead = (int) others.entrySet().stream()
                .filter(log -> isAhead(log.getKey(), log.getValue()))
                .count();
        return ahead + (hasBacklog.getAsBoolean() ? others.size() + 1 : 0);
    }

    private boolean isAhead(Peer other, int comparison) {
        return comparison > 0 || (comparison == 0 && other.node().compareTo(self) < 0);
    }

    private synchronized void pause(Leadership leader, long millis) throws InterruptedException {
        long deadline = System.nanoTime() + millis * 1_000_000;
        for (long remaining = millis;
                remaining > 0 && isCurrent(leader);
                remaining = (deadline - System.nanoTime()) / 1_000_000) {
            wait(remaining);
        }
    }

    private synchronized boolean isCurrent(Leadership leader) {
        return !closed && leadership.equals(leader);
    }

    private synchronized boolean setConnection(Leadership leader, Socket socket) {
        connection = socket;
        return isCurrent(leader);
    }

    private synchronized void closeConnection() {
        if (connection != null) {
            try {
                connection.close();
            } catch (IOException e) {
                // The connection is not used any more.
            }
            connection = null;
        }
    }

    private static InetSocketAddress address(Peer peer) {
        InetSocketAddress address = PeerLinkFactory.parseAddress(peer.raftAddress());
        return new InetSocketAddress(address.getHostString(), address.getPort());
    }

    @Override
    public synchronized void close() {
        closed = true;
        closeConnection();
        notifyAll();
    }
}
