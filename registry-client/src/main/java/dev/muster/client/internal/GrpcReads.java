// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import dev.muster.client.ClientOptions;
import dev.muster.client.Consistency;
import dev.muster.client.Explanations;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.Moment;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceQuery;
import dev.muster.client.ServiceSummary;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.connection.UnaryCalls;
import dev.muster.client.internal.event.EventMapper;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.PendingCalls;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.mapping.PagedSpliterator;
import dev.muster.client.internal.session.PendingRead;
import dev.muster.encoded.v1.EncodedLookupResponse;
import dev.muster.selector.MetadataSelector;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegistryGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads services and their instances at the leader or at any node. Thread-safe. */
final class GrpcReads {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcReads.class);
    private static final int PAGE_SIZE = 1_000;
    private static final MethodDescriptor<LookupRequest, EncodedLookupResponse> LOOKUP =
            MessageMapper.withResponseType(RegistryGrpc.getLookupMethod(), EncodedLookupResponse.getDefaultInstance());

    private final ClientOptions options;
    private final RestartingLoop loop;
    private final BlockingCalls blocking;
    private final ApplicationCalls calls;
    private final Supplier<ConnectionComponents> connections;
    private final DecodedListCache listCache = new DecodedListCache();

    /** The selector warnings that were already logged. The set stays small, because there are only two different warnings. */
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    GrpcReads(
            ClientOptions options,
            RestartingLoop loop,
            BlockingCalls blocking,
            ApplicationCalls calls,
            Supplier<ConnectionComponents> connections) {
        this.options = options;
        this.loop = loop;
        this.blocking = blocking;
        this.calls = calls;
        this.connections = connections;
    }

    /** Looks up instances. {@code atLeader} executes linearizable lookups of the current state. */
    CompletableFuture<LookupResult> lookup(LookupQuery query, Consumer<PendingRead> atLeader) {
        return loop.call(PendingCalls.Kind.READ, () -> {
            try {
                checkSelector(query.selector());
            } catch (MusterException e) {
                return CompletableFuture.failedFuture(e);
            }
            PendingRead read = start(query, atLeader);
            return Futures.forCaller(loop, read.answer(), response -> result(read.request(), response));
        });
    }

    private UnaryCalls unary() {
        return connections.get().calls();
    }

    /** Refuses an invalid selector as a node does, and logs each warning about a valid one once. */
    private void checkSelector(String selector) {
        if (selector.isEmpty()) {
            return;
        }
        try {
            MetadataSelector.parse(selector)
                    .warning()
                    .filter(warned::add)
                    .ifPresent(warning -> LOG.warn("{}: {}", selector, warning));
        } catch (MetadataSelector.InvalidException e) {
            throw new MusterException(
                    MusterException.Reason.INVALID, MusterException.Fate.NOT_APPLIED, String.valueOf(e.getMessage()));
        }
    }

    private LookupResult result(LookupRequest request, EncodedLookupResponse response) {
        return MessageMapper.lookupResult(response, listCache.instances(request, response.getInstancesList()));
    }

    private PendingRead start(LookupQuery query, Consumer<PendingRead> atLeader) {
        long deadline = loop.nanoTime() + options.requestTimeout().toNanos();
        PendingRead read = new PendingRead(MessageMapper.lookup(query, options.namespace()), deadline);
        query.timeout().ifPresent(timeout -> endAfter(timeout, query.service(), read));
        if (query.consistency().level() == Consistency.Level.LINEARIZABLE
                && !read.request().hasAt()) {
            atLeader.accept(read);
        } else {
            lookupAtAnyNode(read);
        }
        return read;
    }

    private void endAfter(Duration timeout, String service, PendingRead read) {
        EventLoop.Timer timer = loop.schedule(
                timeout,
                () -> read.answer()
                        .completeExceptionally(ErrorMapper.unavailable(
                                "no list of " + service + " within " + timeout.toMillis() + " ms")));
        loop.whenDone(read.answer(), (answer, failure) -> timer.cancel());
        if (timeout.compareTo(options.requestTimeout()) < 0) {
            askOtherNodesSoon(timeout, read);
        }
    }

    /**
     * Starts a hedged lookup after a quarter of the timeout, because the attempt at a hanging node can outlast a short timeout.
     * Only the original attempt reports failures.
     */
    private void askOtherNodesSoon(Duration timeout, PendingRead read) {
        long deadline = loop.nanoTime() + timeout.toNanos();
        EventLoop.Timer timer = loop.schedule(timeout.dividedBy(4), () -> {
            var unused = unary().hedge(deadline, node -> node.call(LOOKUP, read.request()))
                    .thenAccept(read.answer()::complete);
        });
        loop.whenDone(read.answer(), (answer, failure) -> timer.cancel());
    }

    void lookupAtAnyNode(PendingRead read) {
        Futures.forward(loop, unary().read(LOOKUP, read.request(), read.deadlineNanos()), read.answer());
    }

    Explanations explain(LookupQuery query) {
        return EventMapper.explanations(blocking.awaitRead(
                calls.read(RegistryGrpc.getExplainMethod(), MessageMapper.lookup(query, options.namespace()))));
    }

    /** Returns the services of a query. All pages of a past moment are from the same revision. */
    Stream<ServiceSummary> services(ServiceQuery query) {
        checkSelector(query.selector());
        ListServicesRequest.Builder next = MessageMapper.listServices(query).setPageSize(PAGE_SIZE);
        Function<String, ListServicesResponse> fetch = token -> {
            ListServicesResponse page = blocking.awaitRead(calls.read(
                    RegistryGrpc.getListServicesMethod(),
                    next.setPageToken(token).build()));
            if (next.hasAt() && !page.getNextPageToken().isEmpty()) {
                next.setAt(MessageMapper.moment(Moment.of(page.getHeader().getRevision())));
            }
            return page;
        };
        return PagedSpliterator.stream(
                        fetch, ListServicesResponse::getServicesList, ListServicesResponse::getNextPageToken)
                .map(MessageMapper::summary);
    }
}
