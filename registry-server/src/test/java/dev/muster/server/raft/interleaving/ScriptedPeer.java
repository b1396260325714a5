// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import dev.muster.internal.v1.PeerView;
import dev.muster.server.raft.transport.Frame;
import dev.muster.server.raft.transport.PeerLinkFactory;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.raft.transport.PingRequestType;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** A member with its log in memory, which votes for n1 and follows it unless the test has decided otherwise. Thread-safe. */
final class ScriptedPeer implements Closeable {
    private final RaftPeer self;
    private final PeerServer port;
    private final List<LogEntryProto> log;
    private final Set<Long> termsOfOthers = new HashSet<>();
    private final Set<Long> askedTerms = new HashSet<>();
    private final Set<LogEntryProto> received = new HashSet<>();
    private long term = 1;
    private long commitIndex = -1;
    private volatile CompletableFuture<?> disk = CompletableFuture.completedFuture(null);

    ScriptedPeer(RaftPeer self, List<LogEntryProto> log) throws IOException {
        this.self = self;
        this.log = new ArrayList<>(log);
        this.port =
                new PeerServer(PeerLinkFactory.parseAddress(self.getAddress()), PeerSecurity.PLAINTEXT, this::answer);
        port.answerPings(
                PingRequestType.VIEW, content -> PeerView.getDefaultInstance().toByteArray());
        port.start();
    }

    /** Denies n1 the vote in this term. */
    synchronized void voteForAnother(long inTerm) {
        termsOfOthers.add(inTerm);
    }

    /** Leaves the leader of the earlier term, and continues with this log. */
    synchronized void enterTerm(long newTerm, List<LogEntryProto> newLog) {
        voteForAnother(newTerm);
        term = newTerm;
        log.clear();
        log.addAll(newLog);
    }

    /** Until {@link #resumeDisk}, this member answers only heartbeats and votes. */
    void pauseDisk() {
        disk = new CompletableFuture<>();
    }

    void resumeDisk() {
        disk.complete(null);
    }

    synchronized List<LogEntryProto> log() {
        return List.copyOf(log);
    }

    /** The terms in which n1 has asked for a vote, and so claims to have voted for itself. */
    synchronized Set<Long> askedTerms() {
        return Set.copyOf(askedTerms);
    }

    /** All entries that n1 has sent as a leader. */
    synchronized Set<LogEntryProto> received() {
        return Set.copyOf(received);
    }

    private synchronized CompletableFuture<? extends MessageLite> answer(Frame frame) throws IOException {
        return switch (frame.kind()) {
            case REQUEST_VOTE ->
                CompletableFuture.completedFuture(vote(frame.message(RequestVoteRequestProto.parser())));
            case APPEND_ENTRIES -> receive(frame.message(AppendEntriesRequestProto.parser()));
            default -> throw new IOException("not scripted: " + frame.kind());
        };
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) {
        long asked = request.getCandidateTerm();
        if (!request.getPreVote()) {
            askedTerms.add(asked);
            term = Math.max(term, asked);
        }
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(header(request.getPreVote() || (asked == term && !termsOfOthers.contains(asked))))
                .setTerm(term)
                .build();
    }

    private CompletableFuture<AppendEntriesReplyProto> receive(AppendEntriesRequestProto request) {
        received.addAll(request.getEntriesList());
        return request.getEntriesCount() == 0
                ? CompletableFuture.completedFuture(append(request))
                : disk.thenApply(works -> append(request));
    }

    private synchronized AppendEntriesReplyProto append(AppendEntriesRequestProto request) {
        if (request.getLeaderTerm() < term) {
            return reply(AppendResult.NOT_LEADER, log.size());
        }
        term = request.getLeaderTerm();
        int next = request.hasPreviousLog() ? (int) request.getPreviousLog().getIndex() + 1 : 0;
        if (next > log.size()
                || (next > 0
                        && !TermIndex.valueOf(log.get(next - 1)).equals(TermIndex.valueOf(request.getPreviousLog())))) {
            return reply(AppendResult.INCONSISTENCY, Math.min(log.size(), next - 1));
        }
        if (request.getEntriesCount() > 0) {
            log.subList(next, log.size()).clear();
            log.addAll(request.getEntriesList());
        }
        commitIndex = Math.max(commitIndex, request.getLeaderCommit());
        return reply(AppendResult.SUCCESS, log.size());
    }

    private AppendEntriesReplyProto reply(AppendResult result, long nextIndex) {
        return AppendEntriesReplyProto.newBuilder()
                .setServerReply(header(result == AppendResult.SUCCESS))
                .setResult(result)
                .setTerm(term)
                .setNextIndex(nextIndex)
                .setFollowerCommit(commitIndex)
                .build();
    }

    private RaftRpcReplyProto.Builder header(boolean success) {
        return RaftRpcReplyProto.newBuilder()
                .setReplyId(self.getId().toByteString())
                .setSuccess(success);
    }

    @Override
    public void close() throws IOException {
        port.close();
    }
}
