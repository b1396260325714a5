// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.memory.BudgetCategory;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.memory.FullHeap;
import dev.muster.server.replica.FollowerReplica;
import dev.muster.v1.Coverage;
import dev.muster.v1.Header;
import dev.muster.v1.ListFleetServicesRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FleetTest extends FleetFixture {
    @Test
    void nodeWithoutSomeEventsSaysSoUntilItHasFetchedThem() {
        FollowerReplica follower = new FollowerReplica("node-2", replica, "leader");
        fleet = new Fleet(
                follower::state,
                history(follower, "n2", (address, request) -> history.fetch(request)),
                fleetLoop,
                () -> now,
                budget);
        expire(leased("h", "known/1"));
        assertThat(summary().getCoverage().getComplete()).isTrue();
        follower.stayBehind();
        acknowledge("known/1", 0);
        expire(leased("h", "batch/1", "batch/2"));
        leased("h", "web/1");
        pass(5);
        IntStream.range(0, 30).forEach(i -> leased("h"));
        pass(1);
        follower.catchUp();

        assertThat(summary().getCoverage().getLimit()).isEqualTo("this node does not have the earlier events");
        assertThat(summary().getCoverage().getFromMillis()).isEqualTo(START + 5 * MINUTE);
        assertThat(summary().getCounts().getLost())
                .as("the outage in the state")
                .isOne();
        assertThat(lanes("web").getKnownFromMillis()).isEqualTo(START + 5 * MINUTE);
        assertThat(services(ListFleetServicesRequest.newBuilder()
                                .setService("web")
                                .addStripSeconds(3_600))
                        .getServices(0)
                        .getStrips(0)
                        .getLowestList())
                .endsWith(-1, 1, 1);

        eventLoop.advance(Duration.ofSeconds(1));

        assertThat(summary().getCoverage().getComplete()).isTrue();
        assertThat(summary().getCounts().getLost()).isEqualTo(2);
    }

    @Test
    void leaseOfAMirrorIsNoLossWhenItEnds() {
        expire(leased("localhost", "muster/mirror.lease/4f1c", "muster/mirror.lease/4f1c.7"));
        expire(leased("h", "mirror.lease/1"));

        assertThat(summary().getCounts().getLost()).isEqualTo(1);
        assertThat(hosts()).hasSize(1);
    }

    @Test
    void fullJournalTellsSinceWhenItKnowsEverything() {
        for (int i = 0; i < 3; i++) {
            expire(leased("h", "web-" + i + "/1"));
            pass(1);
        }
        FleetHistory journal = new FleetHistory(2, 2);
        replica.state().events().from(1).forEach(event -> journal.add(event.toEvent(), now));
        journal.advance(now, now);

        assertThat(journal.losses().all()).hasSize(2);
        assertThat(journal.coverage())
                .extracting(Coverage::getComplete, Coverage::getFromMillis, Coverage::getLimit)
                .containsExactly(false, START, "a node lists only the newest 2 losses, or fewer large ones");
        assertThat(journal.timeline().knownFrom()).isEqualTo(START + MINUTE);
        journal.advance(START + FleetHistory.DAY_MILLIS, 0);
        assertThat(journal.coverage().getComplete()).isTrue();
    }

    @Test
    void journalKeepsFewerLargeEntries() {
        for (int i = 0; i < 3; i++) {
            expire(leased(("h".repeat(59) + ".").repeat(4) + "example", "web-" + i + "/1"));
            pass(1);
        }
        FleetHistory journal = new FleetHistory(4, 6);
        replica.state().events().from(1).forEach(event -> journal.add(event.toEvent(), now));
        journal.advance(now, now);

        assertThat(journal.losses().all()).hasSize(2);
        assertThat(journal.coverage().getComplete()).isFalse();
        assertThat(journal.timeline().knownFrom()).isEqualTo(START);
    }

    @Test
    void lossAfterAllNodesWereOffForDaysIsNew() {
        long lease = leased("h", "web/1");
        now += 3 * FleetHistory.DAY_MILLIS;
        expire(lease);
        while (replica.state().clockMillis() < now) {
            leased("h");
        }

        assertThat(summary().getCounts().getLastLossMillis()).isEqualTo(now);
    }

    @Test
    void wrongClockOfTheNodeHidesNoLoss() {
        expire(leased("h", "web/1"));
        now += 3 * FleetHistory.DAY_MILLIS;

        assertThat(summary().getCounts().getLost()).isOne();
    }

    @Test
    void eventsAreReadOnlyForRequestsAndForgottenWithoutThem() {
        FleetHistory journal = read(VisibleFleet::journal);
        expire(leased("h", "web/1"));
        eventLoop.run();
        fleetLoop.advance(Fleet.KEEP);
        assertThat(journal.losses().all()).isEmpty();
        assertThat(read(VisibleFleet::journal)).isSameAs(journal);

        fleetLoop.advance(Fleet.KEEP.multipliedBy(2));

        assertThat(read(VisibleFleet::journal)).isNotSameAs(journal);
        assertThat(summary().getCounts().getLost()).isOne();
    }

    @Test
    void requestDuringARoundSeesTheWritesBeforeIt() {
        Function<VisibleFleet, Long> lost = view -> view.losses(name -> true).count();
        CompletableFuture<Long> early = fleet.read("", 0, lost);
        fleetLoop.run();
        expire(leased("h", "web/1"));

        assertThat(read(lost)).isOne();
        assertThat(early).isCompletedWithValue(0L);
    }

    @Test
    void anOverviewWithoutRoomIsRefusedUntilThereIsSome() {
        MemoryBudget small = new MemoryBudget(256 << 10, () -> 0);
        fleet = new Fleet(replica::state, history, fleetLoop, () -> now, small);
        IntStream.range(0, 100).forEach(i -> leased("host-" + i, "web/" + i));
        MemoryBudget.Share clients = Objects.requireNonNull(small.forCall(small.capacity()));

        assertThatThrownBy(this::summary).hasMessageContaining("no memory for the overview");
        clients.close();

        assertThat(summary().getHosts().getTotal()).isEqualTo(100);
        assertThat(small.used(BudgetCategory.CACHES)).isGreaterThan(10_000);
    }

    @Test
    void aSmallHeapKeepsFewerLossesAndSaysSo() {
        fleet = new Fleet(replica::state, history, fleetLoop, () -> now, new MemoryBudget(256 << 10, () -> 0));
        IntStream.range(0, 30).forEach(i -> expire(leased("h", "web/" + i)));

        assertThat(summary().getCoverage().getLimit()).contains("only the newest 24 losses");
    }

    @Test
    void theCircuitBreakerDropsTheHistoryAndNoLoss() {
        expire(leased("h", "web/1"));
        FleetHistory journal = read(VisibleFleet::journal);

        FullHeap.openBreaker(budget);
        fleetLoop.run();

        assertThat(budget.used(BudgetCategory.CACHES)).isZero();
        assertThat(read(VisibleFleet::journal)).isNotSameAs(journal);
        assertThat(summary().getCounts().getLost()).isOne();
    }

    @Test
    void noAnswerIsComputedForACallerThatHasGone() {
        List<String> computed = new ArrayList<>();
        fleet.read("", 0, view -> computed.add("gone")).cancel(false);

        read(view -> computed.add("waiting"));

        assertThat(computed).containsExactly("waiting");
    }

    @Test
    void callersThatHaveGoneCountUntilTheirTurn() {
        for (int i = 0; i < Fleet.MAX_OPEN_REQUESTS; i++) {
            fleet.read("", 0, VisibleFleet::header).cancel(false);
        }

        assertThatThrownBy(this::summary).hasMessageContaining("already works on 256 requests");
    }

    @Test
    void openRequestsAreBounded() {
        List<CompletableFuture<Header>> open = Stream.generate(() -> fleet.read("", 0, VisibleFleet::header))
                .limit(Fleet.MAX_OPEN_REQUESTS)
                .toList();

        assertThatThrownBy(this::summary).hasMessageContaining("already works on 256 requests");
        open.forEach(this::finish);
        assertThat(summary().getCoverage().getComplete()).isTrue();
    }
}
