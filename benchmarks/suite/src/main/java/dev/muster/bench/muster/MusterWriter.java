// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import dev.muster.bench.system.RetryingWriter;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes with the Java client, which retries by itself. Repeats a write only after the client has given up. */
final class MusterWriter implements RetryingWriter {
    private final MusterClient client;
    private final String id;

    /** Creates clients that know all these nodes. */
    record Factory(
            List<String> addresses,
            List<String> jars,
            @Nullable Certificates certificates) implements RetryingWriter.Factory {
        @Override
        public RetryingWriter create(String id) {
            MusterClient.Builder builder = MusterClient.builder().endpoints(addresses.toArray(String[]::new));
            if (certificates != null) {
                builder.tls(certificates.files(Certificates.OPERATOR));
            }
            return new MusterWriter(builder.clientName("benchmark").connect(), id);
        }
    }

    MusterWriter(MusterClient client, String id) {
        this.client = client;
        this.id = id;
    }

    @Override
    public void write(byte[] payload) throws InterruptedException {
        while (true) {
            try {
                var _ = client.write(Change.register(MusterTarget.instance("gap", id, payload)));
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
