// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.muster.bridge.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.muster.bridge.xds.v3.DiscoveryRequest;
import dev.muster.bridge.xds.v3.DiscoveryResponse;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Lists the xDS resources of a service as they are on the wire: one line for each value, with the numbers of its fields. */
final class XdsAnswers {
    private static final List<String> TYPES = List.of(
            "envoy.config.listener.v3.Listener",
            "envoy.config.cluster.v3.Cluster",
            "envoy.config.endpoint.v3.ClusterLoadAssignment");

    private XdsAnswers() {}

    static Set<String> of(String endpoint, String service) throws InterruptedException, InvalidProtocolBufferException {
        Set<String> lines = new TreeSet<>();
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
        try {
            BlockingClientCall<DiscoveryRequest, DiscoveryResponse> stream =
                    AggregatedDiscoveryServiceGrpc.newBlockingV2Stub(channel)
                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                            .streamAggregatedResources();
            for (String type : TYPES) {
                stream.write(DiscoveryRequest.newBuilder()
                        .setTypeUrl("type.googleapis.com/" + type)
                        .addResourceNames(service)
                        .build());
                for (ByteString resource : stream.read().getResourcesList()) {
                    add(lines, "xDS " + type.substring(type.lastIndexOf('.') + 1) + " ", resource);
                }
            }
        } catch (StatusException e) {
            throw new IllegalStateException(e);
        } finally {
            channel.shutdownNow();
        }
        return lines;
    }

    /** The wire does not tell texts from messages. These messages all contain a byte that is no visible character. */
    private static void add(Set<String> lines, String path, ByteString bytes) throws InvalidProtocolBufferException {
        if (bytes.toStringUtf8().matches("\\p{Print}*")) {
            lines.add(path + " = \"" + bytes.toStringUtf8() + "\"");
            return;
        }
        for (var field : UnknownFieldSet.parseFrom(bytes).asMap().entrySet()) {
            String inner = path + "." + field.getKey();
            field.getValue().getVarintList().forEach(number -> lines.add(inner + " = " + number));
            for (ByteString value : field.getValue().getLengthDelimitedList()) {
                add(lines, inner, value);
            }
        }
    }
}
