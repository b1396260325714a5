// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;

/** Routers for tests of what precedes the routing. */
public final class Routers {
    private Routers() {}

    public static Router refusingAll() {
        return new Router(
                List.of(),
                (exchange, path) -> exchange.respond(ErrorBody.of(HttpResponseStatus.NOT_FOUND, "no routes")));
    }
}
