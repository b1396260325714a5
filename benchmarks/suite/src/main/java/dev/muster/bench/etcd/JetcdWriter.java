// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import dev.muster.bench.system.RetryingWriter;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Writes with jetcd and its default settings, and repeats a write that fails or takes too long. */
final class JetcdWriter implements RetryingWriter {
    /** The default of etcdctl. jetcd has none, and notices a silent node only by its pings, after 40 s. */
    private static final long TIMEOUT_SECONDS = 5;

    private final Client client;

    JetcdWriter(List<String> urls) {
        client = Client.builder().endpoints(urls.toArray(String[]::new)).build();
    }

    @Override
    public void write(byte[] payload) throws InterruptedException {
        while (!Thread.interrupted()) {
            try {
                client.getKVClient()
                        .put(ByteSequence.from(Etcd.key("gap", "i-2")), ByteSequence.from(payload))
                        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException | TimeoutException e) {
                // The client selects the node for the next attempt.
            }
        }
        throw new InterruptedException();
    }

    @Override
    public void close() {
        client.close();
    }
}
