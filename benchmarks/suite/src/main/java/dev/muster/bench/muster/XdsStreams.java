// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import com.google.protobuf.ByteString;
import dev.muster.bench.system.RawStreams;
import dev.muster.bench.system.Watches.Listener;
import dev.muster.bridge.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.muster.bridge.xds.v3.ClusterLoadAssignment;
import dev.muster.bridge.xds.v3.DiscoveryRequest;
import dev.muster.bridge.xds.v3.DiscoveryResponse;
import dev.muster.bridge.xds.v3.TypedMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Follows services as a client of xDS does: asks for listeners, clusters and assignments, and acknowledges each response. */
final class XdsStreams implements AutoCloseable {
    private static final String PREFIX = "type.googleapis.com/envoy.config.";
    private static final String ASSIGNMENT = PREFIX + "endpoint.v3.ClusterLoadAssignment";
    private static final List<String> TYPES =
            List.of(PREFIX + "listener.v3.Listener", PREFIX + "cluster.v3.Cluster", ASSIGNMENT);

    private final List<String> services;
    private final Listener listener;
    private final CountDownLatch lists;
    private final RawStreams streams;

    private XdsStreams(int port, List<String> services, int connections, Listener listener) throws IOException {
        this.services = services;
        this.listener = listener;
        this.lists = new CountDownLatch(connections * services.size());
        this.streams = new RawStreams(
                port, connections, AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(), this::received);
    }

    static XdsStreams open(int port, List<String> services, int connections, Listener listener) throws Exception {
        XdsStreams opened = new XdsStreams(port, services, connections, listener);
        for (int connection = 0; connection < connections; connection++) {
            for (String type : TYPES) {
                opened.send(connection, type, "");
            }
        }
        if (!opened.lists.await(60, TimeUnit.SECONDS)) {
            opened.streams.check();
            throw new IllegalStateException(opened.lists.getCount() + " clients of xDS got no first list");
        }
        return opened;
    }

    private void send(int connection, String type, String nonce) throws IOException {
        streams.send(
                connection,
                DiscoveryRequest.newBuilder()
                        .setTypeUrl(type)
                        .setResponseNonce(nonce)
                        .addAllResourceNames(services)
                        .build());
    }

    private void received(int connection, ByteBuffer message) throws IOException {
        DiscoveryResponse response = DiscoveryResponse.parseFrom(message);
        if (response.getTypeUrl().equals(ASSIGNMENT)) {
            long revision = Long.parseLong(response.getVersionInfo());
            for (ByteString resource : response.getResourcesList()) {
                ClusterLoadAssignment assignment = ClusterLoadAssignment.parseFrom(
                        TypedMessage.parseFrom(resource).getValue());
                // The changed instance has the number of its service.
                listener.changed(connection, "i-" + services.indexOf(assignment.getClusterName()), revision);
                lists.countDown();
            }
        }
        send(connection, response.getTypeUrl(), response.getNonce());
    }

    @Override
    public void close() {
        streams.close();
    }
}
