// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import com.google.protobuf.Empty;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Instances of the service that {@link XdsPrograms} call. They count the calls of each client. Thread-safe. */
final class CountingInstances implements AutoCloseable {
    private static final Metadata.Key<String> CLIENT = Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);
    private static final MethodDescriptor<Empty, Empty> WHO = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(Empty.getDefaultInstance()),
                    ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test.Instance/Who")
            .build();

    private final List<Server> servers;
    /** For each client, the instance of each call. */
    private final Map<String, List<Integer>> calls = new TreeMap<>();

    CountingInstances(int count) {
        this.servers = IntStream.range(0, count).mapToObj(this::start).toList();
    }

    int port(int instance) {
        return servers.get(instance).getPort();
    }

    /** Returns the share of each instance in this many calls, for each client that has made them. */
    synchronized Map<String, double[]> sharesOfLastCalls(int count) {
        Map<String, double[]> shares = new TreeMap<>();
        calls.forEach((client, called) -> {
            if (called.size() >= count) {
                List<Integer> last = called.subList(called.size() - count, called.size());
                shares.put(
                        client,
                        IntStream.range(0, servers.size())
                                .mapToDouble(instance -> Collections.frequency(last, instance) / (double) count)
                                .toArray());
            }
        });
        return shares;
    }

    private synchronized void count(String client, int instance) {
        calls.computeIfAbsent(client, first -> new ArrayList<>()).add(instance);
    }

    private Server start(int instance) {
        ServerServiceDefinition service = ServerServiceDefinition.builder("test.Instance")
                .addMethod(WHO, (call, headers) -> {
                    count(String.valueOf(headers.get(CLIENT)), instance);
                    return answer(call);
                })
                .build();
        try {
            return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .directExecutor()
                    .addService(service)
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ServerCall.Listener<Empty> answer(ServerCall<Empty, Empty> call) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onHalfClose() {
                call.sendHeaders(new Metadata());
                call.sendMessage(Empty.getDefaultInstance());
                call.close(Status.OK, new Metadata());
            }
        };
    }

    @Override
    public void close() {
        servers.forEach(Server::shutdownNow);
    }
}
