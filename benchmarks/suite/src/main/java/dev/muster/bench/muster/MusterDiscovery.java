// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import dev.muster.bench.system.Discovery;
import dev.muster.bench.system.Watches.Listener;
import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Channels to {@code muster:///} and {@code xds:///}. */
final class MusterDiscovery implements Discovery {
    private static final int MIN_WEIGHT = 100;

    private final MusterClient client;
    private final int port;
    private final AtomicInteger changes = new AtomicInteger();

    MusterDiscovery(MusterClient client, int port) {
        this.client = client;
        this.port = port;
    }

    @Override
    public AutoCloseable follow(Protocol protocol, List<String> services, int connections, Listener listener)
            throws Exception {
        return switch (protocol) {
            case OWN -> new MusterWatches(port).watch(services, connections, 1, listener);
            case XDS -> XdsStreams.open(port, services, connections, listener);
        };
    }

    @Override
    public CompletableFuture<?> change(String service, String id) {
        int weight = MIN_WEIGHT + changes.incrementAndGet() % 1_000;
        return client.writeAsync(
                Change.update(InstanceKey.of(service, id), InstanceUpdate.none().weight(weight)));
    }

    @Override
    public void close() {
        client.close();
    }
}
