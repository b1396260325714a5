// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.event.EventRecord;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.TermStarted;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.v1.AppendEventRequest;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Pair;
import dev.muster.v1.PairPart;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import dev.muster.v1.RevokeLeaseRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LeaseReaperTest {
    private static final int TTL = 10_000;
    private static final Duration ALMOST_TTL = Duration.ofMillis(TTL - 200);
    private static final Duration TICKS = Duration.ofMillis(400);

    private final SingleReplica real = Replicas.inline(settings -> settings.setMaxEvents(8));
    private final ScriptedReplica replica = new ScriptedReplica(real);
    private final FakeEventLoop loop = new FakeEventLoop();
    private final AtomicLong expired = new AtomicLong();
    private boolean isUnreachable;
    private final LeaseReaper reaper = start();

    private LeaseReaper start() {
        LeaseReaper started = LeaseReaper.start(
                replica,
                loop,
                expired::addAndGet,
                () -> isUnreachable,
                InterruptedWaitCounter.inMemory(),
                report -> {});
        loop.run();
        return started;
    }

    @Test
    void aLeaseEndsAfterItsTimeAndNotBefore() {
        long lease = Replicas.granted(replica, TTL);
        Replicas.registered(replica, "orders", "a", lease);

        loop.advance(ALMOST_TTL);
        assertThat(exists(lease)).isTrue();
        loop.advance(TICKS);

        assertThat(exists(lease)).isFalse();
        assertThat(real.state().catalog().instanceCount()).isZero();
        assertThat(expiries()).hasSize(1);
        assertThat(expired).hasValue(1);
    }

    @Test
    void leasesOfABackupWaitForTheirOwnersButThePauseOfLocksDoesNot() {
        Replicas.registered(replica, "orders", "a", Replicas.granted(replica, TTL));
        loop.advance(TICKS);
        Genesis.Builder restored = Genesis.newBuilder()
                .setClusterId("restored")
                .setEpochId(7)
                .setEpochOrdinal(1)
                .setFeatureLevel(Limits.FEATURE_LEVEL)
                .setSettings(real.state().settings())
                .setLockPauseMillis(TTL);
        real.submit(Command.newBuilder()
                        .setTermStarted(
                                TermStarted.newBuilder().setNode(real.node()).setGenesis(restored))
                        .build())
                .join();
        loop.advance(TICKS);
        assertThat(exists(LockInstanceNames.PAUSE_LEASE)).isTrue();
        long later = Replicas.granted(replica, TTL);

        loop.advance(ALMOST_TTL.plus(TICKS));
        assertThat(exists(LockInstanceNames.PAUSE_LEASE)).isFalse();
        assertThat(exists(later)).isFalse();
        loop.advance(Duration.ofSeconds(14));
        assertThat(real.state().catalog().instanceCount()).isOne();
        loop.advance(Duration.ofSeconds(1));
        assertThat(real.state().catalog().instanceCount()).isZero();
    }

    @Test
    void anUnreachableLeaderExpiresNothingAndThenGivesEachLeaseItsTime() {
        long lease = Replicas.granted(replica, TTL);
        isUnreachable = true;
        loop.advance(Duration.ofMillis(3L * TTL));
        isUnreachable = false;

        loop.advance(ALMOST_TTL);
        assertThat(exists(lease)).isTrue();
        loop.advance(TICKS);
        assertThat(exists(lease)).isFalse();
    }

    @Test
    void aLeaderWithFullLinksExpiresNothingAndThenGivesEachLeaseItsTime() {
        long lease = Replicas.granted(replica, TTL);
        replica.confirmLate(true);
        loop.advance(Duration.ofMillis(3L * TTL));
        replica.confirmLate(false);

        loop.advance(ALMOST_TTL);
        assertThat(exists(lease)).isTrue();
        loop.advance(TICKS);
        assertThat(exists(lease)).isFalse();
    }

    @Test
    void rareShortFaultsKeepNoLongLeaseAlive() {
        long lease = Replicas.granted(replica, 90_000);

        for (int fault = 0; fault < 2; fault++) {
            isUnreachable = true;
            loop.advance(Duration.ofSeconds(1));
            isUnreachable = false;
            loop.advance(Duration.ofSeconds(70));
        }

        assertThat(exists(lease)).isFalse();
    }

    @Test
    void aFlappingClientPortDelaysExpiriesForABoundedTime() {
        long lease = Replicas.granted(replica, TTL);

        for (int second = 0; second <= ExpiryPause.LONGEST.toSeconds() + TTL / 1000; second++) {
            isUnreachable = second % 3 != 2;
            loop.advance(Duration.ofSeconds(1));
        }

        assertThat(exists(lease)).isFalse();
    }

    @Test
    void theReaperSleepsWithoutLeasesAndTakesItsSleepForNoSuspension() {
        loop.advance(Duration.ofMinutes(1));
        assertThat(loop.waitingTasks()).isZero();

        long lease = Replicas.granted(replica, TTL);
        reaper.update(replica.state());
        loop.advance(ALMOST_TTL);
        assertThat(exists(lease)).isTrue();
        loop.advance(TICKS.multipliedBy(2));

        assertThat(exists(lease)).isFalse();
        assertThat(loop.waitingTasks()).isZero();
    }

    @Test
    void aPairThatNobodyClosesIsInterruptedOnceWhenTheGraceAfterItsSessionIsOver() {
        Duration grace = Duration.ofMillis(real.state().settings().getPairGraceMillis());
        long session = Replicas.opened(replica, TTL);
        for (String id : List.of("closed", "orphan")) {
            Replicas.done(replica, appendPair(session, id.equals("closed") ? 1 : 2, id, PairPart.PAIR_PART_BEFORE));
        }

        loop.advance(ALMOST_TTL.plus(TICKS));
        assertThat(real.state().sessions().size()).isZero();
        assertThat(real.state().pairs().size()).isEqualTo(2);
        long next = Replicas.opened(replica, 3_600_000);
        Replicas.done(replica, appendPair(next, 1, "closed", PairPart.PAIR_PART_AFTER));
        loop.advance(grace.minusMillis(TTL));
        assertThat(interrupted()).isEmpty();
        loop.advance(Duration.ofMillis(TTL).plus(TICKS));
        loop.advance(grace);

        assertThat(interrupted()).containsExactly("orphan");
        assertThat(real.state().pairs().size()).isZero();
    }

    private static Command.Builder appendPair(long session, long sequence, String id, PairPart part) {
        return Command.newBuilder()
                .setSession(session)
                .setGeneration(1)
                .setSequence(sequence)
                .setAppendEvent(AppendEventRequest.newBuilder()
                        .setKind("restart")
                        .setPair(Pair.newBuilder().setOwner("host-1").setId(id).setPart(part)));
    }

    private List<String> interrupted() {
        List<String> ids = new ArrayList<>();
        for (EventRecord kept : real.state().events().from(1)) {
            Event event = kept.toEvent();
            if (event.getType() == EventType.EVENT_TYPE_CLIENT_INTERRUPTED) {
                ids.add(event.getPair().getId());
            }
        }
        return ids;
    }

    @Test
    void overdueLeasesEndInOneCommandOfTheTerm() {
        long first = Replicas.granted(replica, TTL);
        long second = Replicas.opened(replica, TTL);

        loop.advance(ALMOST_TTL.plus(TICKS));

        assertThat(expiries()).hasSize(1);
        Command expiry = expiries().get(0);
        assertThat(expiry.getExpireLeases().getLeasesList()).containsExactlyInAnyOrder(first, second);
        assertThat(expiry.getStamp().getTerm()).isEqualTo(real.leadership().term());
        assertThat(real.state().sessions().size()).isZero();
    }

    @Test
    void aKeepAliveRenewsTheLeaseFromItsArrival() {
        long lease = Replicas.granted(replica, TTL);
        loop.advance(Duration.ofSeconds(6));
        long arrival = loop.nanos();
        loop.advance(Duration.ofSeconds(3));
        reaper.renew(new LeaseRenewals(List.of(lease), arrival));

        loop.advance(Duration.ofMillis(6_800));
        assertThat(exists(lease)).isTrue();
        loop.advance(TICKS);
        assertThat(exists(lease)).isFalse();
    }

    @Test
    void aKeepAliveThatArrivedInTimeCountsEvenIfTheLoopWasBusy() {
        long lease = Replicas.granted(replica, TTL);
        loop.advance(ALMOST_TTL);
        long arrival = loop.nanos();
        loop.stall(Duration.ofMillis(500));
        reaper.renew(new LeaseRenewals(List.of(lease), arrival));

        loop.advance(TICKS);

        assertThat(exists(lease)).isTrue();
    }

    @Test
    void nothingEndsWithoutLeadership() {
        long lease = Replicas.granted(replica, TTL);
        loop.advance(ALMOST_TTL);
        real.loseLeadership("node-2", "127.0.0.1:1").join();

        loop.advance(Duration.ofMinutes(5));

        assertThat(exists(lease)).isTrue();
        assertThat(expiries()).isEmpty();
    }

    @Test
    void aNewTermGivesEveryLeaseItsFullTime() {
        long lease = Replicas.granted(replica, TTL);
        loop.advance(ALMOST_TTL);
        real.loseLeadership("", "").join();
        real.lead().join();

        loop.advance(ALMOST_TTL);
        assertThat(exists(lease)).isTrue();
        loop.advance(TICKS);
        assertThat(exists(lease)).isFalse();
    }

    @Test
    void noLeaseEndsWhileAFleetReturnsAndThoseOfTheDeadEndAfterwards() {
        long dead = Replicas.opened(replica, TTL);
        List<Long> fleet = sessionsOfAnEarlierTerm(20 * SessionReconnectTracker.FLEET / 2);

        for (int returned = 0; returned < fleet.size(); returned += SessionReconnectTracker.FLEET / 2) {
            renewFor(Duration.ofSeconds(1), fleet.subList(0, returned + SessionReconnectTracker.FLEET / 2));
        }
        renewFor(SessionReconnectTracker.WINDOW, fleet);
        assertThat(expiries())
                .as("the last ones get half of the time that the return took")
                .isEmpty();

        renewFor(SessionReconnectTracker.WINDOW, fleet);
        assertThat(exists(dead)).isFalse();
        assertThat(fleet).allMatch(this::exists);
    }

    @Test
    void aLargeFleetOfWhichNobodyReturnsHasTimeForEachSession() {
        List<Long> fleet = sessionsOfAnEarlierTerm(3_000);

        loop.advance(SessionReconnectTracker.TIME_OF_SESSION
                .multipliedBy(fleet.size())
                .minus(TICKS));
        assertThat(expiries()).isEmpty();

        loop.advance(Duration.ofSeconds(1));
        assertThat(fleet).noneMatch(this::exists);
    }

    @Test
    void fewReturningSessionsAndNewOnesDelayNoExpiry() {
        long dead = Replicas.opened(replica, TTL);
        List<Long> alive = new ArrayList<>(sessionsOfAnEarlierTerm(SessionReconnectTracker.FLEET - 1));
        loop.advance(ALMOST_TTL);
        for (int i = 0; i < SessionReconnectTracker.FLEET; i++) {
            alive.add(Replicas.opened(replica, TTL));
        }

        renewFor(TICKS, alive);
        assertThat(exists(dead)).isFalse();
    }

    @Test
    void aReturnThatNeverEndsDelaysExpiriesOnlyForALimitedTime() {
        long dead = Replicas.opened(replica, TTL);
        int steps = (int) SessionReconnectTracker.MAX_RETURN.toSeconds() / 4 + 1;
        List<Long> fleet = sessionsOfAnEarlierTerm(steps * SessionReconnectTracker.FLEET);

        for (int step = 0; step < steps; step++) {
            assertThat(exists(dead)).isEqualTo(step * 4L < SessionReconnectTracker.MAX_RETURN.toSeconds());
            renewFor(
                    Duration.ofSeconds(4),
                    fleet.subList(step * SessionReconnectTracker.FLEET, (step + 1) * SessionReconnectTracker.FLEET));
        }
    }

    @Test
    void noLeaseEndsWhileManySessionsRenewLate() {
        long dead = Replicas.opened(replica, TTL);
        List<Long> fleet = Stream.generate(() -> Replicas.opened(replica, TTL))
                .limit(2L * SessionReconnectTracker.FLEET)
                .toList();
        loop.advance(ALMOST_TTL);

        renewFor(Duration.ofSeconds(1), fleet.subList(0, SessionReconnectTracker.FLEET));
        assertThat(expiries()).isEmpty();

        for (int second = 0; second <= SessionReconnectTracker.WINDOW.toSeconds(); second++) {
            renewFor(Duration.ofSeconds(1), fleet);
        }
        assertThat(exists(dead)).isFalse();
        assertThat(fleet).allMatch(this::exists);
    }

    @Test
    void theClientsOfALostFollowerHaveTimeToReconnect() {
        List<Long> fleet = Stream.generate(() -> Replicas.opened(replica, TTL))
                .limit(3_000)
                .toList();
        loop.advance(Duration.ofSeconds(2));

        replica.silentMembers(replica.node());
        loop.advance(SessionReconnectTracker.TIME_OF_SESSION
                .multipliedBy(fleet.size())
                .minus(TICKS));
        assertThat(expiries()).isEmpty();

        loop.advance(Duration.ofSeconds(2));
        assertThat(fleet).noneMatch(this::exists);
    }

    private List<Long> sessionsOfAnEarlierTerm(int count) {
        List<Long> sessions = Stream.generate(() -> Replicas.opened(replica, TTL))
                .limit(count)
                .toList();
        real.loseLeadership("", "").join();
        real.lead().join();
        loop.run();
        return sessions;
    }

    private void renewFor(Duration time, List<Long> leases) {
        reaper.renew(new LeaseRenewals(leases, loop.nanos()));
        loop.advance(time);
    }

    @Test
    void anExpiryOfAnOlderTermIsRefused() {
        long lease = Replicas.granted(replica, TTL);
        CompletableFuture<Result> pending = new CompletableFuture<>();
        replica.answerNextSubmit(pending);
        loop.advance(ALMOST_TTL.plus(TICKS));
        Command late = expiries().get(0);

        real.loseLeadership("", "").join();
        real.lead().join();
        Result result = real.submit(late).join();

        assertThat(result.getError().getReason()).isEqualTo(Reason.REASON_STALE_TERM);
        assertThat(exists(lease)).isTrue();
    }

    @Test
    void leasesAreFoundAfterTheEventRingDiscardedTheirEvents() {
        long lease = Replicas.granted(replica, TTL);
        for (int i = 0; i < 20; i++) {
            Replicas.registered(replica, "orders", "i" + i, 0);
        }

        loop.advance(ALMOST_TTL.plus(TICKS));

        assertThat(exists(lease)).isFalse();
    }

    @Test
    void aLeaseThatWasRevokedIsForgotten() {
        long lease = Replicas.granted(replica, TTL);
        loop.run();
        Replicas.done(
                replica,
                Command.newBuilder()
                        .setRevokeLease(RevokeLeaseRequest.newBuilder().setLease(lease)));
        loop.advance(ALMOST_TTL.plus(TICKS));

        assertThat(reaper.deadlines().get(lease)).isNull();
        assertThat(expiries()).isEmpty();
    }

    @Test
    void aSuspensionOfTheProcessExtendsAllLeases() {
        long lease = Replicas.granted(replica, TTL);
        loop.advance(Duration.ofSeconds(1));
        loop.stall(Duration.ofMinutes(1));

        loop.advance(Duration.ofSeconds(8));
        assertThat(exists(lease)).isTrue();
        loop.advance(Duration.ofSeconds(2));
        assertThat(exists(lease)).isFalse();
    }

    @Test
    void aHeldLeaseEndsWithItsHold() {
        long[] leases = new long[4];
        for (int i = 0; i < leases.length; i++) {
            leases[i] = Replicas.granted(replica, TTL);
            Replicas.registered(replica, "orders", "i" + i, leases[i]);
        }
        loop.advance(ALMOST_TTL.plus(TICKS));
        assertThat(real.state().leases().heldCount()).isEqualTo(2);
        long hold = real.state().settings().getHoldMillis();

        loop.advance(Duration.ofMillis(hold - 1_000));
        assertThat(real.state().leases().heldCount()).isEqualTo(2);
        loop.advance(Duration.ofSeconds(2));

        assertThat(real.state().leases().size()).isZero();
        assertThat(expiries().get(expiries().size() - 1).getExpireLeases().getHoldOver())
                .isTrue();
    }

    @Test
    void moreHeldLeasesThanOneCommandCarriesAreResumedByManyCommands() {
        List<Deadlines.Entry> leases =
                Stream.generate(() -> Replicas.granted(replica, TTL))
                        .limit(2 * LeaseReaper.MAX_BATCH + 1)
                        .toList()
                        .stream()
                        .map(lease -> {
                            loop.run();
                            return Objects.requireNonNull(reaper.deadlines().get(lease));
                        })
                        .toList();

        reaper.resume(leases);

        assertThat(replica.submitted().stream()
                        .filter(Command::hasResumeLeases)
                        .map(command -> command.getResumeLeases().getLeasesCount()))
                .containsExactly(LeaseReaper.MAX_BATCH, LeaseReaper.MAX_BATCH, 1);
    }

    @Test
    void anUnknownOutcomeIsSettledByABarrierBehindIt() {
        long lease = Replicas.granted(replica, TTL);
        replica.answerNextSubmit(CompletableFuture.failedFuture(
                ReplicaException.of(Reason.REASON_UNKNOWN_OUTCOME, "scripted: unknown outcome")));
        loop.advance(ALMOST_TTL.plus(TICKS));
        assertThat(Objects.requireNonNull(reaper.deadlines().get(lease)).pending())
                .isTrue();

        loop.advance(Duration.ofSeconds(1));

        assertThat(replica.submitted().stream().anyMatch(Command::hasBarrier)).isTrue();
        assertThat(exists(lease)).isFalse();
    }

    @Test
    void aTickThatThrewIsReportedAndRunsAgain() {
        long lease = Replicas.granted(replica, TTL);
        loop.advance(Duration.ofSeconds(1));
        replica.throwNext(1);
        loop.advance(Duration.ofSeconds(1));
        assertThat(loop.failures()).hasSize(1);

        loop.advance(ALMOST_TTL);

        assertThat(exists(lease)).isFalse();
    }

    private boolean exists(long lease) {
        return real.state().leases().get(lease) != null;
    }

    private List<Command> expiries() {
        return replica.submitted().stream().filter(Command::hasExpireLeases).toList();
    }
}
