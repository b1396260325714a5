// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.Registration.State;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which cluster a client follows when its own one is lost and one of its endpoints stays dead. */
@Timeout(60)
class SuccessorTest {
    private static final Duration STEP = Duration.ofMillis(500);

    private List<FakeCluster> clusters;
    private TestClient muster;
    private Registration registration;
    private ServiceView view;
    private int streamsAtLastStep;

    @AfterEach
    void close() {
        muster.close();
        clusters.forEach(FakeCluster::close);
    }

    @Test
    void successorIsFollowedWhileAnEndpointRefusesConnections() {
        FakeCluster lost = new FakeCluster("a");
        FakeCluster restored = new FakeCluster("b", 2, "a", 100);
        start(lost, restored);

        lost.node.kill();

        assertFollows(restored);
    }

    @Test
    void successorIsFollowedWhileAnEndpointIsSilent() throws IOException {
        FakeCluster lost = new FakeCluster("a");
        FakeCluster restored = new FakeCluster("b", 2, "a", 100);
        // The kernel accepts the connections, and nobody reads them.
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            start(List.of("127.0.0.1:" + silent.getLocalPort()), lost, restored);

            lost.node.kill();

            assertFollows(restored);
        }
    }

    @Test
    void viewsFollowWithoutASession() {
        FakeCluster lost = new FakeCluster("a");
        connect(List.of(), lost, new FakeCluster("b", 2, "a", 100), new FakeCluster("empty"));

        lost.node.kill();

        runUntil(() -> !listed().equals(List.of("a")));
        assertThat(listed()).containsExactly("b");
    }

    @Test
    void successorIsFollowedBesideANodeThatHasLostItsQuorum() {
        FakeCluster survivor = new FakeCluster("a");
        FakeCluster restored = new FakeCluster("b", 2, "a", 100);
        start(survivor, restored);

        survivor.ready = false;
        survivor.refusesStreams = true;

        assertFollows(restored);
    }

    @Test
    void eachOfTwoRestoresInARowIsFollowed() {
        FakeCluster first = new FakeCluster("a");
        FakeCluster second = new FakeCluster("b", 2, "a", 100);
        FakeCluster third = new FakeCluster("c", 3, "b", 200);
        start(first, second, third);

        first.node.kill();
        assertFollows(second);
        second.node.kill();
        assertFollows(third);
    }

    @Test
    void latestRepetitionOfARestoreIsFollowed() {
        FakeCluster first = new FakeCluster("b", 2, "a", 100);
        FakeCluster latest = new FakeCluster("d", 2, "a", 300);
        start(first, new FakeCluster("c", 2, "a", 200), latest);

        first.node.kill();

        assertFollows(latest);
    }

    @Test
    void emptyClusterIsReportedUntilTheOwnOneIsBack() {
        FakeCluster own = new FakeCluster("a");
        assertReported(own, new FakeCluster("empty"), "was not restored from a backup");

        own.node.restart();

        runUntil(() -> registration.state() == State.REGISTERED);
        assertThat(registration.problem()).isEmpty();
        assertThat(own.writes).isGreaterThan(1);
    }

    @Test
    void earlierEpochIsReported() {
        assertReported(new FakeCluster("c", 3, "b", 200), new FakeCluster("x", 2, "a", 100), "has the earlier epoch 2");
    }

    @Test
    void earlierRestoreOfTheSameClusterIsReported() {
        assertReported(
                new FakeCluster("c", 2, "a", 200),
                new FakeCluster("b", 2, "a", 100),
                "is an earlier restore of cluster a");
    }

    @Test
    void laterEpochOfAnUnrelatedClusterIsReported() {
        assertReported(new FakeCluster("a"), new FakeCluster("y", 2, "x", 100), "was restored from cluster x");
    }

    @Test
    void laterEpochWithoutProofIsReported() {
        assertReported(new FakeCluster("a"), new FakeCluster("b", 2), "does not tell from which cluster");
    }

    @Test
    void copyIsNotFollowedWhileANodeOfTheClusterIsReady() {
        FakeCluster own = new FakeCluster("a");
        FakeCluster copy = new FakeCluster("b", 2, "a", 100);
        start(own, copy);
        long failed = muster.loop.nanoTime();

        own.refusesStreams = true;

        runUntil(() -> copy.originRequests.get() > 0);
        assertThat(Duration.ofNanos(muster.loop.nanoTime() - failed))
                .isGreaterThanOrEqualTo(HomeCluster.OUTAGE_TIMEOUT);
        runUntil(() -> copy.originRequests.get() >= 3);
        assertThat(copy.writes).isZero();
        assertThat(listed()).containsExactly("a");
    }

    @Test
    void clusterThatIsTwoRestoresAheadIsFollowed() {
        FakeCluster lost = new FakeCluster("a");
        FakeCluster third = FakeCluster.restoredAt(200, "c", "a", "b");
        start(lost, third);

        lost.node.kill();

        assertFollows(third);
    }

    @Test
    void laterRestoreOfAnOlderBackupOnTheSameDayIsFollowed() {
        FakeCluster lost = FakeCluster.restoredAt(200, "c", "a", "b");
        FakeCluster latest = FakeCluster.restoredAt(300, "d", "a");
        start(lost, FakeCluster.restoredAt(100, "b", "a"), latest);

        lost.node.kill();

        assertFollows(latest);
    }

    @Test
    void streamsDoNotReturnWhenAllEndpointsLeadToReplacedClusters() {
        FakeCluster first = new FakeCluster("a");
        FakeCluster successor = takeOver(first);
        int writes = first.writes;

        // The address of the successor now leads to another cluster, which has no quorum.
        successor.ready = false;
        successor.refusesStreams = true;
        successor.refusal = Reason.REASON_WRONG_CLUSTER;

        runUntil(() -> first.writes > writes || isReported("was replaced by a restore"));
        assertThat(first.writes).isEqualTo(writes);
        assertThat(listed()).containsExactly(successor.id);
    }

    @Test
    void replacedClusterGetsNoWriteAndAnswersNoLookup() {
        FakeCluster first = new FakeCluster("a");
        AtomicInteger received = new AtomicInteger();
        first.node.register = request -> {
            received.incrementAndGet();
            return RegisterResponse.getDefaultInstance();
        };
        FakeCluster successor = takeOver(first);
        successor.node.kill();
        first.statusRequests.set(0);

        CompletableFuture<?> write = muster.client.writeDirectAsync(Change.register(TestClient.instance("p2")));
        CompletableFuture<?> lookup = muster.client.lookupAsync(LookupQuery.of("payments"));

        serveUntil(() -> write.isDone() || first.statusRequests.get() > 10);
        assertThat(received).hasValue(0);
        assertThat(write).isNotCompleted();
        assertThat(lookup).isNotCompleted();
    }

    @Test
    void lookupsWithoutStreamsStayWithTheLaterOfTwoRestoresOfOneDay() {
        FakeCluster earlier = FakeCluster.restoredAt(100, "b", "a");
        FakeCluster later = FakeCluster.restoredAt(200, "c", "a");
        clusters = List.of(later, earlier);
        muster = TestClient.withoutDiscovery(
                TestClient.LONG_TIMEOUT, List.of(later.node.address(), earlier.node.address()));
        long laterId = muster.client.lookup("payments").position().epochId();
        later.node.kill();

        CompletableFuture<LookupResult> lookup = muster.client.lookupAsync(LookupQuery.of("payments"));
        serveUntil(() -> lookup.isDone() || earlier.lookups.get() + earlier.statusRequests.get() > 1);
        later.node.restart();
        muster.loop.advance(RoutingTimeouts.AVOID);

        serveUntil(lookup::isDone);
        assertThat(lookup.join().position().epochId()).isEqualTo(laterId);
    }

    /** Moves the client from the cluster to its successor, and starts the replaced cluster again. */
    private FakeCluster takeOver(FakeCluster first) {
        FakeCluster successor = FakeCluster.restoredAt(100, "b", first.id);
        start(first, successor);
        first.node.kill();
        assertFollows(successor);
        first.node.restart();
        return successor;
    }

    private boolean isReported(String why) {
        return registration
                .problem()
                .filter(problem -> problem.detail().contains(why))
                .isPresent();
    }

    private void assertFollows(FakeCluster successor) {
        runUntil(() -> successor.writes > 0
                && registration.state() == State.REGISTERED
                && listed().equals(List.of(successor.id)));
        assertThat(registration.claim()).endsWith(successor.id);
        assertThat(registration.problem()).isEmpty();
    }

    private void assertReported(FakeCluster own, FakeCluster other, String why) {
        start(own, other);

        own.node.kill();

        runUntil(() -> registration.state() == State.REGISTERING);
        assertThat(registration.problem()).hasValueSatisfying(problem -> {
            assertThat(problem.reason()).isEqualTo(MusterException.Reason.WRONG_CLUSTER);
            assertThat(problem.detail()).contains(other.node.address() + " " + why);
        });
        long reported = muster.loop.nanoTime();
        runUntil(() -> muster.loop.nanoTime() - reported > HomeCluster.OUTAGE_TIMEOUT.toNanos());
        assertThat(other.writes).isZero();
        assertThat(listed()).containsExactly(own.id);
        assertThat(view.problem()).isPresent();
    }

    private void start(FakeCluster... all) {
        start(List.of(), all);
    }

    /** Registers an instance in the first cluster, and opens a view there. */
    private void start(List<String> furtherEndpoints, FakeCluster... all) {
        connect(furtherEndpoints, all);
        registration = muster.client.announce(TestClient.instance("p1"));
        serveUntil(() -> registration.state() == State.REGISTERED);
    }

    private void connect(List<String> furtherEndpoints, FakeCluster... all) {
        clusters = List.of(all);
        muster = TestClient.withoutDiscovery(
                TestClient.LONG_TIMEOUT,
                Stream.concat(clusters.stream().map(each -> each.node.address()), furtherEndpoints.stream())
                        .toList());
        view = muster.client.view("payments");
        serveUntil(() -> view.current().isPresent() && isAllAnswered());
    }

    private List<String> listed() {
        return view.instances().stream().map(ServiceInstance::id).toList();
    }

    /**
     * A slow node must not count as a silent one. So the clock stands still while a node has to answer a call, and advances only
     * once while a node has to answer a hello.
     */
    private void runUntil(Callable<Boolean> condition) {
        serveUntil(() -> {
            if (isAllAnswered() && (muster.calls.streams() > streamsAtLastStep || isAllGreeted())) {
                streamsAtLastStep = muster.calls.streams();
                muster.loop.advance(STEP);
            }
            return condition.call();
        });
    }

    private boolean isAllGreeted() {
        return clusters.stream().noneMatch(each -> muster.calls.awaitsFirstFrame(each.node.address()));
    }

    private boolean isAllAnswered() {
        // Two tasks process an answer and begin the call that follows from it, so this looks twice.
        for (int i = 0; i < 2; i++) {
            if (clusters.stream().anyMatch(each -> muster.calls.unanswered(each.node.address()) > 0)) {
                return false;
            }
            muster.loop.run(() -> {});
            muster.loop.run(() -> {});
        }
        return true;
    }

    private void serveUntil(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(FakeNode.TIMEOUT_SECONDS))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    clusters.forEach(FakeCluster::serve);
                    return condition.call();
                });
    }
}
