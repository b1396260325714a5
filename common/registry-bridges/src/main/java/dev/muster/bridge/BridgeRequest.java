// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An HTTP request to a bridge. Thread-safe. */
public interface BridgeRequest {
    /** The method in capitals. {@code HEAD} counts as {@code GET}. */
    String method();

    /** The path as it was sent, with percent encoding. */
    String path();

    /** The decoded parameters of the query. */
    Map<String, List<String>> parameters();

    /** The value of a header. */
    Optional<String> header(String name);

    /** The IP address from which the request came. */
    String address();

    /** The body as text. Available only until {@link HttpBridge#answer} returns. */
    String body();

    /**
     * The client that sent the request.
     *
     * @param token the token of the client; if empty, its certificate or the header {@code Authorization} identifies it
     */
    BridgeCaller caller(Optional<String> token);

    /** Whether the client has closed the connection, so that it gets no answer. */
    boolean isAbandoned();

    /** Returns the first value of a parameter. */
    default Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters().get(name)).map(values -> values.get(0));
    }
}
