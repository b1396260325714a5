// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import dev.muster.internal.v1.PeerView;
import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.gossip.MemberGossip;
import dev.muster.server.raft.log.DamagedEntryPolicy;
import dev.muster.server.raft.timeout.CongestionDetector;
import dev.muster.server.raft.timeout.HeartbeatTimes;
import dev.muster.server.raft.transport.FrameKind;
import dev.muster.server.raft.transport.PeerLink;
import dev.muster.server.raft.transport.PeerLinkFactory;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.server.raft.transport.RefusedException;
import dev.muster.server.task.MessageThrottle;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the log of the leader to one follower and reports every reply to {@link LeaderConfirmations}.
 *
 * <p>Two threads with a connection each do the work. The sender thread, which Ratis starts, sends entries and
 * snapshots. It waits for each reply before the next request: new entries are collected in the meantime, and the log of
 * the follower is always known. The heartbeat thread sends heartbeats, which must not wait for a disk.
 *
 * <p>Ratis tells a follower of a commit only with the next entry or heartbeat, which would delay its watches. So a lone entry goes to each
 * follower at once, and so does its commit.
 *
 * <p>Under load ({@link AppendLoadDetector}), a commit waits briefly for the next entries, which halves the messages
 * for a client that writes one after another. While commits need only the {@link FastestFollower}, the other follower
 * then receives its entries a few milliseconds later. Several entries and their commit share one message and one fsync.
 */
