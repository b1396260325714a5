// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.routing.ProbeResult.State;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions of the router. Its first home is the first endpoint, and the session begins with the leader B. */
final class RouterTest {
    private static final String A = "10.0.0.1:1";
    private static final String B = "10.0.0.2:1";
    private static final String C = "10.0.0.3:1";
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final CallFailure NO_CONNECTION =
            new CallFailure(ErrorMapper.error(Reason.REASON_UNAVAILABLE, ""), false, false);
    private static final CallFailure REFUSED =
            new CallFailure(ErrorMapper.error(Reason.REASON_TOO_OLD, ""), true, true);
    private static final CallFailure NO_LEADER = new CallFailure(NO_CONNECTION.error(), true, true);

    /** The nodes that answer probes. */
    private final Map<String, ProbeResult> reports = new HashMap<>();

    private final List<Route> probed = new ArrayList<>();
    private final List<Route> closed = new ArrayList<>();
    private final List<Route> streams = new ArrayList<>();
    private final List<Runnable> answers = new ArrayList<>();
    private final RoutedTraffic session = new RoutedTraffic(this::connect);
    private long now;
    private long wake = Long.MAX_VALUE;
    private Router router = router(A, B, C);

    @Test
    void unreachableNodeIsSkippedForAWhileEvenAsTheLeader() {
        assertThat(failHome(NO_CONNECTION)).isEqualTo(B);
        assertThat(failHome(REFUSED)).isEqualTo(C);
        assertThat(failHome(REFUSED)).isEqualTo(B);
        name(A, 1);
        assertThat(router.nodes().leaderOrHome()).isEqualTo(B);

        pass(RoutingTimeouts.AVOID);
        name(A, 1);
        assertThat(router.nodes().leaderOrHome()).isEqualTo(A);
        assertThat(router.nodes().nextAfter(C)).isEqualTo(A);
    }

    @Test
    void unreachableNodesAreTriedInTurn() {
        router = router(A, A, B, C);
        for (String next : List.of(B, C, A, B)) {
            assertThat(failHome(NO_CONNECTION)).isEqualTo(next);
        }
    }

    /** B may be a new node that is no member yet, and the others may have started since they were tried. */
    @Test
    void nodeThatRefusesIsLeftEvenIfAllOthersWereUnreachable() {
        router.failed(router.nodes().route(C), NO_CONNECTION, false);
        for (String unreachable : List.of(C, A, C)) {
            pass(Duration.ofMillis(1));
            assertThat(failHome(NO_CONNECTION)).isEqualTo(B);
            assertThat(failHome(NO_LEADER)).isEqualTo(unreachable);
        }
    }

    @Test
    void memberThatLeftIsNotSelectedAnyMore() {
        router = router(A);
        router.memberChecked(B, true);
        assertThat(failHome(NO_CONNECTION)).isEqualTo(B);
        name(B, 1);
        router.membersReported(List.of(C));
        assertThat(router.nodes().addresses()).containsExactly(A);
        assertThat(router.nodes().leaderOrHome()).isEqualTo(A);
    }

    @Test
    void formerLeaderIsTriedLastAndAnEarlierTermIsIgnored() {
        name(B, 1);
        name(C, 2);
        name(B, 1);
        assertThat(router.nodes().leaderOrHome()).isEqualTo(C);
        assertThat(failHome(REFUSED)).isEqualTo(C);
    }

    @Test
    void leaderWithoutATermIsBelievedUnlessItWasJustReplaced() {
        name(B, 7);
        name(C, 0);
        name(B, 0);
        assertThat(router.nodes().leaderOrHome()).isEqualTo(C);
    }

    @Test
    void homeIsNotBlamedWhileFollowersNameASilentLeader() {
        Route home = openSession();
        follow(B, 1, A, C);
        waitFor(Duration.ofSeconds(2));
        follow(C, 2, A, C);
        pass(RoutingTimeouts.MAX_STEP);
        assertThat(streams).containsExactly(home, home);
    }

    @Test
    void homeThatAnswersButDoesNotForwardIsLeft() {
        openSession();
        follow(B, 1, A, B, C);
        waitFor(RoutingTimeouts.PATIENCE.minusMillis(1));
        assertThat(probed).extracting(Route::address).containsOnly(A);
        pass(RoutingTimeouts.STEP.multipliedBy(2));
        assertThat(streams).extracting(Route::address).containsExactly(A, B);
    }

