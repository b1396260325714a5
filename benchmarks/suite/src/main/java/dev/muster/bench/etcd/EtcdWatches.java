// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import dev.muster.bench.etcd.api.WatchCreateRequest;
import dev.muster.bench.etcd.api.WatchGrpc;
import dev.muster.bench.etcd.api.WatchRequest;
import dev.muster.bench.etcd.api.WatchResponse;
import dev.muster.bench.system.RawStreams;
import dev.muster.bench.system.Watches;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Watches as the client of etcd does: one stream for each connection, with all watches of the connection. */
final class EtcdWatches implements Watches {
    private final int port;

    EtcdWatches(int port) {
        this.port = port;
    }

    @Override
    public boolean sharesConnections() {
        return true;
    }

    @Override
    public AutoCloseable watch(String service, int connections, int each, Listener listener) throws Exception {
        CountDownLatch created = new CountDownLatch(connections * each);
        int prefix = Etcd.rangeStart(service).size();
        RawStreams streams = new RawStreams(port, connections, WatchGrpc.getWatchMethod(), (connection, message) -> {
            WatchResponse response = WatchResponse.parseFrom(message);
            if (response.getCreated()) {
                created.countDown();
            }
            // etcd assigns ids from 0 in the order of the requests.
            int watcher = connection * each + (int) response.getWatchId();
            for (var event : response.getEventsList()) {
                listener.changed(
                        watcher,
                        event.getKv().getKey().substring(prefix).toStringUtf8(),
                        event.getKv().getModRevision());
            }
        });
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(Etcd.rangeStart(service))
                        .setRangeEnd(Etcd.rangeEnd(service)))
                .build();
        for (int i = 0; i < connections; i++) {
            for (int k = 0; k < each; k++) {
                streams.send(i, request);
            }
        }
        if (!created.await(60, TimeUnit.SECONDS)) {
            streams.check();
            throw new IllegalStateException(created.getCount() + " watches were not created");
        }
        return streams;
    }
}
