// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.muster.client.Change;
import dev.muster.client.ClientOptions;
import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.Moment;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSummary;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.Header;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RemoveMemberResponse;
import dev.muster.v1.StatusResponse;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallsTest {
    private final FakeNode node = new FakeNode();
    private final FakeNode other = new FakeNode();
    private final GrpcClient client = client(Duration.ofSeconds(20));
    /** For tests that wait for the request timeout. */
    private final GrpcClient shortTimeoutClient = client(Duration.ofMillis(1500));

    @AfterEach
    void close() {
        client.close();
        shortTimeoutClient.close();
        node.close();
        other.close();
    }

    @Test
    void lookupSendsItsQueryAndReturnsTheAge() {
        Queue<LookupRequest> asked = new ConcurrentLinkedQueue<>();
        both(request -> {
            asked.add(request);
            return LookupResponse.newBuilder()
                    .setHeader(Header.newBuilder().setRevision(7).setAgeMillis(30))
                    .addInstances(FakeWatch.instance("a"))
                    .setKnown(true)
                    .setNotServing(2)
                    .build();
        });
        LookupResult result = client.lookup(LookupQuery.of("payments")
                .consistency(Consistency.bounded(Duration.ofSeconds(1)))
                .withNotServing()
                .minRevision(5));

        LookupRequest request = asked.element();
        assertThat(request.getNamespace()).isEqualTo("default");
        assertThat(request.getAll()).isTrue();
        assertThat(request.getRead().getConsistency()).isEqualTo(dev.muster.v1.Consistency.CONSISTENCY_BOUNDED);
        assertThat(request.getRead().getMaxAgeMillis()).isEqualTo(1000);
        assertThat(request.getRead().getMinRevision()).isEqualTo(5);
        assertThat(result.instances()).extracting(ServiceInstance::id).containsExactly("a");
        assertThat(result.age()).isEqualTo(Duration.ofMillis(30));
        assertThat(result.position().revision()).isEqualTo(7);
        assertThat(result.notServing()).isEqualTo(2);
    }

    @Test
    void unknownAgeIsForever() {
        both(request -> LookupResponse.newBuilder()
                .setHeader(Header.newBuilder().setAgeMillis(-1))
                .build());

        assertThat(client.lookup("payments", Consistency.LOCAL).age()).isEqualTo(ChronoUnit.FOREVER.getDuration());
    }

    @Test
    void readIsTriedAtTheOtherNodeWhenOneIsDead() {
        node.kill();
        other.lookup = request -> LookupResponse.newBuilder().setKnown(true).build();

        assertThat(client.lookup("payments").known()).isTrue();
    }

    @Test
    void readIsTriedAtTheOtherNodeWhenOneHangs() {
        CompletableFuture<LookupResponse> never = new CompletableFuture<>();
        node.lookup = request -> never.join();
        other.lookup = request -> LookupResponse.newBuilder().setKnown(true).build();

        assertThat(shortTimeoutClient.lookup("payments").known()).isTrue();
        never.complete(LookupResponse.getDefaultInstance());
    }

    @Test
    void aLookupCanWaitForLessThanTheRequestTimeout() {
        CompletableFuture<LookupResponse> never = new CompletableFuture<>();
        both(request -> never.join());

        assertThatThrownBy(() -> client.lookup(LookupQuery.of("payments").timeout(Duration.ofMillis(30))))
                .hasMessageContaining("no list of payments within 30 ms");
        never.complete(LookupResponse.getDefaultInstance());
    }

    @Test
    void callsThatTakeTooLongOpenNoFurtherConnections() {
        CompletableFuture<LookupResponse> late = new CompletableFuture<>();
        both(request -> late.join());

        assertThatThrownBy(() -> shortTimeoutClient.lookup("payments")).isInstanceOf(MusterException.class);
        late.complete(LookupResponse.newBuilder().setKnown(true).build());

        assertThat(shortTimeoutClient.lookup("payments").known()).isTrue();
        assertThat(node.connections).hasValue(1);
        assertThat(other.connections).hasValue(1);
    }

    @Test
    void readWithoutALeaderIsTriedUntilThereIsOne() {
        AtomicInteger tries = new AtomicInteger();
        both(request -> {
            if (tries.incrementAndGet() < 5) {
                throw ErrorStatus.of(ErrorMapper.error(Reason.REASON_UNAVAILABLE, "no leader"));
            }
            return LookupResponse.newBuilder().setKnown(true).build();
        });

        assertThat(client.lookup("payments").known()).isTrue();
    }

    @Test
    void readThatNobodyAnswersFailsInTime() {
        both(request -> {
            throw ErrorStatus.of(ErrorMapper.error(Reason.REASON_UNAVAILABLE, "no leader"));
        });

        MusterException failure =
                catchThrowableOfType(MusterException.class, () -> shortTimeoutClient.lookup("payments"));
        assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNAVAILABLE);
        assertThat(failure.fate()).isEqualTo(Fate.NOT_APPLIED);
        assertThat(failure.detail()).isEqualTo("no leader");
    }

    @Test
    void tooOldAtEveryNodeFailsAtOnce() {
        AtomicInteger tries = new AtomicInteger();
        both(request -> {
            tries.incrementAndGet();
            throw ErrorStatus.of(ErrorMapper.error(Reason.REASON_TOO_OLD, "5 s old"));
        });

        MusterException failure = catchThrowableOfType(MusterException.class, () -> client.lookup("payments"));
        assertThat(failure.reason()).isEqualTo(MusterException.Reason.TOO_OLD);
        assertThat(tries).hasValue(2);
    }

    @Test
    void readThatANodeLacksIsTriedOnceAtEachNode() {
        AtomicInteger tries = new AtomicInteger();
        both(request -> {
            tries.incrementAndGet();
            throw io.grpc.Status.UNIMPLEMENTED.asRuntimeException();
        });

        MusterException failure = catchThrowableOfType(MusterException.class, () -> client.lookup("payments"));
        assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNSUPPORTED);
        assertThat(tries).hasValue(2);
    }

    @Test
    void refusedReadIsNotTriedAgain() {
        AtomicInteger tries = new AtomicInteger();
        both(request -> {
            tries.incrementAndGet();
            throw ErrorStatus.of(ErrorMapper.error(Reason.REASON_INVALID, "service: A B (expected: lower case)"));
        });

        assertThatThrownBy(() -> client.lookup("A B"))
                .isInstanceOf(MusterException.class)
                .hasMessage("INVALID: service: A B (expected: lower case)")
                .hasStackTraceContaining("refusedReadIsNotTriedAgain");
        assertThat(tries).hasValue(1);
    }

    @Test
    void directWriteIsTriedAgainOnlyIfItWasCertainlyNotDone() {
        AtomicInteger tries = new AtomicInteger();
        bothRegister(request -> {
            if (tries.incrementAndGet() < 3) {
                throw ErrorStatus.of(ErrorMapper.error(Reason.REASON_NOT_LEADER, "ask another"));
            }
            return RegisterResponse.newBuilder().setIncarnation(4).build();
        });

        assertThat(client.writeDirect(Change.register(TestClient.instance("p1")))
                        .incarnation())
                .isEqualTo(4);
    }

    @Test
    void callAboveTheRateLimitIsRepeatedAfterTheRequestedTime() {
        Queue<Long> attempts = new ConcurrentLinkedQueue<>();
        bothRegister(request -> {
            attempts.add(System.nanoTime());
            if (attempts.size() < 2) {
                throw ErrorStatus.of(Error.newBuilder()
                        .setReason(Reason.REASON_LIMIT)
                        .setRetryAfterMillis(300)
                        .build());
            }
            return RegisterResponse.newBuilder().setIncarnation(4).build();
        });

        assertThat(client.writeDirect(Change.register(TestClient.instance("p1")))
                        .incarnation())
                .isEqualTo(4);
        long first = attempts.remove();
        assertThat(Duration.ofNanos(attempts.remove() - first)).isGreaterThanOrEqualTo(Duration.ofMillis(300));
    }

    @Test
    void directWriteWhoseAnswerIsLostHasAnUnknownFate() {
        AtomicInteger tries = new AtomicInteger();
        bothRegister(request -> {
            tries.incrementAndGet();
            throw Status.UNAVAILABLE.withDescription("connection reset").asRuntimeException();
        });

        MusterException failure = catchThrowableOfType(
                MusterException.class, () -> client.writeDirect(Change.register(TestClient.instance("p1"))));
        assertThat(failure.fate()).isEqualTo(Fate.UNKNOWN);
        assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNKNOWN_OUTCOME);
        assertThat(tries).hasValue(1);
    }

    @Test
    void directWriteThatReachedNobodyIsNotApplied() {
        node.kill();
        other.kill();

        MusterException failure = catchThrowableOfType(
                MusterException.class,
                () -> shortTimeoutClient.writeDirect(Change.register(TestClient.instance("p1"))));
        assertThat(failure.fate()).isEqualTo(Fate.NOT_APPLIED);
        assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNAVAILABLE);
    }

    @Test
    void directWriteWhoseTimeEndsWithoutAConnectionIsNotApplied() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                MusterClient writer = MusterClient.builder()
                        .endpoints("127.0.0.1:" + silent.getLocalPort())
                        .requestTimeout(Duration.ofMillis(200))
                        .connect()) {
            MusterException failure = catchThrowableOfType(
                    MusterException.class, () -> writer.writeDirect(Change.register(TestClient.instance("p1"))));

            assertThat(failure.fate()).isEqualTo(Fate.NOT_APPLIED);
            assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNAVAILABLE);
        }
    }

    @Test
    void typedRefusalKeepsItsIncarnation() {
        bothRegister(request -> {
            throw ErrorStatus.of(Error.newBuilder()
                    .setReason(Reason.REASON_FENCED)
                    .setMessage("newer")
                    .setIncarnation(9)
                    .build());
        });

        MusterException failure = catchThrowableOfType(
                MusterException.class, () -> client.writeDirect(Change.register(TestClient.instance("p1"))));
        assertThat(failure.reason()).isEqualTo(MusterException.Reason.FENCED);
        assertThat(failure.fate()).isEqualTo(Fate.NOT_APPLIED);
        assertThat(failure.incarnation()).isEqualTo(9);
    }

    @Test
    void servicesComePageByPage() {
        Queue<String> tokens = new ConcurrentLinkedQueue<>();
        node.listServices = request -> {
            tokens.add(request.getPageToken());
            int page = request.getPageToken().isEmpty() ? 0 : Integer.parseInt(request.getPageToken());
            return ListServicesResponse.newBuilder()
                    .addAllServices(IntStream.range(0, page == 1 ? 0 : 2)
                            .mapToObj(i -> dev.muster.v1.ServiceSummary.newBuilder()
                                    .setService("s" + page + i)
                                    .build())
                            .toList())
                    .setNextPageToken(page == 2 ? "" : Integer.toString(page + 1))
                    .build();
        };
        other.listServices = node.listServices;

        assertThat(client.services().map(ServiceSummary::service)).containsExactly("s00", "s01", "s20", "s21");
        assertThat(tokens).containsExactly("", "1", "2");
        assertThat(client.services().findFirst()).isPresent();
        assertThat(tokens).hasSize(4);
    }

    @Test
    void deadNodeDoesNotHideTheStatusOfTheOthers() {
        node.kill();
        other.status = request -> StatusResponse.newBuilder().setNode("n2").build();
        List<NodeAnswer<NodeStatus>> answers = client.cluster().status();

        assertThat(answers).extracting(NodeAnswer::endpoint).containsExactly(node.address(), other.address());
        assertThat(answers.get(0).failure())
                .hasValueSatisfying(
                        failure -> assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNAVAILABLE));
        assertThat(answers.get(1).answer())
                .hasValueSatisfying(status -> assertThat(status.node()).isEqualTo("n2"));
    }

    @Test
    void nodeThatDoesNotAnswerForItsStatusIsUnavailable() {
        CompletableFuture<StatusResponse> answer = new CompletableFuture<>();
        node.status = request -> answer.join();

        MusterException failure = catchThrowableOfType(
                MusterException.class, () -> shortTimeoutClient.cluster().status(node.address()));
        answer.complete(StatusResponse.getDefaultInstance());

        assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNAVAILABLE);
        assertThat(failure.fate()).isEqualTo(Fate.NOT_APPLIED);
    }

    @Test
    void operationThatANodeDoesNotHaveIsExplainedByItsOlderRelease() {
        assertThatThrownBy(() -> client.cluster().finishUpgrade())
                .isInstanceOfSatisfying(
                        MusterException.class,
                        refused -> assertThat(refused.fate()).isEqualTo(Fate.NOT_APPLIED))
                .hasMessageContaining("runs an older release")
                .hasMessageContaining("upgrade all nodes first");
    }

    @Test
    void idempotentWriteLeavesANodeThatFallsSilent() {
        CompletableFuture<FakeNode> silent = new CompletableFuture<>();
        CompletableFuture<StatusResponse> silence = new CompletableFuture<>();
        Queue<FakeNode> asked = new ConcurrentLinkedQueue<>();
        for (FakeNode each : List.of(node, other)) {
            each.removeMember = request -> {
                asked.add(each);
                if (silent.complete(each)) {
                    FakeNode next = each == node ? other : node;
                    each.status = question -> silence.join();
                    next.status = question -> StatusResponse.newBuilder()
                            .setReady(true)
                            .setTerm(2)
                            .setLeaderAddress(next.address())
                            .build();
                    silence.join();
                }
                return RemoveMemberResponse.getDefaultInstance();
            };
        }
        try {
            client.cluster().removeMember("n3");
        } finally {
            silence.complete(StatusResponse.getDefaultInstance());
        }

        assertThat(asked).containsExactlyInAnyOrder(node, other);
    }

    @Test
    void invalidAddressIsRefused() {
        assertThatThrownBy(() -> client.cluster().status("no address"))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("expected: host:port");
    }

    @Test
    void blockingCallOnTheClientsOwnThreadIsRefused() {
        // The answer arrives after the nested call is attached. Otherwise the nested call would run on the test thread,
        // where it is allowed.
        CompletableFuture<LookupResponse> answer = new CompletableFuture<>();
        both(request -> answer.join());
        CompletableFuture<LookupResult> nested =
                client.lookupAsync(LookupQuery.of("payments")).thenApply(first -> client.lookup("payments"));
        answer.complete(LookupResponse.getDefaultInstance());

        assertThatThrownBy(nested::join).hasRootCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void closedClientHasNoThreadsAndTakesNoCalls() {
        both(request -> LookupResponse.getDefaultInstance());
        client.lookup("payments");
        client.view("payments");
        client.close();
        client.close();
        shortTimeoutClient.close();

        assertThatThrownBy(() -> client.lookup("payments"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
        org.awaitility.Awaitility.await()
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .noneMatch(thread -> thread.getName().startsWith("muster-client")));
    }

    @Test
    void pendingCallFailsWhenTheClientIsClosed() {
        CompletableFuture<LookupResponse> never = new CompletableFuture<>();
        CompletableFuture<Void> asked = new CompletableFuture<>();
        both(request -> {
            asked.complete(null);
            return never.join();
        });
        CompletableFuture<LookupResult> lookup = client.lookupAsync(LookupQuery.of("payments"));
        Outcomes.done(asked);
        client.close();

        MusterException failure = Outcomes.failure(lookup);
        assertThat(failure.fate()).isEqualTo(MusterException.Fate.NOT_APPLIED);
        assertThat(failure).hasMessageContaining("closed");
        never.complete(LookupResponse.getDefaultInstance());
    }

    private GrpcClient client(Duration timeout) {
        return GrpcClient.connect(new ClientOptions(
                List.of(node.address(), other.address()),
                "test",
                "default",
                Duration.ofSeconds(9),
                timeout,
                Optional.empty()));
    }

    private void both(java.util.function.Function<LookupRequest, LookupResponse> behaviour) {
        node.lookup = behaviour;
        other.lookup = behaviour;
    }

    private void bothRegister(java.util.function.Function<RegisterRequest, RegisterResponse> behaviour) {
        node.register = behaviour;
        other.register = behaviour;
    }

    @Test
    void servicesOfThePastAreAllOfOneRevision() {
        Queue<dev.muster.v1.Moment> asked = new ConcurrentLinkedQueue<>();
        node.listServices = request -> {
            asked.add(request.getAt());
            boolean first = request.getPageToken().isEmpty();
            return ListServicesResponse.newBuilder()
                    .setHeader(Header.newBuilder().setRevision(12))
                    .addServices(dev.muster.v1.ServiceSummary.newBuilder().setService(first ? "a" : "b"))
                    .setNextPageToken(first ? "1" : "")
                    .build();
        };
        other.listServices = node.listServices;

        assertThat(client.services("", Consistency.LINEARIZABLE, Moment.of(Instant.ofEpochMilli(4711)))
                        .map(ServiceSummary::service))
                .containsExactly("a", "b");
        assertThat(asked)
                .containsExactly(
                        dev.muster.v1.Moment.newBuilder().setTimeMillis(4711).build(),
                        dev.muster.v1.Moment.newBuilder().setRevision(12).build());
    }
}