    @Test
    void homeThatPausesBrieflyIsKept() {
        openSession();
        follow(B, 1, B, C);
        waitFor(RoutingTimeouts.PATIENCE.dividedBy(2));
        router.served(session);
        pass(TTL);
        assertThat(probed).extracting(Route::address).containsOnly(A, B);
        assertThat(streams).hasSize(1);
    }

    @Test
    void searchAtASharedAddressIsBoundedAndClosesItsConnections() {
        router = router(A);
        Route home = openSession();
        waitFor(Duration.ofMinutes(1));
        assertThat(probed).doesNotHaveDuplicates().hasSize(1 + SlowNodeSearch.MAX_WITNESSES);
        router.served(session);
        assertThat(closed).hasSize(SlowNodeSearch.MAX_WITNESSES).doesNotContain(home);
    }

    @Test
    void refusalReplacesTheConnectionToASharedAddressUnlessItIsNew() {
        router = router(A);
        Route first = router.nodes().route(A);
        failHome(REFUSED);
        assertThat(closed).isEmpty();
        pass(RoutingTimeouts.MIN_CONNECTION_AGE);
        failHome(REFUSED);
        router.failed(first, NO_CONNECTION, false);
        assertThat(closed).containsExactly(first);
    }

    @Test
    void callThatQueuesBehindOtherWritesCausesNoProbe() {
        RoutedTraffic call = new RoutedTraffic(() -> {});
        Route route = router.route(call, A);
        router.heard(route);
        router.awaits(call, Duration.ZERO);
        for (int i = 0; i < 100; i++) {
            pass(RoutingTimeouts.STEP.dividedBy(2));
            router.written(route);
        }
        assertThat(probed).isEmpty();
        pass(RoutingTimeouts.STEP);
        assertThat(probed).containsExactly(route);
    }

    @Test
    void slowAnswersDelayTheNextSearch() {
        openSession();
        follow(B, 1, A, B, C);
        for (int i = 0; i < 3; i++) {
            waitFor(Duration.ofMillis(300));
            router.served(session);
        }
        probed.clear();
        waitFor(Duration.ofMillis(400));
        assertThat(probed).isEmpty();
    }

    @Test
    void sessionWithoutACallerSendsNoProbeWhileItsLeaseHasTime() {
        openSession();
        router.awaits(session, Duration.ofSeconds(4));
        pass(Duration.ofMillis(3_999));
        assertThat(probed).isEmpty();
        pass(RoutingTimeouts.STEP);
        assertThat(probed).isNotEmpty();
    }

    @Test
    void afterAnOutageTheSearchBeginsLate() {
        Route home = openSession();
        router.sessionFailed(home, NO_LEADER, true, TTL);
        pass(RoutingTimeouts.OUTAGE);
        router.sessionAccepted(home, B, 1);
        follow(C, 2, B, C);
        waitFor(RoutingTimeouts.STORM_PATIENCE.minusMillis(1));
        assertThat(probed).isEmpty();
        pass(RoutingTimeouts.MAX_STEP);
        assertThat(router.nodes().home()).isNotEqualTo(A);
    }

    @Test
    void sessionMovesToAConnectionWithTheNewCertificateOnlyAfterItWorks() {
        Route old = openSession();
        follow(B, 1, A);
        pass(RoutingTimeouts.SETTLING);

        router.certificateChecked(true);
        router.keepAliveAnswered(Duration.ofMillis(1));
        assertThat(streams).containsExactly(old);
        assertThat(routeOfCall()).isSameAs(old);
        assertThat(closed).isEmpty();

        deliverAnswers();
        keepAlive();
        keepAlive();
        assertThat(streams).containsExactly(old, probed.get(0));
        assertThat(routeOfCall()).isSameAs(probed.get(0));
        assertThat(closed).containsExactly(old);
    }

