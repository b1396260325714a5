// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.ClientOptions;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.internal.GrpcClient;
import dev.muster.client.internal.loop.NettyEventLoop;
import dev.muster.core.Limits;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Writes of the administration interfaces whose first response is lost. */
@ClusterTest(embedded = true, nodes = 1)
final class AdminRetriesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long MIB = 1 << 20;

    /** Runs instead of the response to the next write. */
    private final AtomicReference<@Nullable Runnable> betweenAttempts = new AtomicReference<>();

    @Test
    void retryDoesNotUndoWhatAnotherOperatorHasDoneMeanwhile(TestCluster cluster) {
        MusterClient other = cluster.client();
        MaintenanceScope host = MaintenanceScope.host("alpha");
        try (MusterClient client = connect(cluster)) {
            other.cluster().setQuota(4 * MIB);
            betweenAttempts.set(() -> other.cluster().setQuota(3 * MIB));
            client.cluster().setQuota(2 * MIB);
            assertThat(other.cluster().quota().bytes()).isEqualTo(3 * MIB);

            betweenAttempts.set(() -> other.maintenance().end(host));
            assertThat(client.maintenance().start(host, "kernel").reason()).isEqualTo("kernel");
            assertThat(other.maintenance().list()).isEmpty();

            other.access().setPrincipal("deployer", List.of());
            betweenAttempts.set(() -> other.access().deletePrincipal("deployer"));
            assertThat(client.access().createToken("deployer", "first", Optional.empty()))
                    .isNotEmpty();

            betweenAttempts.set(() -> {});
            assertThat(client.cluster().finishUpgrade()).isEqualTo(Limits.FEATURE_LEVEL);
            assertThat(betweenAttempts).hasNullValue();
        }
    }

    private MusterClient connect(TestCluster cluster) {
        return new GrpcClient(
                new ClientOptions(
                        List.of(cluster.endpoints()), "operator", "default", TIMEOUT, TIMEOUT, Optional.empty(), false),
                new NettyEventLoop(),
                new SplittableRandom(),
                address -> ManagedChannelBuilder.forTarget(address)
                        .usePlaintext()
                        .intercept(new LosingResponses())
                        .build());
    }

    private final class LosingResponses implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            ClientCall<Q, R> call = next.newCall(method, options);
            Runnable action = "Status".equals(method.getBareMethodName()) ? null : betweenAttempts.getAndSet(null);
            if (action == null) {
                return call;
            }
            return new SimpleForwardingClientCall<>(call) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(
                            new Listener<>() {
                                @Override
                                public void onClose(Status status, Metadata trailers) {
                                    action.run();
                                    listener.onClose(Status.UNAVAILABLE, new Metadata());
                                }
                            },
                            headers);
                }
            };
        }
    }
}
