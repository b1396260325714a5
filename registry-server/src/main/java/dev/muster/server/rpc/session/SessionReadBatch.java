// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.session;

import com.google.protobuf.ByteString;
import dev.muster.core.Rejection;
import dev.muster.encoded.v1.EncodedServerFrame;
import dev.muster.memory.MemoryBudget;
import dev.muster.response.Payload;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.service.Reads;
import dev.muster.server.rpc.service.UnaryCallCompleter;
import dev.muster.server.rpc.session.SessionService.Dependencies;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.Reason;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Answers the reads in one frame of a session. Reads with the same consistency share one wait, because they arrived at the
 * same time. Confined to the thread that handles the frame; replies may leave on any thread.
 */
final class SessionReadBatch {
    /** A read, and its encoded result, which is created when the reply is sent. */
    private record Read(long correlation, Supplier<ByteString> answer) {}

    private final Reads reads;
    private final Caller caller;
    private final ReplyStream replies;
    private final Map<ReadOptions, List<Read>> byOptions = new LinkedHashMap<>();

    SessionReadBatch(Dependencies dependencies, Caller caller, ReplyStream replies) {
        this.reads = dependencies.reads();
        this.caller = caller;
        this.replies = replies;
    }

    void lookup(Request request) {
        reads.check(request.getLookup());
        check(request, request.getLookup().hasAt());
        add(request, request.getLookup().getRead(), () -> encode(lookupResult(request)));
    }

    private Payload lookupResult(Request request) {
        Payload result = reads.answer(request.getLookup(), caller).in(Result.LOOKUP_FIELD_NUMBER);
        long max = Integer.toUnsignedLong(request.getMaxResultBytes());
        if (max != 0 && result.size() > max) {
            throw ReplicaException.of(
                    Reason.REASON_UNAVAILABLE,
                    "the result has " + result.size() + " bytes (expected: at most max_result_bytes, " + max
                            + "); use a separate call");
        }
        return result;
    }

    /**
     * Encodes the result. If there is no memory for it, only this read is refused; otherwise the oversized frame would
     * end the stream.
     */
    private ByteString encode(Payload result) {
        int size = result.size();
        if (size <= MemoryBudget.SMALL_ANSWER_BYTES) {
            return result.toByteString();
        }
        try (MemoryBudget.Share share = reads.budget().forAnswer(size)) {
            if (share == null) {
                throw new ReplicaException(reads.budget().refusal(size));
            }
            return result.toByteString();
        }
    }

    void listServices(Request request) {
        reads.check(request.getListServices());
        check(request, request.getListServices().hasAt());
        add(
                request,
                request.getListServices().getRead(),
                () -> Result.newBuilder()
                        .setListServices(reads.answer(request.getListServices(), caller))
                        .build()
                        .toByteString());
    }

    /** Answers all reads of the frame, each as soon as its consistency allows. */
    void answerAll() {
        byOptions.forEach(this::answer);
    }

    /** Rejects historical reads, because they take long and would delay the next requests of the session. */
    private static void check(Request request, boolean isHistorical) {
        if (isHistorical) {
            throw Rejection.invalid("at", "a moment", "none in a session; use a separate call");
        }
        if (request.getSequence() != 0) {
            throw Rejection.invalid("sequence", Long.toUnsignedString(request.getSequence()), "0 for a read");
        }
    }

    private void add(Request request, ReadOptions options, Supplier<ByteString> answer) {
        byOptions.computeIfAbsent(options, first -> new ArrayList<>()).add(new Read(request.getCorrelation(), answer));
    }

    private void answer(ReadOptions options, List<Read> sameOptions) {
        var _ = admit(options).whenComplete((nothing, failure) -> {
            for (Read read : sameOptions) {
                if (failure == null) {
                    replies.add(frame -> reply(read, frame));
                } else {
                    replies.addFailure(read.correlation(), failure);
                }
            }
        });
    }

    private CompletableFuture<Void> admit(ReadOptions options) {
        try {
            return reads.admitWithin(options, UnaryCallCompleter.DEFAULT_DEADLINE);
        } catch (RuntimeException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    private static void reply(Read read, EncodedServerFrame.Builder frame) {
        ByteString result;
        try {
            result = read.answer().get();
        } catch (Rejection | ReplicaException refusal) {
            result = Result.newBuilder()
                    .setError(Statuses.error(refusal))
                    .build()
                    .toByteString();
        }
        frame.addRepliesBuilder().setCorrelation(read.correlation()).setResult(result);
    }
}
