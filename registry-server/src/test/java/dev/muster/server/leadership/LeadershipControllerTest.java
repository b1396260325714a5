// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import static dev.muster.server.leadership.StepDownReason.CONGESTION;
import static dev.muster.server.leadership.StepDownReason.DAMAGED_LOG;
import static dev.muster.server.leadership.StepDownReason.FAILED_SELF_CHECK;
import static dev.muster.server.leadership.StepDownReason.LOST_QUORUM;
import static dev.muster.server.leadership.StepDownReason.LOW_DISK_SPACE;
import static dev.muster.server.leadership.StepDownReason.SHUTDOWN;
import static dev.muster.server.leadership.StepDownReason.SLOW_DISK;
import static dev.muster.server.leadership.StepDownReason.STALLED_COMMITS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.leadership.Member.Contact;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LeadershipControllerTest implements LeadershipController.Raft {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<String> actions = new ArrayList<>();
    private final List<String> reports = new ArrayList<>();
    private long nanos;
    private OptionalLong term = OptionalLong.of(7);
    private List<Member> others = List.of(fit("n1"), fit("n3"));
    private CompletableFuture<Void> transfer = new CompletableFuture<>();
    private final LeadershipController controller =
            new LeadershipController("n2", this, SECOND, () -> nanos, reports::add);

    @Test
    void transferIsReportedWithItsReasonWhenItHasSucceeded() {
        observe(LOW_DISK_SPACE, Duration.ofSeconds(20));
        assertThat(actions).containsExactly("transfer to [n3, n1]");
        assertThat(reports).isEmpty();

        term = OptionalLong.empty();
        transfer.complete(null);
        assertThat(reports).containsExactly("LEADER_YIELDS: stepped down in term 7 (low disk space): seen");
    }

    @Test
    void leaderStaysWithoutAFitterMemberAndSaysSoOnce() {
        others = List.of(unfit("n1", LOW_DISK_SPACE.label()), unfit("n3", "a fault of a later release"));
        observe(LOW_DISK_SPACE, Duration.ofMinutes(5));

        assertThat(actions).isEmpty();
        assertThat(reports)
                .containsExactly(
                        "LEADER_STALLED: seen; the leader stays for now, because no other member is fitter to lead"
                                + " (n3: a fault of a later release; n1: low disk space)");
    }

    @Test
    void memberWithAMilderFaultIsFitter() {
        others = List.of(unfit("n1", SLOW_DISK.label()), unfit("n3", FAILED_SELF_CHECK.label()));
        observe(LOW_DISK_SPACE, SECOND);

        assertThat(actions).containsExactly("transfer to [n1]");
    }

    @Test
    void transferWaitsUntilAMemberHasToldItsFitness() {
        others = List.of(new Member("n1", Contact.ANSWERS, Fitness.FIT, 0));
        observe(LOW_DISK_SPACE, SECOND.multipliedBy(2));

        assertThat(actions).isEmpty();
        assertThat(reports).isEmpty();
    }

    @Test
    void outageThatLastsAlsoTriesMembersThatOnlyAnswerHeartbeats() {
        others = List.of(
                new Member("n1", Contact.ANSWERS, Fitness.FIT, 0), new Member("n3", Contact.SILENT, Fitness.FIT, 0));
        observe(SLOW_DISK, Duration.ofMinutes(1));
        observe(LOW_DISK_SPACE, LeadershipPolicy.READY_WAIT);
        assertThat(actions).isEmpty();

        observe(LOW_DISK_SPACE, SECOND);
        assertThat(actions).containsExactly("transfer to [n1]");
    }

    /** All disks may be full, while no ping tells that. */
    @Test
    void memberThatHasToldNoFitnessEndsNoBackoff() {
        others = List.of(new Member("n1", Contact.ANSWERS, Fitness.FIT, 0));
        transfer = CompletableFuture.completedFuture(null);
        for (long next = 8; next < 108; next++) {
            term = OptionalLong.of(next);
            observe(LOW_DISK_SPACE, Duration.ofSeconds(10));
        }
        assertThat(actions).hasSize(8);
    }

    @Test
    void shutdownPrefersAReadyMemberWithAnEarlierFaultToOneThatCatchesUp() {
        others = List.of(
                new Member("n1", Contact.READY, new Fitness(List.of(), List.of(LOST_QUORUM.label())), 0),
                new Member("n3", Contact.ANSWERS, Fitness.FIT, 0));

        var _ = controller.handOver(SHUTDOWN, "", node -> true);

        assertThat(actions).containsExactly("transfer to [n1, n3]");
    }

    @Test
    void shutdownPrefersAMemberThatOnlyAnswersToAReadyOneThatWouldRejectWrites() {
        others = List.of(unfit("n1", LOW_DISK_SPACE.label()), new Member("n3", Contact.ANSWERS, Fitness.FIT, 0));

        var _ = controller.handOver(SHUTDOWN, "", node -> true);

        assertThat(actions).containsExactly("transfer to [n3, n1]");
    }

    @Test
    void failingTransfersBecomeRare() {
        transfer = CompletableFuture.failedFuture(new IllegalStateException("n3 lags"));
        observe(LOW_DISK_SPACE, Duration.ofSeconds(1_000));
        assertThat(actions).hasSize(8);
        assertThat(reports.get(0)).endsWith("the transfer has failed: n3 lags");

        observe(LOW_DISK_SPACE, Duration.ofHours(1));
        assertThat(actions).hasSize(8 + 6);
    }

    @Test
    void leadershipThatReturnsDuringTheBackoffIsHandedOverAtOnceToAMemberWithoutAFault() {
        transfer = CompletableFuture.completedFuture(null);
        observe(LOW_DISK_SPACE, SECOND);

        term = OptionalLong.of(9);
        others = List.of(unfit("n1", "slow disk"));
        observe(LOW_DISK_SPACE, SECOND);
        assertThat(actions).hasSize(1);

        others = List.of(fit("n1"));
        observe(LOW_DISK_SPACE, SECOND);
        assertThat(actions).hasSize(2);
    }

    @Test
    void memberWhoseClientPortDoesNotAnswerComesLast() {
        controller.observeUnreachable(Set.of("n3"));

        observe(LOW_DISK_SPACE, SECOND);

        assertThat(actions).containsExactly("transfer to [n1, n3]");
    }

    @Test
    void faultIsRememberedForItsBackoffAndThenForgotten() {
        observe(STALLED_COMMITS, SECOND);
        controller.observe(STALLED_COMMITS, Optional.empty());
        assertThat(controller.fitness()).isEqualTo(new Fitness(List.of("stalled commits"), List.of()));

        pass(STALLED_COMMITS.firstBackoff());
        assertThat(controller.fitness()).isEqualTo(new Fitness(List.of(), List.of("stalled commits")));

        pass(FaultBackoff.RECENT.plusMinutes(1));
        assertThat(controller.fitness()).isEqualTo(Fitness.FIT);
    }

    @Test
    void electionIsLeftToTheFittestMemberUnlessAnotherHasALongerLog() {
        Fitness earlier = new Fitness(List.of(), List.of("stalled commits"));
        others = List.of(
                new Member("n1", Contact.ANSWERS, earlier, 5),
                new Member("n3", Contact.ANSWERS, earlier, 6),
                new Member("n4", Contact.ANSWERS, Fitness.FIT, 5));
        controller.observe(STALLED_COMMITS, Optional.of(Evidence.of("seen")));

        assertThat(actions).containsExactly("step down, [n1] abstain");
        assertAbstainsFor(LeadershipController.OWN_ABSTENTION);
        controller.onAskedToAbstain();
        assertAbstainsFor(LeadershipController.REQUESTED_ABSTENTION);
    }

    @Test
    void transferThatNeverEndsDoesNotPreventAnElectionForStalledCommits() {
        observe(LOW_DISK_SPACE, Duration.ofMinutes(1));
        observe(STALLED_COMMITS, SECOND);

        assertThat(actions).containsExactly("transfer to [n3, n1]", "step down, [] abstain");
    }

    @Test
    void inheritedCongestionHasToLastAMinute() {
        Evidence inherited = Evidence.of("seen").inherited(true);
        for (int burst = 0; burst < 3; burst++) {
            observe(CONGESTION, inherited, LeadershipPolicy.INHERITED);
            pass(Duration.ofSeconds(11));
        }
        assertThat(actions).isEmpty();
        assertThat(reports).hasSize(3).allMatch(report -> report.endsWith("an election has not helped"));

        observe(CONGESTION, inherited, LeadershipPolicy.INHERITED.plus(SECOND));
        assertThat(actions).containsExactly("step down, [] abstain");
    }

    @Test
    void forcedReasonsNeedNoFitterSuccessorAndWaitForNoBackoff() {
        transfer = CompletableFuture.completedFuture(null);
        observe(LOW_DISK_SPACE, SECOND);
        others = List.of(unfit("n1", FAILED_SELF_CHECK.label()), new Member("n3", Contact.SILENT, Fitness.FIT, 0));
        actions.clear();

        var _ = controller.handOver(SHUTDOWN, "", node -> true);
        controller.stepDown(LOST_QUORUM, "no majority");
        assertThat(controller.abstains()).isFalse();
        controller.stepDown(DAMAGED_LOG, "entry 5");

        assertThat(controller.abstains()).isTrue();
        assertThat(actions).containsExactly("transfer to [n1, n3]", "step down, [] abstain", "step down, [] abstain");
        assertThat(reports).containsExactly("LEADER_YIELDS: stepped down in term 7 (lost quorum): no majority");
    }

    private void assertAbstainsFor(int timeouts) {
        pass(SECOND.multipliedBy(timeouts).minusNanos(1));
        assertThat(controller.abstains()).isTrue();
        nanos++;
        assertThat(controller.abstains()).isFalse();
    }

    private void observe(StepDownReason fault, Duration time) {
        observe(fault, Evidence.of("seen"), time);
    }

    private void observe(StepDownReason fault, Evidence evidence, Duration time) {
        for (long i = 0; i < time.toSeconds(); i++) {
            controller.observe(fault, Optional.of(evidence));
            pass(SECOND);
        }
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    private static Member fit(String node) {
        return new Member(node, Contact.READY, Fitness.FIT, 0);
    }

    private static Member unfit(String node, String fault) {
        return new Member(node, Contact.READY, new Fitness(List.of(fault), List.of()), 0);
    }

    @Override
    public OptionalLong leadingTerm() {
        return term;
    }

    @Override
    public List<Member> others() {
        return others;
    }

    @Override
    public Duration electionTimeout() {
        return SECOND;
    }

    @Override
    public CompletableFuture<Void> transferTo(List<String> successors) {
        actions.add("transfer to " + successors);
        return transfer;
    }

    @Override
    public void stepDown(List<String> abstainers) {
        actions.add("step down, " + abstainers + " abstain");
    }
}
