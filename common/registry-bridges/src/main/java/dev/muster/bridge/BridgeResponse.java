// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import com.google.protobuf.ByteString;
import dev.muster.response.Body;
import java.util.Map;

/**
 * The response of a bridge. Immutable.
 *
 * @param status the HTTP status code
 * @param headers the HTTP headers to send in addition to those that every response has
 */
public record BridgeResponse(int status, String contentType, Body body, Map<String, String> headers) {
    public static final String JSON = "application/json";
    public static final String TEXT = "text/plain; charset=utf-8";

    /** Copies the map. */
    public BridgeResponse {
        headers = Map.copyOf(headers);
    }

    public BridgeResponse(int status, String contentType, ByteString body, Map<String, String> headers) {
        this(status, contentType, Body.of(body), headers);
    }

    public static BridgeResponse of(String contentType, Body body) {
        return new BridgeResponse(200, contentType, body, Map.of());
    }

    public static BridgeResponse of(String contentType, String body) {
        return new BridgeResponse(200, contentType, ByteString.copyFromUtf8(body), Map.of());
    }

    /** A response without a body. */
    public static BridgeResponse empty(int status) {
        return new BridgeResponse(status, JSON, ByteString.EMPTY, Map.of());
    }
}
