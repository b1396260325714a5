// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.muster.response.Body;
import dev.muster.response.ListMessage;
import dev.muster.response.Payload;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Header;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Subscribe;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The watch of a service for an HTTP client. Its events are "snapshot" with all instances, and "change" with those that changed
 * or were removed since the previous event. Thread-safe.
 */
final class ServiceWatch implements ServerSentEvents.Format {
    /** An event, and the message that it comes from. */
    private record Converted(Payload message, Optional<Body> event) {}

    /** Caches the last conversion, because thousands of streams receive the same message one after the other. */
    private volatile @Nullable Converted last;

    /**
     * Returns the requests that open a watch. {@code from} has the epoch and revision of the list that the client already has;
     * revision 0 means that the client has no list.
     */
    static List<WatchRequest> requests(LookupRequest service, Header from, ByteString resumeToken) {
        Subscribe.Builder subscribe = Subscribe.newBuilder()
                .setWatch(1)
                .setNamespace(service.getNamespace())
                .setService(service.getService())
                .setResumeToken(resumeToken);
        if (from.getRevision() != 0) {
            subscribe.setPosition(from);
        }
        return List.of(
                WatchRequest.newBuilder()
                        .setHello(WatchHello.newBuilder().setClientName("http"))
                        .build(),
                WatchRequest.newBuilder().setSubscribe(subscribe).build());
    }

    /** Parses a watch message. For a {@link ListMessage}, the result omits the list. */
    static WatchResponse parse(Payload message) {
        if (message instanceof ListMessage list) {
            WatchResponse.Builder frame = WatchResponse.newBuilder();
            return frame.setField(
                            WatchResponse.getDescriptor()
                                    .findFieldByNumber(list.envelope().get(0)),
                            list.head())
                    .build();
        }
        try {
            return WatchResponse.parseFrom(message.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a message of this node is not readable", e);
        }
    }

    @Override
    public Optional<Body> convert(Payload message) {
        if (message instanceof ListMessage) {
            // Not cached, because it would retain a registry state.
            return convert(parse(message), message);
        }
        Converted known = last;
        if (known == null || !known.message().equals(message)) {
            known = new Converted(message, convert(parse(message), message));
            last = known;
        }
        return known.event();
    }

    private static Optional<Body> convert(WatchResponse message, Payload frame) {
        return switch (message.getResponseCase()) {
            case SNAPSHOT -> event("snapshot", message.getSnapshot().getResumeToken(), message.getSnapshot(), frame);
            case DELTA -> event("change", message.getDelta().getResumeToken(), message.getDelta(), frame);
            case PROGRESS -> Optional.of(heartbeat(message.getProgress().getHeader()));
            case ERROR -> throw new ReplicaException(message.getError().getError());
            case HELLO, RESPONSE_NOT_SET -> Optional.empty();
        };
    }

    private static Optional<Body> event(String type, ByteString token, Message parsed, Payload frame) {
        return Optional.of(
                frame instanceof ListMessage list
                        ? ServerSentEvents.event(type, token, list)
                        : ServerSentEvents.event(type, token, parsed));
    }

    /** Returns a heartbeat. It is a comment and not an event, because clients expect no other event types. */
    private static Body heartbeat(Header header) {
        String age = header.getAgeMillis() < 0 ? "" : ", age " + header.getAgeMillis() + " ms";
        return ServerSentEvents.comment("revision " + header.getRevision() + age);
    }
}
