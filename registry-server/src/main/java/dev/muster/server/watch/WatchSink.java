// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.watch;

import dev.muster.core.name.ServiceName;
import dev.muster.response.Payload;
import dev.muster.v1.Error;
import java.util.Optional;

/** The output of a watch stream. Called only on the event loop of the {@link WatchHub}; no method may block. */
public interface WatchSink {
    /**
     * Whether the client can receive more frames. The implementation calls {@link WatchSubscriptions#ready()} when it can
     * again.
     */
    boolean isReady();

    /** Returns why the client may not read this service now. A stream of one service can leave this out, and end itself instead. */
    default Optional<Error> denial(ServiceName service) {
        return Optional.empty();
    }

    /** Sends a {@code WatchResponse}. */
    void send(Payload frame);

    /** Requests the next message from the client. Called once for each processed message (flow control). */
    void takeNext();

    /** Ends the stream normally, after the client has ended its side. */
    void complete();

    /** Ends the stream with an error. Nothing is sent afterwards. */
    void fail(Error error);
}
