// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tells when a call passes its request to a connection, before which no node can execute it, and when a long answer arrives.
 * Thread-safe.
 */
final class ProgressTracer extends ClientStreamTracer.Factory {
    private static final int LONG_ANSWER_BYTES = 256 * 1024;

    private final Runnable onSent;
    private final Runnable onLongAnswer;

    /** Both tasks run on any thread, also repeatedly: {@code onLongAnswer} for each 256 KiB of one message. */
    ProgressTracer(Runnable onSent, Runnable onLongAnswer) {
        this.onLongAnswer = onLongAnswer;
        this.onSent = onSent;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            private final AtomicLong received = new AtomicLong();

            @Override
            public void inboundMessage(int number) {
                received.set(0);
            }

            @Override
            public void inboundWireSize(long bytes) {
                if (received.addAndGet(bytes) > LONG_ANSWER_BYTES) {
                    received.set(0);
                    onLongAnswer.run();
                }
            }

            @Override
            public void outboundMessage(int number) {
                onSent.run();
            }
        };
    }
}
