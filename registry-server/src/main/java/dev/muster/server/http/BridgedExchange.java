// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.BridgeRequest;
import dev.muster.bridge.BridgeResponse;
import dev.muster.bridge.HttpBridge;
import dev.muster.server.rpc.LocalClients;
import dev.muster.server.rpc.access.LocalCaller;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Passes an exchange to a bridge. Thread-safe. */
final class BridgedExchange implements BridgeRequest {
    private final Exchange exchange;
    private final LocalClients clients;

    private BridgedExchange(Exchange exchange, LocalClients clients) {
        this.exchange = exchange;
        this.clients = clients;
    }

    static void answer(HttpBridge bridge, Exchange exchange, LocalClients clients) {
        CompletableFuture<BridgeResponse> answer = bridge.answer(new BridgedExchange(exchange, clients));
        exchange.whenCancelled(() -> answer.cancel(false));
        var unused = answer.whenComplete((response, failure) -> {
            if (failure == null) {
                exchange.respond(new Response(
                        HttpResponseStatus.valueOf(response.status()),
                        response.contentType(),
                        response.body(),
                        response.headers()));
            } else {
                exchange.fail(failure);
            }
        });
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
    public String body() {
        return exchange.body();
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
