// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

import dev.muster.testing.simulation.kernel.Host;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The messages that have arrived for one end of a call. Delivers as many as were requested, and then the end of the stream. */
final class Inbox {
    private final Host host;
    private final Consumer<InputStream> onMessage;
    private final Queue<InputStream> messages = new ArrayDeque<>();
    private long requested;
    private @Nullable Runnable onEnd;
    private boolean delivering;
    private boolean closed;

    /** Without it, gRPC hands the object of the sender to the receiver, with the fields that were added in encoded form unparsed. */
    private static final class Bytes extends ByteArrayInputStream implements KnownLength {
        private Bytes(byte[] bytes) {
            super(bytes);
        }

        static Bytes of(InputStream message) {
            try {
                return new Bytes(
                        message instanceof KnownLength
                                ? message.readNBytes(message.available())
                                : message.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    Inbox(Host host, Consumer<InputStream> onMessage) {
        this.host = host;
        this.onMessage = onMessage;
    }

    void request(int count) {
        requested += count;
        if (!delivering && !messages.isEmpty()) {
            host.execute(this::deliver);
        }
    }

    void add(InputStream message) {
        messages.add(Bytes.of(message));
        deliver();
    }

    /** Runs the action after the last message. */
    void end(Runnable action) {
        onEnd = action;
        deliver();
    }

    /** Delivers nothing more. */
    void close() {
        closed = true;
    }

    private void deliver() {
        delivering = true;
        while (!closed && requested > 0 && !messages.isEmpty()) {
            requested--;
            onMessage.accept(messages.remove());
        }
        delivering = false;
        if (!closed && messages.isEmpty() && onEnd != null) {
            closed = true;
            onEnd.run();
        }
    }
}
