// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.replica.ReplicaListeners;
import dev.muster.v1.Reason;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the members of the Raft group, and ends the leadership of this node. Thread-safe. */
public final class GroupAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(GroupAdmin.class);

    /** The minimum timeout of a leadership transfer. */
    public static final long TRANSFER_TIMEOUT_MILLIS = 1000;

    /** The maximum number of changes of members and transfers that have not ended. Each has at most one task in the pool. */
    private static final int MAX_OPEN_REQUESTS = 64;

    private static final int MAX_THREADS = 16;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final LeadershipTracker leadership;
    private final ReplicaListeners listeners;
    private final PeerAddresses addresses;
    private final ElectionTimeouts timeouts;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final Executor threads = newThreadPool();
    private final Semaphore openRequests = new Semaphore(MAX_OPEN_REQUESTS);
    private final AtomicBoolean isSteppingDown = new AtomicBoolean();

    public GroupAdmin(
            RaftServer server,
            RaftServer.Division division,
            LeadershipTracker leadership,
            ReplicaListeners listeners,
            PeerAddresses addresses,
            ElectionTimeouts timeouts) {
        this.server = server;
        this.division = division;
        this.leadership = leadership;
        this.listeners = listeners;
        this.addresses = addresses;
        this.timeouts = timeouts;
    }

    /**
     * Creates the pool for requests to Ratis. Idle threads end, so it needs no shutdown.
     *
     * <p>The common pool is no substitute, because a request can block until the process ends: a leader that was replaced closes Ratis
     * while it holds the lock for which the request waits. With two CPUs, the common pool has only one thread.
     */
    private static Executor newThreadPool() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                MAX_THREADS,
                MAX_THREADS,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                BackgroundTasks.daemonThreads("muster-group-admin"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    public List<Peer> members() {
        return division.getRaftConf().getCurrentPeers().stream()
                .map(addresses::locate)
                .sorted(Comparator.comparing(Peer::node))
                .toList();
    }

    /** Replaces the members if they still are {@code expected}. Completes when the change is committed. */
    public CompletableFuture<Void> changeMembers(List<Peer> expected, List<Peer> target) {
        return admit(() -> setConfiguration(expected, target));
    }

    /**
     * Starts the request if this node leads and has room for it. The bound is here and not in the pool, whose rejection
     * of a later task would report a request as failed that Ratis may have executed.
     */
    private CompletableFuture<Void> admit(Supplier<CompletableFuture<Void>> request) {
        if (!leadership.current().leads()) {
            return CompletableFuture.failedFuture(leadership.notLeaderError());
        }
        if (!openRequests.tryAcquire()) {
            return CompletableFuture.failedFuture(ReplicaException.of(
                    Reason.REASON_UNAVAILABLE,
                    "the leader has " + MAX_OPEN_REQUESTS + " unfinished changes of members or of the leader, and takes"
                            + " no further one; check its disk with 'muster status', and try again"));
        }
        return CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .whenComplete((done, failure) -> openRequests.release());
    }

    private CompletableFuture<Void> setConfiguration(List<Peer> expected, List<Peer> target) {
        SetConfigurationRequest request = new SetConfigurationRequest(
                clientId,
                server.getId(),
                division.getGroup().getGroupId(),
                callIds.incrementAndGet(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(raftPeers(expected))
                        .setServersInNewConf(raftPeers(target))
                        .build());
        if (!target.equals(expected)) {
            LOG.info("changing the members from {} to {}", expected, target);
        }
        return sendAsync(() -> server.setConfigurationAsync(request)).handle((reply, failure) -> {
            if (failure != null) {
                throw ReplicaException.of(
                        Reason.REASON_UNAVAILABLE, "the members could not be changed: " + Failures.unwrap(failure));
            }
            if (reply.getException() instanceof NotLeaderException) {
                // The change may be in the log of the next leader.
                throw ReplicaException.of(
                        Reason.REASON_UNKNOWN_OUTCOME,
                        "the leader changed before the change of the members was confirmed: it may have been"
                                + " executed, or may be executed later; repeat it");
            }
            requireSuccess(reply);
            return null;
        });
    }

    private static List<RaftPeer> raftPeers(List<Peer> peers) {
        return peers.stream().map(PeerAddresses::raftPeer).toList();
    }

    /** An administrative request to Ratis. */
    @FunctionalInterface
    private interface AdminRequest {
        CompletableFuture<RaftClientReply> send() throws IOException;
    }

    /**
     * Sends the request on another thread. Ratis blocks the caller on a lock that it also holds while it writes to the
     * disk, and the caller may be a thread that reads the connections of clients.
     */
    private CompletableFuture<RaftClientReply> sendAsync(AdminRequest request) {
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(
                        pending -> {
                            try {
                                return pending.send();
                            } catch (IOException e) {
                                return CompletableFuture.failedFuture(e);
                            }
                        },
                        threads);
    }

    /**
     * Transfers leadership to the first of these members that takes it. Completes when this node knows the new leader.
     *
     * @param readiness completes when a member can take over at once. No transfer is attempted to a member that is down
     *     or lags, because Ratis refuses writes during each attempt, and clients retry a failed transfer
     */
    CompletableFuture<Void> transferTo(List<String> successors, Function<Peer, CompletableFuture<Void>> readiness) {
        return admit(() -> transferToFirst(successors, readiness));
    }

    private CompletableFuture<Void> transferToFirst(
            List<String> successors, Function<Peer, CompletableFuture<Void>> readiness) {
        List<Peer> members = members();
        List<Peer> candidates = successors.stream()
                .flatMap(name -> members.stream().filter(peer -> peer.node().equals(name)))
                .toList();
        if (candidates.isEmpty()) {
            return CompletableFuture.failedFuture(
                    ReplicaException.of(Reason.REASON_UNAVAILABLE, "the members have changed: " + successors));
        }
        long timeout = Math.max(TRANSFER_TIMEOUT_MILLIS, timeouts.max().toMillis() * 2);
        return tryEach(candidates, peer -> readiness.apply(peer).thenCompose(ready -> attempt(peer, timeout)))
                .thenComposeAsync(done -> awaitOtherLeader(), threads);
    }

    /**
     * Attempts a transfer to one member. After a timeout the outcome is unknown: a member that was paused still gets
     * the request, and then takes over.
     */
    private CompletableFuture<Void> attempt(Peer successor, long timeoutMillis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        return transfer(PeerAddresses.raftPeer(successor).getId(), timeoutMillis)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        System.nanoTime() - deadline < 0
                                ? failure
                                : ReplicaException.of(
                                        Reason.REASON_UNKNOWN_OUTCOME,
                                        successor.node() + " has not taken over within " + timeoutMillis
                                                + " ms, but may still do so; see 'muster status'")));
    }

    /** Gives up leadership without a designated successor. Does nothing while an earlier call has not ended. */
    void stepDown() {
        if (isSteppingDown.compareAndSet(false, true)) {
            var _ = transfer(null, TRANSFER_TIMEOUT_MILLIS).whenComplete((done, failure) -> {
                isSteppingDown.set(false);
                if (failure != null) {
                    LOG.warn(
                            "stepping down failed and will be tried again: {}",
                            Failures.unwrap(failure).toString());
                }
            });
        }
    }

    private CompletableFuture<Void> awaitOtherLeader() {
        CompletableFuture<Void> leaderKnown = new CompletableFuture<>();
        ReplicaListener listener = new ReplicaListener() {
            @Override
            public void onLeadership(Leadership now) {
                if (!now.leads() && !now.leader().isEmpty()) {
                    leaderKnown.complete(null);
                }
            }
        };
        listeners.add(listener);
        listener.onLeadership(leadership.current());
        return leaderKnown
                .orTimeout(timeouts.max().toMillis() * 4, TimeUnit.MILLISECONDS)
                .whenComplete((done, timeout) -> listeners.remove(listener));
    }

    /**
     * Tries the candidates in order until one attempt succeeds. Fails with the error of the last attempt, or with that of the first
     * one whose outcome is unknown.
     *
     * <p>Each further attempt runs on another thread than the one that reports the failure. Ratis reports it while it
     * holds a lock, and the next request would wait for a thread that needs this lock.
     */
    CompletableFuture<Void> tryEach(List<Peer> candidates, Function<Peer, CompletableFuture<Void>> attempt) {
        List<Peer> others = candidates.subList(1, candidates.size());
        return attempt.apply(candidates.get(0))
                .exceptionallyComposeAsync(
                        failure -> {
                            Throwable cause = Failures.unwrap(failure);
                            CompletableFuture<Void> rest = others.isEmpty()
                                    ? CompletableFuture.failedFuture(ReplicaException.of(
                                            Reason.REASON_UNAVAILABLE,
                                            "no other node could take over: " + firstLine(cause)))
                                    : tryEach(others, attempt);
                            return isUnknownOutcome(cause)
                                    ? rest.exceptionallyCompose(later -> CompletableFuture.failedFuture(cause))
                                    : rest;
                        },
                        threads);
    }

    private static boolean isUnknownOutcome(Throwable failure) {
        return failure instanceof ReplicaException known && known.error().getReason() == Reason.REASON_UNKNOWN_OUTCOME;
    }

    /** Returns the first line of the message, because Ratis appends a stack trace to some messages. */
    private static String firstLine(Throwable failure) {
        String text = failure instanceof ReplicaException known ? known.error().getMessage() : failure.toString();
        return text.lines().findFirst().orElse("");
    }

    private CompletableFuture<Void> transfer(@Nullable RaftPeerId target, long timeoutMillis) {
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                clientId,
                server.getId(),
                division.getGroup().getGroupId(),
                callIds.incrementAndGet(),
                target,
                timeoutMillis);
        return sendAsync(() -> server.transferLeadershipAsync(request))
                .whenComplete((reply, failure) -> PendingTransfer.clear(division, request))
                .thenAccept(GroupAdmin::requireSuccess);
    }

    private static void requireSuccess(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw ReplicaException.of(Reason.REASON_UNAVAILABLE, String.valueOf(reply.getException()));
        }
    }
}
