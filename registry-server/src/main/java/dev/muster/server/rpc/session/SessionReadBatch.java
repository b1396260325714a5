// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.session;

import dev.muster.core.Rejection;
import dev.muster.encoded.v1.EncodedServerFrame;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.service.Reads;
import dev.muster.server.rpc.service.ServicePages;
import dev.muster.server.rpc.service.Unary;
import dev.muster.server.rpc.session.SessionService.Dependencies;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Answers the reads in one frame of a session. Reads with the same consistency share one wait, because they arrived at the
 * same time. Confined to the thread that handles the frame; replies may leave on any thread.
 */
final class SessionReadBatch {
    /** A read, and the part of its result that is created when the reply is sent. */
    private record Read(long correlation, Consumer<Result.Builder> answer) {}

    private final Reads reads;
    private final Caller caller;
    private final ReplyStream replies;
    private final Map<ReadOptions, List<Read>> byOptions = new LinkedHashMap<>();

    SessionReadBatch(Dependencies needs, Caller caller, ReplyStream replies) {
        this.reads = needs.reads();
        this.caller = caller;
        this.replies = replies;
    }

    void lookup(Request request) {
        reads.rules().lookup(request.getLookup());
        check(request, request.getLookup().hasAt());
        add(
                request,
                request.getLookup().getRead(),
                result -> result.setLookup(reads.answer(request.getLookup(), caller)));
    }

    void listServices(Request request) {
        reads.rules().listServices(request.getListServices());
        ServicePages.start(request.getListServices());
        check(request, request.getListServices().hasAt());
        add(
                request,
                request.getListServices().getRead(),
                result -> result.setListServices(reads.answer(request.getListServices(), caller)));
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

    private void add(Request request, ReadOptions options, Consumer<Result.Builder> answer) {
        byOptions.computeIfAbsent(options, first -> new ArrayList<>()).add(new Read(request.getCorrelation(), answer));
    }

    private void answer(ReadOptions options, List<Read> sameOptions) {
        var unused = admit(options).whenComplete((nothing, failure) -> {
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
            return reads.admitWithin(options, Unary.DEFAULT_DEADLINE);
        } catch (RuntimeException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    private static void reply(Read read, EncodedServerFrame.Builder frame) {
        Result.Builder result = Result.newBuilder();
        try {
            read.answer().accept(result);
        } catch (Rejection | ReplicaException refusal) {
            result.setError(Statuses.error(refusal));
        }
        frame.addRepliesBuilder()
                .setCorrelation(read.correlation())
                .setResult(result.build().toByteString());
    }
}
