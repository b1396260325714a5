// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.config.ValueParsers;
import dev.muster.core.Rejection;
import dev.muster.v1.Header;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.WatchGrpc;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Returns the instances of a service: at once, after the next change ({@code index} and {@code wait}), or as a stream of
 * changes. Thread-safe.
 */
final class ServiceRoute implements Router.Handler {
    /** The response header with the revision and epoch of the list. A client passes it as {@code index} to wait for a change. */
    static final String INDEX_HEADER = "x-muster-index";

    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(30);
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);
    /** A revision, and the id of its epoch unless it is the current one. */
    private static final Pattern INDEX = Pattern.compile("([0-9]{1,18})(?:-([0-9a-f]{16}))?");

    private final RegistryCalls calls;
    private final ServiceWatch events = new ServiceWatch();

    ServiceRoute(RegistryCalls calls) {
        this.calls = calls;
    }

    @Override
    public void handle(Exchange exchange, Map<String, String> variables) {
        Parameters parameters = Parameters.of(exchange, variables);
        Header from = parameters.take("index", ServiceRoute::position).orElse(Header.getDefaultInstance());
        Optional<Duration> wait = parameters.take("wait", ValueParsers.duration(Duration.ZERO, MAX_WAIT));
        LookupRequest request = parameters.toRequest(LookupRequest.getDefaultInstance());
        if (ServerSentEvents.requestedBy(exchange)) {
            if (!request.getSelector().isEmpty()) {
                throw Rejection.invalid(
                        "selector",
                        request.getSelector(),
                        "none for a stream, which has all instances; use long polling");
            }
            ServerSentEvents.start(
                    calls,
                    WatchGrpc.getOpenMethod(),
                    ServiceWatch.requests(request, from, ServerSentEvents.resumeToken(exchange)),
                    exchange,
                    events);
        } else if (from.getRevision() == 0) {
            lookup(exchange, request, 0);
        } else {
            var _ = LongPoll.await(calls, exchange, request, from, wait.orElse(DEFAULT_WAIT))
                    .whenComplete((revision, failure) -> {
                        if (failure == null) {
                            lookup(exchange, request, revision);
                        } else {
                            exchange.closeConnectionIfUnavailable(failure);
                            exchange.fail(failure);
                        }
                    });
        }
    }

    private void lookup(Exchange exchange, LookupRequest request, long minRevision) {
        ReadOptions read = request.getRead().toBuilder()
                .setMinRevision(Math.max(minRevision, request.getRead().getMinRevision()))
                .build();
        calls.list(
                RegistryGrpc.getLookupMethod(),
                request.toBuilder().setRead(read).build(),
                exchange,
                response -> exchange.respond(
                        Response.json(response).withHeader(INDEX_HEADER, index((LookupResponse) response.head()))));
    }

    private static String index(LookupResponse response) {
        Header header = response.getHeader();
        return header.getRevision() + "-" + String.format("%016x", header.getEpochId());
    }

    private static Header position(String index) {
        Matcher matcher = INDEX.matcher(index);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("a revision, or the header " + INDEX_HEADER + " of a previous response");
        }
        String epoch = matcher.group(2);
        return Header.newBuilder()
                .setRevision(Long.parseLong(matcher.group(1)))
                .setEpochId(epoch == null ? 0 : Long.parseUnsignedLong(epoch, 16))
                .build();
    }
}
