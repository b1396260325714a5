// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/** Tells when a call passes its request to a connection. Before that, no node can execute it. Thread-safe. */
final class SendTracer extends ClientStreamTracer.Factory {
    private final Runnable onSent;

    /** {@code onSent} runs on any thread. */
    SendTracer(Runnable onSent) {
        this.onSent = onSent;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void outboundMessage(int number) {
                onSent.run();
            }
        };
    }
}
