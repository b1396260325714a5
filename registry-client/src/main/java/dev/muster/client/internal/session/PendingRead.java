// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.encoded.v1.EncodedLookupResponse;
import dev.muster.v1.LookupRequest;
import java.util.concurrent.CompletableFuture;

/** A lookup that waits for its answer. Confined to the event loop, except for {@link #answer}. */
public final class PendingRead {
    private final LookupRequest request;
    private final long deadlineNanos;
    private final CompletableFuture<EncodedLookupResponse> answer = new CompletableFuture<>();
    private long startNanos;

    /** {@code deadlineNanos} is a time of the loop's clock. */
    public PendingRead(LookupRequest request, long deadlineNanos) {
        this.request = request;
        this.deadlineNanos = deadlineNanos;
    }

    public LookupRequest request() {
        return request;
    }

    public long deadlineNanos() {
        return deadlineNanos;
    }

    public CompletableFuture<EncodedLookupResponse> answer() {
        return answer;
    }

    /** Records when the session accepted this lookup. */
    void start(long nanos) {
        startNanos = nanos;
    }

    /** Returns the time since the session accepted this lookup. */
    long elapsedNanos(long now) {
        return now - startNanos;
    }
}
