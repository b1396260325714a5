// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.server.replica.CatchUpTracker;
import java.util.Map;

/** Passes requests on as soon as the node has caught up since its start. Thread-safe. */
final class CatchUpGuard implements Router.Handler {
    private final CatchUpTracker catchUp;
    private final Router.Handler handler;

    CatchUpGuard(CatchUpTracker catchUp, Router.Handler handler) {
        this.catchUp = catchUp;
        this.handler = handler;
    }

    @Override
    public void handle(Exchange exchange, Map<String, String> variables) {
        catchUp.check();
        handler.handle(exchange, variables);
    }
}
