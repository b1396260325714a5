// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.log;

import dev.muster.server.metrics.RaftMetrics;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Appends batches to the log of Ratis, as a single Ratis client. Distinguishes writes that certainly did not enter the
 * log from writes with an unknown outcome. Thread-safe; batches enter the log in the order of the calls.
 */
public final class LogWriter implements GroupCommit.Log {
    private final RaftPeerId selfId;
    private final RaftGroupId groupId;
    private final Supplier<RaftServer.Division> division;
    private final Supplier<ReplicaException> notLeaderError;
    private final RaftMetrics metrics;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();

    public LogWriter(
            RaftPeerId selfId,
            RaftGroupId groupId,
            Supplier<RaftServer.Division> division,
            Supplier<ReplicaException> notLeaderError,
            RaftMetrics metrics) {
        this.selfId = selfId;
        this.groupId = groupId;
        this.division = division;
        this.notLeaderError = notLeaderError;
        this.metrics = metrics;
    }

    @Override
    public CompletableFuture<@Nullable ReplicaException> append(Batch batch) {
        long started = System.nanoTime();
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(selfId)
                .setGroupId(groupId)
                .setCallId(callIds.incrementAndGet())
                .setMessage(batch)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            // The division processes the request on this thread. The method of the same name in RaftServer would pass
            // it to another thread and block until that one has finished.
            return ((RaftClientAsynchronousProtocol) division.get())
                    .submitClientRequestAsync(request)
                    .thenApply(reply -> {
                        if (reply.isSuccess()) {
                            metrics.onCommitted(System.nanoTime() - started);
                        }
                        return errorOf(reply, batch);
                    });
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private @Nullable ReplicaException errorOf(RaftClientReply reply, Batch batch) {
        if (reply.isSuccess()) {
            return null;
        }
        Exception cause = reply.getException();
        if (batch.appended()) {
            return ReplicaException.of(
                    Reason.REASON_UNKNOWN_OUTCOME,
                    "the leadership ended before the write was committed (" + cause
                            + "): it may have been executed; read before you repeat it, or send it again in its session");
        }
        boolean notLeading = cause instanceof NotLeaderException
                || cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException;
        return notLeading
                ? notLeaderError.get()
                : ReplicaException.of(
                        Reason.REASON_UNAVAILABLE, "the write could not be appended to the log: " + cause);
    }
}
