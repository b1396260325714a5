// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import dev.muster.bench.system.RetryingWriter;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;

/** Writes with the Java client, which retries by itself. Repeats a write only after the client has given up. */
final class MusterWriter implements RetryingWriter {
    private final MusterClient client;

    MusterWriter(MusterClient client) {
        this.client = client;
    }

    @Override
    public void write(byte[] payload) throws InterruptedException {
        while (true) {
            try {
                var unused = client.write(Change.register(MusterTarget.instance("gap", "i-1", payload)));
                return;
            } catch (MusterException e) {
                if (e.reason() == MusterException.Reason.LIMIT) {
                    throw e;
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
