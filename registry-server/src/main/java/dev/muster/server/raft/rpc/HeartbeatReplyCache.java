// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * Answers a heartbeat that equals the previous one from a cached reply, without Ratis. That speeds up reads: each read
 * barrier of the leader sends a heartbeat, and Ratis would pass each heartbeat to a second thread.
 *
 * <p>A barrier only needs to know that this node has not voted in a later term. Ratis raises the term before it votes,
 * so an unchanged term proves that, whatever the clock says. Thread-safe.
 */
final class HeartbeatReplyCache {
    /** How long a reply is cached. The next heartbeat then goes to Ratis, which resets its election timer. */
    private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final LongSupplier nanoClock;
    private volatile @Nullable Answered last;

    private record Answered(AppendEntriesRequestProto request, AppendEntriesReplyProto reply, long nanos) {
        boolean isRepeatedBy(AppendEntriesRequestProto next) {
            return next.getLeaderTerm() == request.getLeaderTerm()
                    && next.getLeaderCommit() == request.getLeaderCommit()
                    && next.getInitializing() == request.getInitializing()
                    && next.getPreviousLog().equals(request.getPreviousLog());
        }
    }

    HeartbeatReplyCache(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Caches the reply of Ratis if it is successful and has reached the commit index of the heartbeat. Returns the
     * reply.
     */
    AppendEntriesReplyProto remember(AppendEntriesRequestProto heartbeat, AppendEntriesReplyProto reply) {
        boolean isSettled =
                reply.getResult() == AppendResult.SUCCESS && reply.getFollowerCommit() >= heartbeat.getLeaderCommit();
        last = isSettled ? new Answered(heartbeat, reply, nanoClock.getAsLong()) : null;
        return reply;
    }

    /**
     * Returns the reply, or nothing if Ratis has to answer.
     *
     * @param currentTerm the term of this node, read after the heartbeat has arrived
     */
    Optional<AppendEntriesReplyProto> answer(AppendEntriesRequestProto heartbeat, long currentTerm) {
        Answered known = last;
        if (known == null
                || heartbeat.getLeaderTerm() != currentTerm
                || !known.isRepeatedBy(heartbeat)
                || nanoClock.getAsLong() - known.nanos >= MAX_AGE_NANOS) {
            return Optional.empty();
        }
        long callId = heartbeat.getServerRequest().getCallId();
        return Optional.of(known.reply.toBuilder()
                .setServerReply(known.reply.getServerReply().toBuilder().setCallId(callId))
                .build());
    }
}
