// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.caller;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Calls a service without a pause, four calls at a time. Prints which instances have answered in the last tenth of a second, and each
 * failed call. Argument: the target, such as {@code xds:///orders}.
 */
public final class CallingApplication {
    private static final int CALLS = 4;
    private static final long PRINT_MILLIS = 100;
    /** On a busy machine, the first call takes several seconds, because the JVM loads thousands of classes. */
    private static final long DEADLINE_SECONDS = 30;

    private static final MethodDescriptor<String, String> WHO = MethodDescriptor.<String, String>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test.Instance/Who")
            .setRequestMarshaller(new Text())
            .setResponseMarshaller(new Text())
            .build();

    private CallingApplication() {}

    /** Runs until the process is killed. */
    public static void main(String[] arguments) throws InterruptedException {
        ManagedChannel channel = Grpc.newChannelBuilder(arguments[0], InsecureChannelCredentials.create())
                .build();
        Set<String> answered = new ConcurrentSkipListSet<>();
        for (int i = 0; i < CALLS; i++) {
            new Thread(() -> callForever(channel, answered), "caller-" + i).start();
        }
        while (true) {
            TimeUnit.MILLISECONDS.sleep(PRINT_MILLIS);
            System.out.println("knows " + String.join(" ", answered));
            answered.clear();
        }
    }

    private static void callForever(ManagedChannel channel, Set<String> answered) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                answered.add(ClientCalls.blockingUnaryCall(
                        channel, WHO, CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS), ""));
            } catch (StatusRuntimeException failure) {
                Status status = failure.getStatus();
                System.out.println("failed " + status.getCode() + ": " + status.getDescription());
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PRINT_MILLIS));
            }
        }
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
