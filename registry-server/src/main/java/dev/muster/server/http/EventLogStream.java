// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.response.Body;
import dev.muster.response.Payload;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.TailEventsRequest;
import dev.muster.v1.TailEventsResponse;
import java.util.List;
import java.util.Optional;

/**
 * Sends the event log of the registry as server-sent events. Each server-sent event contains all registry events since the
 * previous one. Stateless.
 */
final class EventLogStream {
    private EventLogStream() {}

    static void start(RegistryCalls calls, Exchange exchange, Parameters parameters) {
        TailEventsRequest request = parameters.toRequest(TailEventsRequest.newBuilder()
                .setResumeToken(ServerSentEvents.resumeToken(exchange))
                .build());
        ServerSentEvents.start(calls, EventsGrpc.getTailMethod(), List.of(request), exchange, EventLogStream::convert);
    }

    private static Optional<Body> convert(Payload encoded) {
        try {
            TailEventsResponse message = TailEventsResponse.parseFrom(encoded.toByteString());
            return Optional.of(
                    message.getEventsCount() == 0
                            ? ServerSentEvents.comment(
                                    "revision " + message.getHeader().getRevision())
                            : ServerSentEvents.event("events", message.getResumeToken(), message));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a message of this node is not readable", e);
        }
    }
}