public final class PeerAppender extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAppender.class);

    /** A new commit index waits this long for entries with which it can be sent. */
    private static final long COMMIT_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /**
     * How long entries are batched for a follower that is not needed for commits, unless there are already
     * {@link #MAX_COLLECTED}.
     */
    private static final long COLLECT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int MAX_COLLECTED = 64;

    private static final long MAX_IDLE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** The delay between a failure and the next attempt. */
    public static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The retry delay for a damaged entry. It is long because each attempt may read a whole segment. */
    private static final long DAMAGE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final LeaderConfirmations confirmations;
    private final DamagedEntryPolicy damagedCopies;
    private final EntryReader reader;
    private final long term;
    private final PeerLink entryLink;
    private final PeerLink heartbeatLink;
    private final HeartbeatTimes heartbeats;
    private final AppendStallDetector flow;
    private final CongestionDetector congestion;
    private final MessageThrottle warnings = new MessageThrottle(System::nanoTime);
    private final Thread heartbeatThread;
    /** The backoff after rejected entries. Confined to the sender thread. */
    private final AppendBackoff backoff = new AppendBackoff(this::warnOfStall);

    /** Detects load, under which entries are batched. Confined to the sender thread. */
    private final AppendLoadDetector pace = new AppendLoadDetector(System.nanoTime());

    /**
     * Whether the follower is told as soon as the last sent entries are committed. False under load, when the commit
     * index waits to be sent with the next entries.
     */
    private volatile boolean commitIsUrgent;

    private volatile Thread sender = Thread.currentThread();
    private volatile boolean heartbeatRequested;
    private volatile boolean installing;
    private volatile boolean collecting;
    private volatile long lastEntriesNanos = System.nanoTime();
    /** The send time of the entries that the follower has not answered yet. */
    private volatile @Nullable Timestamp entriesSent;
    /** How long the sender waits for new entries. Confined to the sender thread. */
    private long idleWaitNanos = COMMIT_DELAY_NANOS;

    public PeerAppender(
            RaftServer.Division server,
            LeaderState leaderState,
            FollowerInfo follower,
            LeaderConfirmations confirmations,
            PeerLinkFactory links,
            DamagedEntryPolicy damagedCopies,
            CongestionDetector congestion,
            AppendStallDetector flow) {
        super(server, leaderState, follower);
        this.confirmations = confirmations;
        this.damagedCopies = damagedCopies;
        this.reader = new EntryReader(server.getRaftLog());
        this.term = server.getInfo().getCurrentTerm();
        this.entryLink = links.dataLink(follower.getPeer());
        this.heartbeatLink = links.controlLink(follower.getPeer());
        this.heartbeats = HeartbeatTimes.of(Duration.ofMillis(
                RaftServerConfigKeys.Rpc.timeoutMin(server.getRaftServer().getProperties())
                        .toLong(TimeUnit.MILLISECONDS)));
        this.flow = flow;
        this.congestion = congestion;
        this.heartbeatThread = BackgroundTasks.daemonThreads("muster-heartbeat-" + follower.getId())
                .newThread(this::sendHeartbeats);
    }

    @Override
    public void start() {
        super.start();
        heartbeatThread.start();
    }

    /**
     * Stops without waiting for the threads. Ratis votes for the next leader only when this future completes, and holds
     * locks for which the sender may be waiting. Later requests of the sender contain the old term and have no effect.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        var _ = super.stopAsync();
        closeLinks();
        return CompletableFuture.completedFuture(LifeCycle.State.CLOSED);
    }

    private void closeLinks() {
        entryLink.close();
        heartbeatLink.close();
        LockSupport.unpark(heartbeatThread);
    }

    @Override
    public long getCallId() {
        return CallId.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return CallId.getComparator();
    }

    /** Ratis calls this for new entries and for a new commit index. */
    @Override
    public void notifyLogAppender() {
        if (!collecting && hasWork()) {
            LockSupport.unpark(sender);
        }
    }

    private boolean hasWork() {
        return hasAppendEntries()
                || (commitIsUrgent
                        && getRaftLog().getLastCommittedIndex() >= getFollower().getNextIndex() - 1);
    }

    @Override
    public void triggerHeartbeat() {
        heartbeatRequested = true;
        LockSupport.unpark(heartbeatThread);
    }

    /**
     * The time until the next heartbeat. It depends on the configured election timeout also while {@link
     * ElectionTimeouts} are longer, so that an overloaded leader has more attempts to be heard.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long heartbeatMillis = TimeUnit.NANOSECONDS.toMillis(heartbeats.interval(System.nanoTime() - lastEntriesNanos));
        return Math.max(
                heartbeatMillis - getFollower().getLastRpcResponseTime().elapsedTimeMs(),
                heartbeatMillis / 2 - getFollower().getLastHeartbeatSendTime().elapsedTimeMs());
    }

    // The sender thread

    @Override
    public void run() {
        sender = Thread.currentThread();
        try {
            while (isRunning()) {
                try {
                    sendNext();
                } catch (IOException | RuntimeException e) {
                    // The exception is not rethrown: Ratis would create another appender, which treats the follower as
                    // a new one.
                    LOG.debug("{}: {}", this, e.toString());
                    pause(RETRY_NANOS);
                }
            }
        } finally {
            closeLinks();
        }
    }

    /**
     * Waits for this time. New entries and read barriers do not shorten it: otherwise the cost of a follower that is down would grow
     * with the load.
     */
    private void pause(long nanos) {
        long deadline = System.nanoTime() + nanos;
        for (long remaining = nanos; remaining > 0 && isRunning(); remaining = deadline - System.nanoTime()) {
            LockSupport.parkNanos(this, remaining);
        }
    }

    private void sendNext() throws IOException {
        if (awaitWork()) {
            commitIsUrgent = false;
        }
        collectEntries();
        // Connects first, so that entries and snapshots are not read from the disk repeatedly for a follower that is
        // down.
        flow.onAttempt();
        entryLink.connect();
        flow.onConnected();
        SnapshotInfo snapshot = shouldInstallSnapshot();
        if (snapshot != null) {
            installSnapshot(snapshot);
        } else if (hasAppendEntries()) {
            sendEntries(getFollower().getNextIndex());
        } else if (getRaftLog().getLastCommittedIndex() > getFollower().getCommitIndex()) {
            append(entryLink, getFollower().getNextIndex(), List.of());
            pace.onAnswer(System.nanoTime());
        } else {
            flow.onSettled();
        }
    }

    private void sendEntries(long first) throws IOException {
        try {
            sendEntries(first, reader.readFrom(first));
        } catch (EntryReader.DamagedException e) {
            replaceDamaged(first, String.valueOf(e.getMessage()));
        }
    }

    private void sendEntries(long first, List<LogEntryProto> entries) throws IOException {
        AppendResult result;
        entriesSent = Timestamp.currentTime();
        hastenHeartbeats();
        try {
            result = append(entryLink, first, entries);
        } finally {
            entriesSent = null;
        }
        hastenHeartbeats();
        idleWaitNanos = COMMIT_DELAY_NANOS;
        if (result == AppendResult.SUCCESS) {
            backoff.onAccepted();
            pace.onAnswer(System.nanoTime());
            commitIsUrgent = !pace.isBusy();
        } else {
            flow.onRejected();
            pause(backoff.onRejected(first, getFollower().getMatchIndex()));
        }
    }

    private void hastenHeartbeats() {
        long now = System.nanoTime();
        boolean wereSlow = heartbeats.interval(now - lastEntriesNanos) > heartbeats.busy();
        lastEntriesNanos = now;
        if (wereSlow) {
            LockSupport.unpark(heartbeatThread);
        }
    }

    private void warnOfStall() {
        LOG.warn(
                "member {} rejects the entries of the leader and does not catch up; if that lasts, stop that node, run"
                        + " 'muster members rejoin' on its host, and start it again",
                getFollowerId());
    }

    /**
     * Waits for entries or a commit to send, and returns false after a timeout. While a commit is still to be sent, the
     * timeout is short, and doubles with each wait.
     */
    private boolean awaitWork() {
        if (getFollower().getCommitIndex() >= getFollower().getNextIndex() - 1) {
            idleWaitNanos = MAX_IDLE_WAIT_NANOS;
        }
        long start = System.nanoTime();
        while (!hasWork() && isRunning()) {
            long remaining = start + idleWaitNanos - System.nanoTime();
            if (remaining <= 0) {
                idleWaitNanos = Math.min(2 * idleWaitNanos, MAX_IDLE_WAIT_NANOS);
                return false;
            }
            LockSupport.parkNanos(this, remaining);
        }
        return true;
    }

    private void collectEntries() {
        long unsent = getRaftLog().getNextIndex() - getFollower().getNextIndex();
        if (unsent <= 0) {
            return;
        }
        pace.onEntries(System.nanoTime());
        if (pace.isBusy() && unsent < MAX_COLLECTED && confirmations.storing().isSpare(getFollowerId())) {
            collecting = true;
            pause(COLLECT_NANOS);
            collecting = false;
        }
    }

    private void replaceDamaged(long index, String problem) throws IOException {
        TermIndex position = getRaftLog().getTermIndex(index);
        if (position == null || !isRunning()) {
            return;
        }
        switch (damagedCopies.onUnsendable(term, position, getFollowerId(), problem)) {
            case WAIT -> pause(DAMAGE_RETRY_NANOS);
            case SEND_SNAPSHOT -> installSnapshot(getServer().getStateMachine().getLatestSnapshot());
            case SEND_DAMAGED -> sendEntries(index, List.of(getRaftLog().get(index)));
        }
    }

    private void installSnapshot(SnapshotInfo snapshot) throws IOException {
        installing = true;
        try {
            for (InstallSnapshotRequestProto chunk :
                    newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot)) {
                getFollower().updateLastRpcSendTime(false);
                var reply = call(entryLink, FrameKind.INSTALL_SNAPSHOT, chunk, InstallSnapshotReplyProto.parser());
                getFollower().updateLastRpcResponseTime();
                switch (reply.getResult()) {
                    case SUCCESS -> {}
                    case ALREADY_INSTALLED -> {
                        // The reply contains no index. The follower has committed all entries that the snapshot covers.
                        onSnapshotInstalled(snapshot.getIndex());
                        return;
                    }
                    case NOT_LEADER -> throw higherTermError(reply.getTerm());
                    default -> throw new IOException("the follower answers a snapshot with " + reply.getResult());
                }
            }
            onSnapshotInstalled(snapshot.getIndex());
        } finally {
            installing = false;
        }
    }

    private void onSnapshotInstalled(long index) {
        LOG.info("{}: the follower has installed the snapshot of index {}", this, index);
        getFollower().setSnapshotIndex(index);
        getFollower().setAttemptedToInstallSnapshot();
        getFollower().updateCommitIndex(index);
    }

    // The heartbeat thread

    private void sendHeartbeats() {
        boolean unreachable = false;
        long lastRoundTrip = 0;
        while (isRunning()) {
            long wait = getHeartbeatWaitTimeMs();
            if (wait > 0 && !heartbeatRequested) {
                LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(wait));
                continue;
            }
            heartbeatRequested = false;
            try {
                getLeaderState().checkHealth(getFollower());
                abortStalledAppend();
                if (unreachable) {
                    heartbeatLink.replace();
                }
                long start = System.nanoTime();
                append(heartbeatLink, getFollower().getNextIndex(), List.of());
                long roundTrip = System.nanoTime() - start;
                congestion.onHeartbeat(roundTrip, lastRoundTrip, confirmations::unconfirmedNanos);
                lastRoundTrip = roundTrip;
                if (unreachable && !installing) {
                    // Entries that were sent before the failure may never arrive on the old connection.
                    entryLink.hangUp();
                }
                unreachable = false;
                replaceDeadConnection();
            } catch (IOException | RuntimeException e) {
                LOG.debug("{}: {}", this, e.toString());
                unreachable = true;
                checkJoiningFollower();
                pause(RETRY_NANOS);
            }
        }
        heartbeatLink.close();
    }

    private void replaceDeadConnection() throws IOException {
        if (!flow.takeQuestion()) {
            return;
        }
        Optional<PeerView> view =
                heartbeatLink.ping(PingRequestType.VIEW, new byte[0]).flatMap(MemberGossip::parseView);
        if (view.isPresent() && flow.onAnswer(view.get())) {
            entryLink.replace();
            if (warnings.isDue("dead connection")) {
                LOG.warn(
                        "member {} at {} answers heartbeats, but the connection for its entries delivers nothing; the leader replaces that connection",
                        getFollowerId(),
                        getFollower().getPeer().getAddress());
            }
        }
    }

    /**
     * Checks a joining follower that does not answer, so that the membership change times out and another one can
     * start. Ratis 3.3.1 checks joining followers only after their replies and while it has no other events.
     */
    private void checkJoiningFollower() {
        if (getServer().getRaftConf().getPeer(getFollowerId(), RaftPeerRole.FOLLOWER) == null) {
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    /**
     * Closes the connection for entries if a request takes too long. The reply timeout does not limit the time for
     * sending a large request that the follower does not read.
     */
    private void abortStalledAppend() {
        Timestamp sent = entriesSent;
        if (sent != null && !installing && sent.elapsedTimeMs() > PeerLinkFactory.DATA_REPLY_TIMEOUT.toMillis()) {
            entryLink.hangUp();
        }
    }

    // Common to both threads

    private AppendResult append(PeerLink link, long next, List<LogEntryProto> entries) throws IOException {
        TermIndex previous = getPrevious(next);
        if (previous == null
                && !entries.isEmpty()
                && next > RaftLog.LEAST_VALID_LOG_INDEX
                && next != getFollower().getSnapshotIndex() + 1) {
            throw new IOException("the entry before " + next + " is not in the log any more");
        }
        Timestamp sent = Timestamp.currentTime();
        LeaderConfirmations.Ticket ticket = confirmations.ticket();
        AppendEntriesRequestProto request = AppendRequests.limitCommitIndex(getLeaderState()
                .newAppendEntriesRequestProto(getFollower(), entries, previous, CallId.getAndIncrement()));
        confirmations.beginTerm(request.getLeaderTerm());
        getFollower().updateLastRpcSendTime(entries.isEmpty());
        AppendEntriesReplyProto reply = call(link, FrameKind.APPEND_ENTRIES, request, AppendEntriesReplyProto.parser());
        getFollower().updateLastRpcResponseTime();
        getFollower().updateLastRespondedAppendEntriesSendTime(sent);
        getFollower().updateCommitIndex(reply.getFollowerCommit());
        handleReply(request, reply);
        getLeaderState().onAppendEntriesReply(this, reply);
        confirmations.onReply(getFollowerId(), ticket, request.getLeaderTerm(), reply);
        if (reply.getResult() == AppendResult.NOT_LEADER) {
            throw higherTermError(reply.getTerm());
        }
        return reply.getResult();
    }

    private <R extends MessageLite> R call(PeerLink link, FrameKind kind, MessageLite request, Parser<R> replies)
            throws IOException {
        if (link.equals(heartbeatLink)) {
            return link.call(kind, request, replies);
        }
        flow.onAttempt();
        try {
            R reply = link.call(kind, request, replies);
            flow.onSettled();
            return reply;
        } catch (RefusedException refusal) {
            flow.onSettled();
            flow.onRejected();
            throw refusal;
        }
    }

    private IOException higherTermError(long term) {
        onFollowerTerm(term);
        return new IOException("the follower is in term " + term);
    }

    private synchronized void handleReply(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        boolean heartbeat = request.getEntriesCount() == 0;
        switch (reply.getResult()) {
            case SUCCESS -> {
                if (!heartbeat && reply.getNextIndex() > getFollower().getNextIndex()) {
                    getFollower().updateMatchIndex(reply.getNextIndex() - 1);
                    getFollower().increaseNextIndex(reply.getNextIndex());
                    confirmations
                            .storing()
                            .onAnswer(getFollowerId(), request.getEntries(0).getIndex(), reply.getNextIndex() - 1);
                    getLeaderState().onFollowerSuccessAppendEntries(getFollower());
                }
            }
            case NOT_LEADER -> {}
            case INCONSISTENCY -> {
                if (!heartbeat) {
                    // A follower also rejects entries that it has already committed, which the leader sends again if a
                    // reply was lost. If no later entries follow, only this reply shows that the follower has the
                    // complete log and can become the leader.
                    if (getFollower().updateMatchIndex(reply.getFollowerCommit())) {
                        getLeaderState().onFollowerSuccessAppendEntries(getFollower());
                    }
                    getFollower()
                            .setNextIndex(getNextIndexForInconsistency(
                                    request.getEntries(0).getIndex(), reply.getNextIndex()));
                } else if (!installing) {
                    // A follower with a shorter log than expected has lost its disk. Ratis 3.3.1 keeps the match index,
                    // so that an idle leader never sends the missing entries (RATIS-2523).
                    getFollower().setNextIndex(reply.getNextIndex());
                    notifyLogAppender();
                }
            }
            default -> LOG.warn("{}: the follower answers {}", this, reply.getResult());
        }
    }
}
