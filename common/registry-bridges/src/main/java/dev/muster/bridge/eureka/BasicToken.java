// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import dev.muster.bridge.BridgeRequest;
import dev.muster.core.Rejection;
import dev.muster.v1.Reason;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * The token in the URL of a client, {@code http://anything:TOKEN@host:port/eureka/}. Clients send it as the password of basic
 * authentication. Stateless.
 */
final class BasicToken {
    private static final String BASIC = "Basic ";

    private BasicToken() {}

    /** Returns the token; empty if the client uses no basic authentication, or an empty password. */
    static Optional<String> of(BridgeRequest request) {
        String authorization = request.header("authorization").orElse("");
        if (!authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return Optional.empty();
        }
        try {
            byte[] credentials = Base64.getDecoder()
                    .decode(authorization.substring(BASIC.length()).trim());
            String text = new String(credentials, StandardCharsets.UTF_8);
            return Optional.of(text.substring(text.indexOf(':') + 1)).filter(token -> !token.isEmpty());
        } catch (IllegalArgumentException e) {
            throw Rejection.of(
                    Reason.REASON_UNAUTHENTICATED,
                    "the basic authentication is not readable (expected: any user, and a token as password)");
        }
    }
}
