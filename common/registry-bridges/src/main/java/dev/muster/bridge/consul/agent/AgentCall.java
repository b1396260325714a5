// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import dev.muster.core.Rejection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The supported calls of Consul's agent API. A path that ends with a slash is followed by an id. A request is mapped to the first
 * constant whose path matches.
 */
enum AgentCall {
    REGISTER("PUT", "service/register"),
    DEREGISTER("PUT", "service/deregister/"),
    MAINTENANCE("PUT", "service/maintenance/"),
    PASS("PUT", "check/pass/"),
    WARN("PUT", "check/warn/"),
    FAIL("PUT", "check/fail/"),
    UPDATE("PUT", "check/update/"),
    SERVICES("GET", "services"),
    CHECKS("GET", "checks"),
    SERVICE("GET", "service/");

    private final String method;
    private final String path;

    AgentCall(String method, String path) {
        this.method = method;
        this.path = "/v1/agent/" + path;
    }

    static Optional<AgentCall> of(String path) {
        return Arrays.stream(values())
                .filter(call -> call.path.endsWith("/") ? path.startsWith(call.path) : path.equals(call.path))
                .findFirst();
    }

    String method() {
        return method;
    }

    /** Returns the decoded service id or check id at the end of the requested path. The id may contain slashes. */
    String id(String requested) {
        String encoded = requested.substring(path.length());
        try {
            if (!encoded.isEmpty()) {
                return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
            }
        } catch (IllegalArgumentException malformed) {
            // The error is the same as without an id.
        }
        throw Rejection.invalid("the path", requested, "an id at its end, with percent encoding");
    }
}
