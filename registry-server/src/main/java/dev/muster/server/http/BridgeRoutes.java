// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.bridge.HttpBridge;
import dev.muster.server.rpc.BridgeCallerFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Passes requests to the bridge that covers their path. Thread-safe. */
record BridgeRoutes(List<HttpBridge> bridges, BridgeCallerFactory clients) implements Router.Handler {
    /** Copies the list. */
    BridgeRoutes {
        bridges = List.copyOf(bridges);
    }

    @Override
    public void handle(Exchange exchange, Map<String, String> variables) {
        Optional<HttpBridge> found = bridges.stream()
                .filter(bridge -> bridge.covers(exchange.rawPath()))
                .findFirst();
        found.ifPresentOrElse(
                bridge -> BridgedExchange.answer(bridge, exchange, clients),
                () -> Router.NOT_FOUND.handle(exchange, variables));
    }
}