    /** The client has no stream, whose probes could bring a connection back. */
    @ParameterizedTest
    @EnumSource(names = {"UNREACHABLE", "NOT_READY"})
    void callsAndLocksKeepTheirConnectionsUntilEachNodeAcceptsTheNewCertificate(State refusal) {
        name(B, 1);
        Route call = routeOfCall();
        Route lock = routeOfLock();
        reports.putAll(Map.of(A, new ProbeResult(refusal), B, new ProbeResult(refusal)));

        checkCertificate(true);
        checkCertificate(false);
        assertThat(routeOfCall()).isSameAs(call);
        assertThat(routeOfLock()).isSameAs(lock);
        assertThat(probed).doesNotHaveDuplicates().extracting(Route::address).containsExactly(A, B, A, B);
        assertThat(closed).isEqualTo(probed);

        follow(B, 1, B);
        checkCertificate(false);
        assertThat(routeOfCall()).isSameAs(call);
        assertThat(routeOfLock()).isSameAs(probed.get(5));
        assertThat(closed).contains(lock).doesNotContain(call, routeOfLock());

        follow(B, 1, A);
        checkCertificate(false);
        assertThat(routeOfCall()).isSameAs(probed.get(6));
        assertThat(closed).contains(call).doesNotContain(routeOfCall());

        checkCertificate(false);
        assertThat(probed).as("no probe after the change").hasSize(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionKeepsItsConnectionUntilTheNodeAcceptsTheNewCertificate(boolean busy) {
        router = router(B, A, C);
        follow(B, 1, A, B, C);
        Route old = openSession();
        router.requestsAnswered(busy ? RequestRate.BUSY_REQUESTS : 0);
        pass(RoutingTimeouts.SETTLING);
        reports.put(B, new ProbeResult(State.UNREACHABLE));

        checkCertificate(true);
        keepAlive();
        assertThat(streams).containsExactly(old);
        assertThat(routeOfLock()).isSameAs(old);
        assertThat(closed).doesNotContain(old);

        follow(B, 1, B);
        checkCertificate(false);
        keepAlive();
        keepAlive();
        assertThat(streams).doesNotHaveDuplicates().containsExactly(old, routeOfLock());
        assertThat(closed).contains(old);
    }

    @Test
    void connectionThatTheSessionBringsBackIsReplacedAtTheNextCheck() {
        Route old = openSession();
        follow(B, 1, A);
        pass(RoutingTimeouts.SETTLING);
        checkCertificate(true);
        reports.put(A, new ProbeResult(State.NOT_READY));
        keepAlive();
        assertThat(routeOfCall()).isSameAs(old);

        follow(B, 1, A);
        checkCertificate(false);

        assertThat(routeOfCall()).isNotSameAs(old);
    }

    @Test
    void certificateThatIsReplacedDuringAProbeGetsItsOwnConnection() {
        Route old = routeOfCall();
        follow(B, 1, A);
        router.certificateChecked(true);

        checkCertificate(true);
        checkCertificate(false);

        assertThat(probed).hasSize(2).endsWith(routeOfCall());
        assertThat(closed).containsExactly(old, probed.get(0));
    }

    @ParameterizedTest
    @CsvSource({A + "," + B + "," + A, B + "," + A + "," + A})
    void busySessionKeepsAFollowerConnectedAndUsesOnlyThatConnectionInAFailover(
            String home, String second, String follower) {
        router = router(home, second, C);
        follow(B, 1, A, B, C);
        openBusySession();
        for (int i = 0; i < 3; i++) {
            probed.clear();
            pass(RoutingTimeouts.SETTLING);
            keepAlive();
            keepAlive();
            assertThat(probed).extracting(Route::address).containsExactly(follower);
        }
        Route connected = probed.get(0);
        streams.clear();

        reports.remove(B);
        follow(C, 2, A, C);
        waitFor(RoutingTimeouts.STEP.multipliedBy(3));
        router.sessionAccepted(connected, C, 2);
        router.served(session);
        keepAlive();

        assertThat(streams).containsExactly(connected);
        assertThat(probed).extracting(Route::address).doesNotContain(C);

        pass(RoutingTimeouts.MIN_RETURN.dividedBy(RoutingTimeouts.RETURN_TO_FOLLOW));
        keepAlive();

        assertThat(streams).extracting(Route::address).containsExactly(follower, C);
    }

    @Test
    void busySessionConnectsAnotherFollowerWhileItsHomeIsUnreachable() {
        follow(B, 1, A, B, C);
        openBusySession();
        reports.put(A, new ProbeResult(State.UNREACHABLE));
        probed.clear();

        pass(RoutingTimeouts.SETTLING);
        keepAlive();

        assertThat(probed).extracting(Route::address).containsExactly(A, C);
    }

    @Test
    void nodeThatHasJustNamedTheNewLeaderMayBeSlow() {
        follow(B, 1, A, B, C);
        openBusySession();
        reports.remove(B);
        follow(C, 2, A, C);
        waitFor(RoutingTimeouts.STEP.multipliedBy(2));
        assertThat(streams).last().extracting(Route::address).isEqualTo(A);
        probed.clear();

        waitFor(RoutingTimeouts.NEW_TERM.minusMillis(1));
        assertThat(probed).isEmpty();

        pass(RoutingTimeouts.STEP);
        assertThat(probed).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void furtherWitnessWaitsOnlyForAnElectionThatHasBegun(long termOfWitness, boolean isAskedEarly) {
        follow(B, 1, A, B, C);
        openBusySession();
        reports.remove(B);
        reports.put(A, new ProbeResult(State.NOT_READY, A, "", termOfWitness));

        waitFor(RoutingTimeouts.ELECTION);
        assertThat(probed.stream().anyMatch(route -> route.address().equals(C))).isEqualTo(isAskedEarly);

        pass(RoutingTimeouts.MAX_STEP);
        assertThat(probed).extracting(Route::address).contains(C);
    }

    @Test
    void quietSessionHasOneConnection() {
        router = router(B, A, C);
        follow(B, 1, A, B, C);
        openSession();

        pass(RoutingTimeouts.SETTLING);
        keepAlive();

        assertThat(probed).isEmpty();
    }

    /** That node is probably stopping. */
    @Test
    void busySessionWhoseHomeHasHandedOverGoesToTheSuccessorAtOnce() {
        router = router(B, A, C);
        follow(B, 1, A, B, C);
        openBusySession();

        name(C, 2);

        assertThat(router.routeSession(session).address()).isEqualTo(C);
    }

    private void openBusySession() {
        openSession();
        router.requestsAnswered(RequestRate.BUSY_REQUESTS);
        keepAlive();
        Route leader = streams.get(streams.size() - 1);
        assertThat(leader.address()).isEqualTo(B);
        router.heard(leader);
        router.sessionAccepted(leader, B, 1);
    }

    private void checkCertificate(boolean replaced) {
        router.certificateChecked(replaced);
        deliverAnswers();
    }

    private Route routeOfCall() {
        return router.nodes().route(router.nodes().home());
    }

    private Route routeOfLock() {
        return router.nodes().route(router.nodes().leaderOrHome());
    }

    private void keepAlive() {
        router.keepAliveAnswered(Duration.ofMillis(1));
        deliverAnswers();
    }

    /** An answer may cause a further probe. */
    private void deliverAnswers() {
        while (!answers.isEmpty()) {
            answers.remove(0).run();
        }
    }

    private Route openSession() {
        connect();
        Route home = streams.get(0);
        router.heard(home);
        router.sessionAccepted(home, B, 1);
        return home;
    }

    private void connect() {
        streams.add(router.routeSession(session));
    }

    private String failHome(CallFailure failure) {
        router.failed(router.nodes().route(router.nodes().home()), failure, failure.answered());
        return router.nodes().home();
    }

    private void name(String leader, long term) {
        router.leaderNamed(router.nodes().route(router.nodes().home()), leader, term);
    }

    private void follow(String leader, long term, String... nodes) {
        for (String node : nodes) {
            reports.put(node, new ProbeResult(node.equals(leader) ? State.LEADS : State.FOLLOWS, node, leader, term));
        }
    }

    private void waitFor(Duration time) {
        router.awaits(session, Duration.ZERO);
        pass(time);
    }

    private void pass(Duration time) {
        long end = now + time.toNanos();
        while (wake <= end) {
            now = wake;
            wake = Long.MAX_VALUE;
            router.tick();
            deliverAnswers();
        }
        now = end;
    }

    private Router router(String... endpoints) {
        return new Router(List.of(endpoints), () -> now, () -> 0, new RouterEffects() {
            @Override
            public void probe(Route route, Consumer<ProbeResult> result) {
                probed.add(route);
                ProbeResult report = reports.get(route.address());
                if (report != null) {
                    answers.add(() -> result.accept(report));
                }
            }

            @Override
            public void probeCapacity(Route route, Consumer<ProbeResult> result) {
                probe(route, result);
            }

            @Override
            public void close(Route route) {
                closed.add(route);
            }

            @Override
            public void wakeAfter(Duration delay) {
                wake = now + delay.toNanos();
            }

            @Override
            public void refreshMembers() {}
        });
    }
}
