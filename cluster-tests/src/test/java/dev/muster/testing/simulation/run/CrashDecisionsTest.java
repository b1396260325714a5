// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static dev.muster.v1.Suspicion.SUSPICION_CLEARED;
import static dev.muster.v1.Suspicion.SUSPICION_LIFTED;
import static dev.muster.v1.Suspicion.SUSPICION_RAISED;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.config.check.CheckProblem;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.support.Seeds;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.testing.simulation.node.SimulatedNode;
import dev.muster.testing.simulation.run.CrashingService.Member;
import dev.muster.v1.Status;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A case for each rule of crash detection. The leases are so long that none of them ends. */
final class CrashDecisionsTest {
    @AutoClose
    private final CheckedSite site = new CheckedSite(Seeds.of("simulation.seed"));

    private final SimulatedNetwork network = site.world.network;
    private final CrashingService service = new CrashingService(site, ofMinutes(5));
    private final SimulatedNode leader = site.world.cluster().leader().orElseThrow();
    private final SimulatedNode follower = site.world.cluster().nodes().stream()
            .filter(node -> !node.equals(leader))
            .findFirst()
            .orElseThrow();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void killedProcessIsHiddenAfterTheGraceAndKeepsLeaseAndLock(boolean atLeader) {
        Member killed = start(2, atLeader ? leader : follower).get(0);

        killed.host().kill();

        pass(ofMillis(490));
        assertThat(service.instance(killed).serving()).isTrue();
        pass(ofMillis(100));
        assertThat(service.instance(killed).status()).isEqualTo(Status.STATUS_DOWN);
        pass(ofSeconds(5));
        assertThat(site.state().sessions().get(service.instance(killed).lease()))
                .isNotNull();
        assertThat(service.hasLock(killed)).isTrue();
    }

    @Test
    void clientThatHasNotAskedIsNeverSuspected() {
        Member other = service.start(9, List.of(leader), false);
        start(2, leader);

        other.host().kill();

        assertNobodyIsSuspected();
    }

    @Test
    void resetClientReturnsInTimeAlthoughTheOtherNodesAreSilent() {
        Member member = start(2, follower).get(0);
        String machine = member.host().name();
        var _ = network.cut((from, to) -> from.equals(machine) && !to.equals(follower.name()));

        service.disconnect(member, Duration.ZERO);

        assertNobodyIsSuspected();
    }

    /** The client hears nothing, so it gives up its stream, and cannot open another. */
    @Test
    void silenceIsNoEvidence() {
        List<Member> members = start(4, leader);

        members.get(0).host().pause();
        var _ = network.cut((from, to) -> to.equals(members.get(1).host().name()));

        pass(ofMinutes(4));
        assertNobodyIsSuspected();
    }

    @Test
    void lossOfTheForwardingNodeIsNoEvidence() {
        start(2, follower).get(0).host().pause();

        follower.kill();

        assertNobodyIsSuspected();
    }

    @Test
    void changeOfTheLeaderEndsTheGrace() {
        service.disconnect(start(2, leader).get(0), ofSeconds(3));
        pass(ofMillis(20));

        var away = leader.replica().transferLeadership(follower.name());
        pass(ofMillis(200));
        var back = follower.replica().transferLeadership(leader.name());
        pass(ofMillis(200));

        assertThat(List.of(away, back))
                .allSatisfy(transfer -> assertThat(transfer).isCompleted());
        assertNobodyIsSuspected();
    }

    @Test
    void leaderThatWasPausedWaitsAgain() {
        start(2, leader).get(0).host().kill();
        pass(ofMillis(450));

        leader.host().pause();
        pass(ofMillis(180));
        leader.host().resume();

        pass(ofMillis(400));
        assertThat(service.ids(SUSPICION_RAISED)).isEmpty();
        pass(ofMillis(200));
        assertThat(service.ids(SUSPICION_RAISED)).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1", "5, 2"})
    void atMostHalfOfAServiceIsHidden(int size, int hidden) {
        for (Member member : start(size, follower)) {
            member.host().kill();
            pass(ofSeconds(2));
        }

        assertThat(service.ids(SUSPICION_RAISED)).hasSize(hidden);
    }

    @Test
    void drainOfTheOtherInstanceLiftsTheSuspicionWhileItLasts() {
        start(2, leader).get(0).host().kill();
        pass(ofSeconds(1));

        site.write(
                Change.update(InstanceKey.of("app", "2"), InstanceUpdate.none().status(InstanceStatus.DRAINING)));

        assertThat(service.ids(SUSPICION_LIFTED)).containsExactly("1");
        site.write(
                Change.update(InstanceKey.of("app", "2"), InstanceUpdate.none().status(InstanceStatus.UP)));
        pass(ofMillis(600));
        assertThat(service.ids(SUSPICION_RAISED)).containsExactly("1", "1");
    }

    @Test
    void suspicionTriggersNoRemoveAfter() {
        site.startChecker("c1");
        Member killed = start(2, leader).get(0);

        killed.host().kill();
        site.problems.put(killed.number(), CheckProblem.REFUSED);

        pass(ofMinutes(3));
        assertThat(service.instance(killed)).isNotNull().matches(InstanceRecord::isSuspected);
    }

    @Test
    void connectionsThatCloseTogetherAreNoEvidence() {
        List<Member> members = start(8, follower);

        members.subList(0, 4).forEach(member -> service.disconnect(member, ofSeconds(3)));

        assertNobodyIsSuspected();
        members.get(0).host().kill();
        pass(ofSeconds(1));
        assertThat(service.ids(SUSPICION_RAISED)).containsExactly("1");
    }

    @Test
    void clientThatWasHiddenWronglyServesAgainAndGetsALongerGrace() {
        Member slow = start(2, follower).get(0);

        for (int outage = 0; outage < 2; outage++) {
            service.disconnect(slow, ofMillis(700));
            pass(ofSeconds(10));
        }

        assertThat(service.ids(SUSPICION_RAISED)).containsExactly("1");
        assertThat(service.ids(SUSPICION_CLEARED)).containsExactly("1");
        slow.host().kill();
        pass(ofMillis(2_100));
        assertThat(service.instance(slow).isSuspected()).isTrue();
    }

    @Test
    void longerGraceEndsAfterAnHour() {
        Member slow = start(2, leader).get(0);
        service.disconnect(slow, ofMillis(700));
        pass(ofMinutes(61));

        slow.host().kill();

        pass(ofMillis(600));
        assertThat(service.ids(SUSPICION_RAISED)).containsExactly("1", "1");
    }

    @Test
    void nextLeaderClearsOnlyTheSuspicionOfAClientThatReturns() {
        List<Member> members = start(4, follower);
        members.get(0).host().kill();
        service.disconnect(members.get(1), ofSeconds(5));
        pass(ofSeconds(1));

        leader.kill();

        pass(ofSeconds(15));
        assertThat(service.ids(SUSPICION_CLEARED)).containsExactly("2");
        assertThat(service.instance(members.get(0)).isSuspected()).isTrue();
    }

    private List<Member> start(int count, SimulatedNode home) {
        List<Member> members = IntStream.rangeClosed(1, count)
                .mapToObj(number -> service.start(number, List.of(home), true))
                .toList();
        pass(ofSeconds(2));
        assertThat(members).allMatch(member -> service.instance(member).serving());
        return members;
    }

    private void assertNobodyIsSuspected() {
        pass(ofSeconds(10));
        assertThat(service.ids(SUSPICION_RAISED)).as("the suspected instances").isEmpty();
    }

    private void pass(Duration time) {
        site.scheduler.runFor(time);
    }
}
