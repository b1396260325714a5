// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.view;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.client.Subscription;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeWatch;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.connection.NodeProber;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.Subscribe;
import dev.muster.v1.WatchHello;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ViewTest {
    private final FakeNode node = new FakeNode();
    private final FakeNode other = new FakeNode();
    private final TestClient muster = new TestClient(node, other);

    @AfterEach
    void close() {
        muster.close();
        node.close();
        other.close();
    }

    @Test
    void firstListIsWaitedFor() {
        ServiceView view = muster.client.view("payments");
        assertThat(view.current()).isEmpty();
        assertThat(view.revision()).isZero();
        assertThat(view.age()).isEqualTo(ChronoUnit.FOREVER.getDuration());
        assertThat(view.knownAge()).isEmpty();
        CompletableFuture<List<ServiceInstance>> instances = CompletableFuture.supplyAsync(view::instances);
        FakeWatch stream = node.nextWatch();
        stream.answerHello();
        Subscribe subscription = stream.subscription();
        assertThat(instances).isNotDone();
        stream.snapshot(subscription.getWatch(), 10, "a", "b");

        assertThat(done(instances)).extracting(ServiceInstance::id).containsExactly("a", "b");
        assertThat(subscription.getNamespace()).isEqualTo("default");
        assertThat(subscription.getResumeToken().isEmpty()).isTrue();
        assertThat(view.revision()).isEqualTo(10);
        assertThat(view.age()).isZero();
        assertThat(view.knownAge()).contains(Duration.ZERO);
    }

    @Test
    void missingListIsAnErrorAndNotAnEmptyList() {
        ServiceView view = muster.client.view("payments");
        CompletableFuture<List<ServiceInstance>> instances = CompletableFuture.supplyAsync(view::instances);
        node.nextWatch();
        await().until(() -> {
            muster.loop.advance(TestClient.TIMEOUT);
            return instances.isDone();
        });

        assertThat(failure(instances).reason()).isEqualTo(MusterException.Reason.UNAVAILABLE);
    }

    @Test
    void deltasAreFollowed() {
        StartedView started = startedView("a", "b");
        started.stream.delta(started.watch, 10, 12, List.of("c"), List.of("a"));

        await().until(() -> started.view.revision() == 12);
        assertThat(ids(started.view)).containsExactly("b", "c");
    }

    @Test
    void listenerReceivesTheCurrentListAndEachNewOne() {
        StartedView started = startedView("a");
        Queue<ServiceSnapshot> received = new ConcurrentLinkedQueue<>();
        Subscription subscription = started.view.onChange(received::add);
        await().until(() -> received.size() == 1);
        started.stream.delta(started.watch, 10, 11, List.of("b"), List.of());
        await().until(() -> received.size() == 2);
        subscription.close();
        started.stream.delta(started.watch, 11, 12, List.of("c"), List.of());
        await().until(() -> started.view.revision() == 12);

        assertThat(received)
                .extracting(snapshot -> snapshot.position().revision())
                .containsExactly(10L, 11L);
    }

    @Test
    void viewGoesOnAtAnotherNodeWhereItStood() {
        StartedView started = startedView("a");
        started.stream.delta(started.watch, 10, 12, List.of("b"), List.of());
        await().until(() -> started.view.revision() == 12);
        node.kill();
        FakeWatch second = other.nextWatch();
        WatchHello hello = second.answerHello();
        Subscribe subscription = second.subscription();

        assertThat(hello.getClusterId()).isEqualTo(FakeWatch.CLUSTER);
        assertThat(subscription.getResumeToken()).isEqualTo(FakeWatch.token(12));
        assertThat(ids(started.view)).containsExactly("a", "b");
        second.delta(subscription.getWatch(), 12, 15, List.of("c"), List.of());
        await().until(() -> started.view.revision() == 15);
        assertThat(ids(started.view)).containsExactly("a", "b", "c");
    }

    @Test
    void viewNeverGoesBackOnANodeThatLagsBehind() {
        StartedView started = startedView("a");
        started.stream.progress(20);
        await().until(() -> started.view.revision() == 20);
        node.kill();
        FakeWatch second = other.nextWatch();
        second.answerHello();
        long watch = second.subscription().getWatch();
        second.snapshot(watch, 15, "old");
        second.delta(watch, 15, 18, List.of("older"), List.of("a"));
        second.progress(19);
        second.delta(watch, 18, 22, List.of("new"), List.of());
        await().until(() -> started.view.revision() == 22);

        assertThat(ids(started.view)).containsExactly("a", "new");
    }

    @Test
    void progressAppliesOnlyToViewsThatHaveReceivedAFrame() {
        StartedView started = startedView("a");
        node.kill();
        FakeWatch second = other.nextWatch();
        second.answerHello();
        second.progress(30);
        long watch = second.subscription().getWatch();
        second.delta(watch, 10, 25, List.of("b"), List.of());
        await().until(() -> started.view.revision() == 25);
        second.progress(30);

        await().until(() -> started.view.revision() == 30);
        assertThat(ids(started.view)).containsExactly("a", "b");
    }

    @Test
    void emptyDeltaIsEnoughToGoOn() {
        StartedView started = startedView("a");
        node.kill();
        FakeWatch second = other.nextWatch();
        second.answerHello();
        second.delta(second.subscription().getWatch(), 10, 10, List.of(), List.of());
        second.progress(30);

        await().until(() -> started.view.revision() == 30);
    }

    @Test
    void gapIsFollowedByARequestForTheWholeList() {
        StartedView started = startedView("a");
        started.stream.delta(started.watch, 12, 14, List.of("c"), List.of());
        Subscribe again = started.stream.subscription();
        assertThat(FakeNode.take(started.stream.unsubscribed, "unsubscription")).isEqualTo(started.watch);
        assertThat(again.getResumeToken().isEmpty()).isTrue();
        assertThat(again.getWatch()).isNotEqualTo(started.watch);
        assertThat(ids(started.view)).containsExactly("a");
        started.stream.delta(started.watch, 14, 15, List.of("stray"), List.of());
        started.stream.snapshot(again.getWatch(), 16, "b", "c");

        await().until(() -> started.view.revision() == 16);
        assertThat(ids(started.view)).containsExactly("b", "c");
    }

    @Test
    void nextEpochBeginsAnewEvenAtALowerRevision() {
        StartedView started = startedView("a");
        node.kill();
        FakeWatch second = other.nextWatch().epoch(78, 2);
        second.answerHello();
        second.snapshot(second.subscription().getWatch(), 3, "restored");

        await().until(() -> started.view.revision() == 3);
        assertThat(ids(started.view)).containsExactly("restored");
        assertThat(started.view.snapshot().position().epochOrdinal()).isEqualTo(2);
    }

    @Test
    void nodeInAnEarlierEpochIsIgnored() {
        StartedView started = startedView("a");
        node.kill();
        FakeWatch second = other.nextWatch().epoch(70, 0);
        second.answerHello();
        long watch = second.subscription().getWatch();
        second.snapshot(watch, 500, "past");
        second.epoch(FakeWatch.EPOCH, 1).delta(watch, 10, 11, List.of("b"), List.of());

        await().until(() -> started.view.revision() == 11);
        assertThat(ids(started.view)).containsExactly("a", "b");
    }

    @Test
    void anotherClusterIsAcceptedOnlyWhenAllNodesReportIt() {
        StartedView started = startedView("a");
        started.stream.fail(Reason.REASON_UNAVAILABLE);
        FakeWatch foreignNode = other.nextWatch();
        foreignNode.fail(Reason.REASON_WRONG_CLUSTER);
        FakeWatch back = node.nextWatch();
        assertThat(back.answerHello("c2").getClusterId()).isEqualTo(FakeWatch.CLUSTER);
        FakeWatch anew = other.nextWatch().epoch(5, 0);
        assertThat(anew.answerHello("c2").getClusterId()).isEmpty();
        Subscribe subscription = anew.subscription();
        assertThat(subscription.getResumeToken().isEmpty()).isTrue();
        assertThat(ids(started.view)).containsExactly("a");
        anew.snapshot(subscription.getWatch(), 1, "new");

        await().until(() -> started.view.revision() == 1);
        assertThat(ids(started.view)).containsExactly("new");
    }

    @Test
    void nodeBeforeItsFirstLeaderBindsTheClientToNoCluster() {
        ServiceView view = muster.client.view("orders");
        FakeWatch early = node.nextWatch();
        early.answerHello("");
        early.fail(Reason.REASON_UNAVAILABLE);

        FakeWatch founded = other.nextWatch();
        founded.answerHello();
        founded.snapshot(founded.subscription().getWatch(), 1, "a");

        await().until(() -> view.revision() == 1);
    }

    @Test
    void silentStreamIsLeftAndTheListKeptWhileItsAgeGrows() {
        StartedView started = startedView("a");
        Duration almost = RoutingTimeouts.SILENCE_TIMEOUT.minusSeconds(1);
        muster.loop.advance(almost);
        assertThat(started.view.age()).isEqualTo(almost);
        assertThat(other.watches).isEmpty();
        muster.loop.advance(Duration.ofSeconds(1));
        FakeWatch second = other.nextWatch();
        done(started.stream.ended);
        assertThat(ids(started.view)).containsExactly("a");
        assertThat(started.view.age()).isEqualTo(RoutingTimeouts.SILENCE_TIMEOUT);
        second.answerHello();
        second.delta(second.subscription().getWatch(), 10, 10, List.of(), List.of());

        await().until(() -> started.view.age().isZero());
    }

    @Test
    void nodeThatMissesItsAnnouncedProgressIsLeftEarlyButNotTheNextOneToo() {
        ServiceView view = muster.client.view("payments");
        Duration overdue = RoutingTimeouts.PROGRESS_GRACE.plusSeconds(2);
        FakeWatch first = serve(node.nextWatch().progressEvery(2_000), view, 10);
        muster.loop.advance(overdue);
        done(first.ended);

        FakeWatch second = serve(other.nextWatch().progressEvery(2_000), view, 11);
        muster.loop.advance(overdue.multipliedBy(2));
        second.progress(12);
        await().until(() -> view.revision() == 12);
        muster.loop.advance(overdue);

        done(second.ended);
    }

    @Test
    void progressKeepsTheStreamAliveAndTheListYoung() {
        StartedView started = startedView("a");
        for (int i = 1; i <= 4; i++) {
            muster.loop.advance(Duration.ofSeconds(5));
            started.stream.progress(10 + i);
            int expected = 10 + i;
            await().until(() -> started.view.revision() == expected);
        }

        assertThat(started.view.age()).isZero();
        assertThat(other.watches).isEmpty();
    }

    @Test
    void ageIsWhatTheNodeSaysAndWhatPassedSince() {
        StartedView started = startedView("a");
        muster.loop.advance(Duration.ofSeconds(5));
        started.stream.age(2000).progress(11);
        await().until(() -> started.view.revision() == 11);
        assertThat(started.view.age()).isEqualTo(Duration.ofSeconds(2));
        started.stream.age(-1).progress(12);
        await().until(() -> started.view.revision() == 12);

        assertThat(started.view.age()).isEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void invalidViewIsRefused() {
        ServiceView view = muster.client.view("PAYMENTS");
        FakeWatch stream = node.nextWatch();
        stream.answerHello();
        stream.refuse(stream.subscription().getWatch(), Reason.REASON_INVALID);

        assertThat(failure(view.ready()).reason()).isEqualTo(MusterException.Reason.INVALID);
        assertThatThrownBy(view::instances).isInstanceOf(MusterException.class);
    }

    @Test
    void viewThatIsRefusedForNowIsAskedForAgainAfterAPause() {
        StartedView started = startedView("a");
        ServiceView view = muster.client.view("refunds");
        started.stream.refuse(started.stream.subscription().getWatch(), Reason.REASON_LIMIT);
        started.stream.progress(11);
        await().until(() -> started.view.revision() == 11);
        assertThat(started.stream.hasSubscription()).isFalse();
        assertThat(view.problem())
                .hasValueSatisfying(problem -> assertThat(problem.reason()).isEqualTo(MusterException.Reason.LIMIT));

        muster.loop.advance(WatchStream.RESUBSCRIBE_PAUSE);
        started.stream.snapshot(started.stream.subscription().getWatch(), 12, "a");

        assertThat(done(view.ready())).isSameAs(view);
        assertThat(view.problem()).isEmpty();
    }

    @Test
    void nodeThatCannotFeedAViewIsLeft() {
        StartedView started = startedView("a");
        started.stream.refuse(started.watch, Reason.REASON_UNAVAILABLE);
        FakeWatch second = other.nextWatch();
        second.answerHello();

        assertThat(second.subscription().getResumeToken()).isEqualTo(FakeWatch.token(10));
    }

    @Test
    void deniedViewContinuesInANewStreamWhenALookupIsPermitted() {
        StartedView started = startedView("a");
        started.stream.refuse(started.watch, Reason.REASON_PERMISSION_DENIED);
        await().until(() -> started.view.problem().isPresent());
        assertThat(ids(started.view)).containsExactly("a");

        node.lookup = request -> LookupResponse.getDefaultInstance();
        muster.loop.advance(WatchStream.RESUBSCRIBE_PAUSE);

        serve(node.nextWatch(), started.view, 12);
        assertThat(started.view.problem()).isEmpty();
    }

    @Test
    void viewsShareOneStreamAndTheLastOneEndsIt() {
        StartedView started = startedView("a");
        ServiceView second = muster.client.view("prod", "orders");
        Subscribe subscription = started.stream.subscription();
        assertThat(subscription.getNamespace()).isEqualTo("prod");
        started.view.close();
        assertThat(FakeNode.take(started.stream.unsubscribed, "unsubscription")).isEqualTo(started.watch);
        assertThat(started.stream.ended).isNotDone();
        second.close();

        done(started.stream.ended);
        assertThat(ids(started.view)).containsExactly("a");
    }

    @Test
    void nodesAreTriedInTurnUntilOneAnswersTheHello() {
        node.kill();
        ServiceView view = muster.client.view("payments");
        FakeWatch mute = other.nextWatch();
        node.restart();
        muster.loop.advance(RoutingTimeouts.HELLO_TIMEOUT);
        done(mute.ended);
        FakeWatch stream = node.nextWatch();
        stream.answerHello();
        stream.snapshot(stream.subscription().getWatch(), 10, "a");

        assertThat(done(view.ready()).instances()).hasSize(1);
    }

    @Test
    void nodeWhoseListGrowsOldIsLeft() {
        StartedView started = startedView("a");
        started.stream.age(NodeProber.MAX_AGE.toMillis()).progress(11);
        await().until(() -> started.view.revision() == 11);
        muster.loop.advance(RoutingTimeouts.LONG_STAY);
        assertThat(other.watches).as("an election is no reason to leave").isEmpty();

        started.stream.age(NodeProber.MAX_AGE.toMillis() + 1).progress(12);
        await().until(() -> started.view.revision() == 12);
        muster.loop.advance(RoutingTimeouts.SHORT_STAY);

        done(started.stream.ended);
        FakeWatch next = other.nextWatch();
        next.answerHello();
        assertThat(next.subscription().getResumeToken()).isEqualTo(FakeWatch.token(10));
        assertThat(ids(started.view)).containsExactly("a");
    }

    @Test
    void nodeThatDoesNotKnowItsAgeHasTimeToLearnIt() {
        ServiceView view = muster.client.view("payments");
        FakeWatch stream = serve(node, view, -1, 10);
        muster.loop.advance(RoutingTimeouts.LONG_STAY.minusMillis(1));
        stream.age(0).progress(11);
        await().until(() -> view.revision() == 11);
        muster.loop.advance(RoutingTimeouts.LONG_STAY);

        stream.age(-1).progress(12);
        await().until(() -> view.revision() == 12);
        muster.loop.advance(RoutingTimeouts.LONG_STAY);

        done(stream.ended);
    }

    @Test
    void ifAllNodesAreOldTheListArrivesAndTheNodesAreChangedSlowly() {
        long old = Duration.ofMinutes(1).toMillis();
        ServiceView view = muster.client.view("payments");
        FakeWatch first = serve(node, view, old, 10);
        muster.loop.advance(RoutingTimeouts.SHORT_STAY);
        done(first.ended);

        FakeWatch second = serve(other, view, old, 11);
        muster.loop.advance(RoutingTimeouts.LONG_STAY.minusMillis(1));
        second.progress(12);
        await().until(() -> view.revision() == 12);
        muster.loop.advance(Duration.ofMillis(1));

        done(second.ended);
        assertThat(ids(view)).containsExactly("a");
    }

    /** Answers the next stream with a list of this age. */
    private static FakeWatch serve(FakeNode at, ServiceView view, long ageMillis, long revision) {
        return serve(at.nextWatch().age(ageMillis), view, revision);
    }

    private static FakeWatch serve(FakeWatch stream, ServiceView view, long revision) {
        stream.answerHello();
        stream.snapshot(stream.subscription().getWatch(), revision, "a");
        await().until(() -> view.revision() == revision);
        return stream;
    }

    private record StartedView(ServiceView view, FakeWatch stream, long watch) {}

    /** Creates a view that has received these instances at revision 10. */
    private StartedView startedView(String... ids) {
        ServiceView view = muster.client.view("payments");
        FakeWatch stream = node.nextWatch();
        stream.answerHello();
        long watch = stream.subscription().getWatch();
        stream.snapshot(watch, 10, ids);
        done(view.ready());
        return new StartedView(view, stream, watch);
    }

    private static List<String> ids(ServiceView view) {
        return view.instances().stream().map(ServiceInstance::id).toList();
    }
}
