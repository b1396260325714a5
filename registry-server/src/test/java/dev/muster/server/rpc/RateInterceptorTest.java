// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.RetryInfo;
import dev.muster.server.replica.Replicas;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.Error;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.Reason;
import dev.muster.v1.Request;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.SessionsGrpc;
import dev.muster.v1.StatusRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RateInterceptorTest {
    private static final int PER_SECOND = 5;

    private final TestNode node = TestNode.leader(TestNode.config().withRequestsPerSecond(PER_SECOND));

    @AfterEach
    void close() {
        node.close();
        assertThat(node.failures).isEmpty();
    }

    @Test
    void aCallerWithTooManyCallsLearnsWhenToTryAgainAndKeepsItsLease() throws Exception {
        long lease = node.leases()
                .grant(GrantLeaseRequest.newBuilder().setTtlMillis(60_000).build())
                .getLease();
        StatusRuntimeException rejected = callUntilRejected();
        Error error = Refusals.error(rejected);

        assertThat(rejected.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(error.getReason()).isEqualTo(Reason.REASON_LIMIT);
        assertThat(error.getMessage()).contains("127.0.0.1", "more than 5 requests per second", "try again in");
        assertThat(error.getRetryAfterMillis()).isBetween(1, 1_000);
        RetryInfo retry = StatusProto.fromThrowable(rejected).getDetails(1).unpack(RetryInfo.class);
        assertThat(retry.getRetryDelay())
                .isEqualTo(com.google.protobuf.Duration.newBuilder()
                        .setNanos(error.getRetryAfterMillis() * 1_000_000)
                        .build());

        for (int i = 0; i < 3 * PER_SECOND; i++) {
            assertThat(node.leases()
                            .keepAlive(KeepAliveRequest.newBuilder()
                                    .addLeases(lease)
                                    .build())
                            .getUnknownList())
                    .isEmpty();
        }
    }

    @Test
    void aSessionWithTooManyWritesIsSlowedDown() {
        TestStream<ClientFrame, ServerFrame> session = new TestStream<>(SessionsGrpc.newStub(node.channel)::open);
        session.send(ClientFrame.newBuilder()
                .setHello(ClientHello.newBuilder().setGeneration(1).setTtlMillis(60_000))
                .build());
        session.take(ServerFrame::hasHello);
        long start = System.nanoTime();
        int requests = 2 * PER_SECOND;
        for (int i = 1; i <= requests; i++) {
            session.send(ClientFrame.newBuilder()
                    .addRequests(Request.newBuilder()
                            .setCorrelation(i)
                            .setSequence(i)
                            .setRegister(Replicas.register("orders", "a" + i, 0)))
                    .build());
        }
        for (int answered = 0; answered < requests; ) {
            answered += session.take().getRepliesCount();
        }

        // The first five requests are accepted at once, and the last one is accepted after the ninth has been paid for.
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(700));
    }

    private StatusRuntimeException callUntilRejected() {
        while (true) {
            try {
                var _ = node.cluster().status(StatusRequest.getDefaultInstance());
            } catch (StatusRuntimeException rejected) {
                return rejected;
            }
        }
    }
}
