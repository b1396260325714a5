// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.BridgeRequest;
import dev.muster.bridge.BridgeResponse;
import dev.muster.bridge.FaultBarrier;
import dev.muster.bridge.HttpBridge;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.BridgeCallerFactory;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.v1.Reason;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Passes an exchange to a bridge. Thread-safe. */
final class BridgedExchange implements BridgeRequest {
    private static final FaultBarrier FAULTS = new FaultBarrier();

    private final Exchange exchange;
    private final BridgeCallerFactory clients;

    private BridgedExchange(Exchange exchange, BridgeCallerFactory clients) {
        this.exchange = exchange;
        this.clients = clients;
    }

    static void answer(HttpBridge bridge, Exchange exchange, BridgeCallerFactory clients) {
        if (clients.isCutOff()) {
            // Make the client reconnect, because a load balancer selects another node only for a new connection.
            exchange.closeConnection();
        }
        BridgeRequest request = new BridgedExchange(exchange, clients);
        CompletableFuture<BridgeResponse> answer = start(bridge, request);
        exchange.whenCancelled(() -> answer.cancel(false));
        var _ = answer.whenComplete((response, failure) -> {
            if (failure == null) {
                exchange.respond(response(response));
            } else if (!answer.isCancelled()) {
                exchange.respond(error(bridge, request, failure));
            }
        });
    }

    private static Response response(BridgeResponse response) {
        return new Response(
                HttpResponseStatus.valueOf(response.status()),
                response.contentType(),
                response.body(),
                response.headers());
    }

    private static CompletableFuture<BridgeResponse> start(HttpBridge bridge, BridgeRequest request) {
        try {
            return bridge.answer(request);
        } catch (RuntimeException | Error failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Builds the error response. The status, and headers such as Retry-After, are those of the HTTP API; the bridge formats the body. */
    private static Response error(HttpBridge bridge, BridgeRequest request, Throwable failure) {
        dev.muster.v1.Error error = Statuses.error(failure);
        if (error.getReason() == Reason.REASON_INTERNAL) {
            FAULTS.log(failure);
        }
        Response own = ErrorBody.of(error);
        Response response = response(bridge.error(request, own.status().code(), ErrorText.of(error)));
        for (Map.Entry<String, String> header : own.headers().entrySet()) {
            response = response.withHeader(header.getKey(), header.getValue());
        }
        return response;
    }

    @Override
    public String method() {
        return exchange.method().equals(HttpMethod.HEAD)
                ? HttpMethod.GET.name()
                : exchange.method().name();
    }

    @Override
    public String path() {
        return exchange.rawPath();
    }

    @Override
    public Map<String, List<String>> parameters() {
        return exchange.parameters();
    }

    @Override
    public Optional<String> header(String name) {
        return exchange.header(name);
    }

    @Override
    public String address() {
        return exchange.caller().address();
    }

    @Override
    public String body() {
        return exchange.body();
    }

    @Override
    public boolean isAbandoned() {
        return exchange.isAbandoned();
    }

    @Override
    public BridgeCaller caller(Optional<String> token) {
        LocalCaller sender = exchange.caller();
        return clients.client(new LocalCaller(
                sender.address(),
                sender.certificate(),
                token.map(text -> "Bearer " + text).orElse(sender.authorization()),
                null));
    }
}
