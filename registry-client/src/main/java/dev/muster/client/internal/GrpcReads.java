// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import dev.muster.client.ClientOptions;
import dev.muster.client.Consistency;
import dev.muster.client.Explanations;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.Moment;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceSummary;
import dev.muster.client.internal.connection.UnaryCalls;
import dev.muster.client.internal.event.EventMapper;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.session.PendingRead;
import dev.muster.encoded.v1.EncodedLookupResponse;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegistryGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads services and their instances at the leader or at any node. Thread-safe. */
final class GrpcReads {
    private static final MethodDescriptor<LookupRequest, EncodedLookupResponse> LOOKUP =
            MessageMapper.withResponseType(RegistryGrpc.getLookupMethod(), EncodedLookupResponse.getDefaultInstance());

    private final ClientOptions options;
    private final EventLoop loop;
    private final BlockingCalls blocking;
    private final UnaryCalls calls;
    private final DecodedListCache listCache = new DecodedListCache();

    GrpcReads(ClientOptions options, EventLoop loop, BlockingCalls blocking, UnaryCalls calls) {
        this.options = options;
        this.loop = loop;
        this.blocking = blocking;
        this.calls = calls;
    }

    /** Looks up instances. {@code atLeader} executes linearizable lookups of the current state. */
    CompletableFuture<LookupResult> lookup(LookupQuery query, Consumer<PendingRead> atLeader) {
        long deadline = loop.nanoTime() + options.requestTimeout().toNanos();
        PendingRead read = new PendingRead(MessageMapper.lookup(query, options.namespace()), deadline);
        query.timeout().ifPresent(timeout -> endAfter(timeout, query.service(), read));
        if (query.consistency().level() == Consistency.Level.LINEARIZABLE
                && !read.request().hasAt()) {
            atLeader.accept(read);
        } else {
            lookupAtAnyNode(read);
        }
        return Futures.forCaller(
                read.answer(),
                response -> MessageMapper.lookupResult(
                        response, listCache.instances(read.request(), response.getInstancesList())));
    }

    private void endAfter(Duration timeout, String service, PendingRead read) {
        EventLoop.Timer timer = loop.schedule(
                timeout,
                () -> read.answer()
                        .completeExceptionally(new MusterException(
                                MusterException.Reason.UNAVAILABLE,
                                MusterException.Fate.NOT_APPLIED,
                                "no list of " + service + " within " + timeout.toMillis() + " ms")));
        Futures.whenDone(read.answer(), (answer, failure) -> timer.cancel());
        if (timeout.compareTo(options.requestTimeout()) < 0) {
            askOtherNodesSoon(timeout, read);
        }
    }

    /** The attempt at a hanging node can last longer than a short timeout. Only the first attempt reports failures. */
    private void askOtherNodesSoon(Duration timeout, PendingRead read) {
        long deadline = loop.nanoTime() + timeout.toNanos();
        EventLoop.Timer timer = loop.schedule(timeout.dividedBy(4), () -> {
            var unused = calls.hedge(deadline, node -> node.call(LOOKUP, read.request()))
                    .thenAccept(read.answer()::complete);
        });
        Futures.whenDone(read.answer(), (answer, failure) -> timer.cancel());
    }

    void lookupAtAnyNode(PendingRead read) {
        Futures.forward(calls.read(LOOKUP, read.request(), read.deadlineNanos()), read.answer());
    }

    Explanations explain(LookupQuery query) {
        return EventMapper.explanations(blocking.awaitRead(
                calls.read(RegistryGrpc.getExplainMethod(), MessageMapper.lookup(query, options.namespace()))));
    }

    Stream<ServiceSummary> services(String namespace, Consistency consistency) {
        return PagedServices.stream(
                token -> page(MessageMapper.listServices(namespace, consistency, PagedServices.PAGE_SIZE, token)));
    }

    /** Returns the services of a past moment. All pages are from the same revision. */
    Stream<ServiceSummary> services(String namespace, Consistency consistency, Moment moment) {
        ListServicesRequest.Builder next =
                MessageMapper.listServices(namespace, consistency, PagedServices.PAGE_SIZE, "").toBuilder()
                        .setAt(MessageMapper.moment(moment));
        return PagedServices.stream(token -> {
            ListServicesResponse page = page(next.setPageToken(token).build());
            if (!page.getNextPageToken().isEmpty()) {
                next.setAt(MessageMapper.moment(Moment.of(page.getHeader().getRevision())));
            }
            return page;
        });
    }

    private ListServicesResponse page(ListServicesRequest request) {
        return blocking.awaitRead(calls.read(RegistryGrpc.getListServicesMethod(), request));
    }
}
