// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.probe;

import dev.muster.address.HostResolver;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Calls the standard gRPC health service. Each call opens its own plaintext connection. Both messages have a single
 * field, so this class encodes and decodes them itself. Stateless.
 */
final class GrpcHealth {
    /** Tag of field 1 with type string. */
    private static final byte SERVICE = 0x0a;
    /** Tag of field 1 with type varint. */
    private static final byte STATUS = 0x08;

    private static final byte SERVING = 1;

    private static final MethodDescriptor<byte[], byte[]> CHECK = MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .setRequestMarshaller(new Bytes())
            .setResponseMarshaller(new Bytes())
            .build();

    private GrpcHealth() {}

    /**
     * Whether the server reports the service as SERVING. An empty service name means the whole server. Waits until the answer
     * arrives or the thread is interrupted.
     */
    static boolean isServing(String host, int port, String service) {
        String address = (host.indexOf(':') < 0 || host.startsWith("[") ? host : "[" + host + "]") + ":" + port;
        ManagedChannel channel = NettyChannelBuilder.forTarget(HostResolver.target(address, 0))
                .usePlaintext()
                .directExecutor()
                .disableServiceConfigLookUp()
                .build();
        try {
            byte[] answer = ClientCalls.blockingUnaryCall(channel, CHECK, CallOptions.DEFAULT, request(service));
            return answer.length >= 2 && answer[0] == STATUS && answer[1] == SERVING;
        } catch (StatusRuntimeException e) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    private static byte[] request(String service) {
        byte[] name = service.getBytes(StandardCharsets.UTF_8);
        if (name.length == 0) {
            return name;
        }
        byte[] request = new byte[name.length + 2];
        request[0] = SERVICE;
        // The length fits into one byte, because names are shorter than 128 bytes.
        request[1] = (byte) name.length;
        System.arraycopy(name, 0, request, 2, name.length);
        return request;
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
