// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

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

    /**
     * Returns the response for a request that has failed, in the form that clients of the other registry expect.
     *
     * @param status the HTTP status code
     * @param reason says what was wrong; may contain any text of the request
     */
    BridgeResponse error(BridgeRequest request, int status, String reason);
}
