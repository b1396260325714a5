// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegistryGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;

/** A registration with a request key. The registry executes it once, and remembers it also after an upgrade. Stateless. */
final class KeyedWrite {
    private static final Metadata.Key<String> REQUEST_KEY =
            Metadata.Key.of("idempotency-key", Metadata.ASCII_STRING_MARSHALLER);
    private static final RegisterRequest REQUEST = RegisterRequest.newBuilder()
            .setInstance(Instance.newBuilder()
                    .setKey(InstanceKey.newBuilder().setService("once").setId("once-1"))
                    .addEndpoints(Endpoint.newBuilder()
                            .setName("http")
                            .setProtocol("http")
                            .setHost("10.0.7.1")
                            .setPort(80)))
            .build();

    private KeyedWrite() {}

    /** Sends the request, or repeats it. */
    static void send(String endpoint) {
        Metadata headers = new Metadata();
        headers.put(REQUEST_KEY, "registration-of-once-1");
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
        try {
            var _ = RegistryGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .register(REQUEST);
        } finally {
            channel.shutdownNow();
        }
    }
}
