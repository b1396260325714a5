// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import dev.muster.v1.Reason;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A bridge for clients that use HTTP. Thread-safe; no method blocks. */
public interface HttpBridge {
    /** Whether the bridge answers requests for this path. */
    boolean covers(String path);

    /**
     * Answers a request. An exception, thrown or in the future, becomes the response for that error. The future is cancelled if
     * the client closes the connection.
     */
    CompletableFuture<BridgeResponse> answer(BridgeRequest request);

    /** Returns the headers that clients expect in the response for an error. */
    default Map<String, String> errorHeaders(Reason reason) {
        return Map.of();
    }
}
