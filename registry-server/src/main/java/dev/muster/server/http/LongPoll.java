// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.ByteString;
import dev.muster.response.ListMessage;
import dev.muster.response.Payload;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.v1.Header;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Reason;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Waits until a service has changed. Confined to the executor of the call.
 *
 * <p>Long polling exists because scripts and many libraries cannot read a stream of events. It opens an ordinary watch for each
 * request, so that the server needs no second mechanism to detect changes.
 */
final class LongPoll extends ClientCall.Listener<Payload> {
    private final ClientCall<WatchRequest, Payload> call;
    private final CompletableFuture<Long> changed = new CompletableFuture<>();

    private LongPoll(ClientCall<WatchRequest, Payload> call) {
        this.call = call;
    }

    /**
     * Returns the revision of a change after this position. The result is 0 if there is none within the time. A list of another
     * epoch counts as changed.
     */
    static CompletableFuture<Long> await(
            RegistryCalls calls, Exchange exchange, LookupRequest service, Header from, Duration wait) {
        LongPoll poll = new LongPoll(calls.stream(WatchGrpc.getOpenMethod(), exchange));
        exchange.whenCancelled(poll::cancel);
        poll.call.start(poll, new Metadata());
        ServiceWatch.requests(service, from, ByteString.EMPTY).forEach(poll.call::sendMessage);
        poll.call.request(1);
        return poll.changed
                .completeOnTimeout(0L, wait.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((revision, failure) -> poll.cancel());
    }

    private void cancel() {
        call.cancel("the request has ended", null);
    }

    @Override
    public void onMessage(Payload frame) {
        WatchResponse message = ServiceWatch.parse(frame);
        int listed = frame instanceof ListMessage list ? list.elements().count() : 0;
        switch (message.getResponseCase()) {
            case SNAPSHOT -> changed.complete(message.getSnapshot().getHeader().getRevision());
            case DELTA -> {
                if (listed
                                + message.getDelta().getChangedCount()
                                + message.getDelta().getRemovedCount()
                        > 0) {
                    changed.complete(message.getDelta().getHeader().getRevision());
                }
            }
            case ERROR ->
                changed.completeExceptionally(
                        new ReplicaException(message.getError().getError()));
            case PROGRESS, HELLO, RESPONSE_NOT_SET -> {}
        }
        call.request(1);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        changed.completeExceptionally(
                status.isOk()
                        ? new ReplicaException(
                                Statuses.error(Reason.REASON_UNAVAILABLE, "this node stops; ask another one"))
                        : status.asRuntimeException(trailers));
    }
}
