// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.RegistryState;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.event.EventRecord;
import dev.muster.core.log.EntryCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.replica.AppliedEntry;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Result;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The contract of {@link Replica} and {@link ReplicaListener} for a group of three. It runs against the simulated log and the real one,
 * so that what the simulation finds holds for real nodes. The cases of a class may share their group.
 */
abstract class ReplicaContract {
    private Replica leader;
    private List<Replica> followers;

    /** The three replicas. */
    abstract List<? extends Replica> replicas();

    /** Lets the group run until the condition holds. Fails if that takes too long. */
    abstract void runUntil(String what, BooleanSupplier condition);

    /** Cuts the replica off from the others. */
    abstract void isolate(Replica replica);

    /** Ends the isolation, if there is one. */
    abstract void reconnect();

    @BeforeEach
    final void awaitAHealthyGroup() {
        reconnect();
        runUntil("all replicas are ready and know one leader", () -> {
            Leadership known = replicas().get(0).leadership();
            return replicas().stream()
                    .allMatch(replica -> replica.notReady().isEmpty()
                            && replica.leadership().term() == known.term()
                            && replica.leadership().leader().equals(known.leader()));
        });
        leader = leaderOf(replicas()).orElseThrow();
        followers = replicas().stream()
                .filter(replica -> !replica.equals(leader))
                .map(Replica.class::cast)
                .toList();
    }

    @Test
    final void commandsOfOneCallerAreAppliedInTheirOrder() {
        List<CompletableFuture<Result>> results = IntStream.range(0, 50)
                .mapToObj(i -> leader.submit(register("order", "i" + i)))
                .toList();

        assertThat(results.stream().map(result -> revisionOf(outcomeOf(result))).toList())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    final void aWriteIsVisibleOnTheLeaderBeforeItCompletes() {
        CompletableFuture<Boolean> listed =
                leader.submit(register("visible", "a")).thenApply(result -> lists(leader, "visible"));

        assertThat(outcomeOf(listed)).isTrue();
    }

    @Test
    final void aRejectedCommandCompletesWithItsError() {
        assertThat(outcomeOf(leader.submit(register("no name!", "a")))
                        .getError()
                        .getReason())
                .isEqualTo(Reason.REASON_INVALID);
    }

    @Test
    final void followersRefuseAndNameTheLeader() {
        for (Replica follower : followers) {
            for (CompletableFuture<?> refused : List.of(
                    follower.submit(register("refused", "a")),
                    follower.linearize(),
                    follower.confirmLeadership(),
                    follower.answeringMembers(),
                    follower.transferLeadership(""))) {
                ReplicaException failure = failureOf(refused);
                assertThat(failure.error().getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
                assertThat(failure.error().getLeader())
                        .isEqualTo(leader.leadership().leaderAddress());
            }
        }
        assertThat(lists(leader, "refused")).isFalse();
    }

    @Test
    final void aCommandGetsTheTimeAndTheTermOfTheLeader() throws Exception {
        Recorder recorder = new Recorder(leader);
        long before = leader.state().clockMillis();

        outcomeOf(leader.submit(register("stamped", "a")));

        AppliedEntry entry = recorder.entries.get(recorder.entries.size() - 1);
        Stamp stamp = EntryCodec.decode(
                        leader.state().clusterId(),
                        RaftGroupConfig.GROUP,
                        entry.data().asReadOnlyByteBuffer())
                .get(0)
                .getStamp();
        assertThat(stamp.getTerm()).isEqualTo(leader.leadership().term());
        assertThat(stamp.getTimeMillis()).isGreaterThanOrEqualTo(before);
    }

    @Test
    final void aCommandOfAnotherTermIsRejected() {
        Stamp otherTerm =
                Stamp.newBuilder().setTerm(leader.leadership().term() + 1).build();

        Result result = outcomeOf(leader.submit(
                register("stale", "a").toBuilder().setStamp(otherTerm).build()));

        assertThat(result.hasError()).isTrue();
        assertThat(lists(leader, "stale")).isFalse();
    }

    @Test
    final void aFollowerHasAWriteWhenItReachesItsRevision() {
        Replica follower = followers.get(0);
        CompletableFuture<Boolean> listed =
                follower.awaitRevision(leader.state().revision() + 1).thenApply(reached -> lists(follower, "awaited"));
        assertThat(listed).isNotDone();

        outcomeOf(leader.submit(register("awaited", "a")));

        assertThat(outcomeOf(listed)).isTrue();
        assertThat(follower.awaitRevision(follower.state().revision())).isCompleted();
    }

    @Test
    final void listenersHearOfAnEntryAndItsEventsBeforeTheStateHasThem() {
        for (Replica replica : replicas()) {
            outcomeOf(replica.awaitRevision(leader.state().revision()));
        }
        List<Recorder> recorders = replicas().stream().map(Recorder::new).toList();

        long revision = revisionOf(outcomeOf(leader.submit(register("heard", "a"))));

        for (Recorder recorder : recorders) {
            runUntil("the write is applied", () -> recorder.calls.contains("applied at " + revision));
            assertThat(recorder.calls)
                    .containsSequence(
                            "entry at " + (revision - 1), "events at " + (revision - 1), "applied at " + revision);
        }
    }

    @Test
    final void oneFollowerSufficesForWritesAndBarriers() {
        Replica away = followers.get(0);
        isolate(away);

        long revision = revisionOf(outcomeOf(leader.submit(register("majority", "a"))));
        outcomeOf(leader.linearize());
        outcomeOf(leader.confirmLeadership());

        runUntil("the isolated follower is not ready", () -> away.notReady().isPresent());
        assertThat(outcomeOf(leader.answeringMembers()))
                .extracting(Peer::node)
                .containsExactlyInAnyOrder(leader.node(), followers.get(1).node());
        assertThat(lists(away, "majority")).isFalse();
        reconnect();
        outcomeOf(away.awaitRevision(revision));
    }

    @Test
    final void anIsolatedLeaderConfirmsNothingAndStepsDown() {
        Recorder recorder = new Recorder(leader);
        long term = leader.leadership().term();
        isolate(leader);

        CompletableFuture<Result> write = leader.submit(register("isolated", "a"));
        List<CompletableFuture<Void>> barriers = List.of(leader.linearize(), leader.confirmLeadership());

        assertThat(failureOf(write).error().getReason()).isEqualTo(Reason.REASON_UNKNOWN_OUTCOME);
        for (CompletableFuture<Void> barrier : barriers) {
            assertThat(failureOf(barrier).error().getReason())
                    .isIn(Reason.REASON_NOT_LEADER, Reason.REASON_UNAVAILABLE);
        }
        runUntil("its listener hears of it", () -> recorder.leaderships.contains(Leadership.unknown(term)));
        assertThat(leader.notReady()).isPresent();
        assertThat(failureOf(leader.submit(register("isolated", "b"))).error().getReason())
                .isEqualTo(Reason.REASON_NOT_LEADER);

        runUntil("the others elect a leader", () -> leaderOf(followers).isPresent());
        long revision = revisionOf(outcomeOf(leaderOf(followers).orElseThrow().submit(register("successor", "a"))));
        reconnect();
        outcomeOf(leader.awaitRevision(revision));
        assertThat(lists(leader, "isolated")).isFalse();
    }

    @Test
    final void aFollowerBehindTheLogReceivesAStateWithoutItsEntries() {
        Replica away = followers.get(0);
        Recorder recorder = new Recorder(away);
        isolate(away);

        // A real node deletes whole segments, and only those before its second newest snapshot.
        for (int round = 0; round < 3; round++) {
            for (int batch = 0; batch < 10; batch++) {
                String prefix = round + "-" + batch + "-";
                leader.submitAll(IntStream.range(0, 150)
                                .mapToObj(i -> register("snapshot", prefix + i))
                                .toList())
                        .forEach(this::outcomeOf);
            }
            Replica.SnapshotTaken taken = outcomeOf(leader.takeSnapshot());
            assertThat(taken.revision()).isEqualTo(leader.state().revision());
            assertThat(leader.progress().snapshotIndex()).isEqualTo(taken.index());
        }
        long revision = leader.state().revision();
        reconnect();

        runUntil("the follower has caught up", () -> recorder.calls.contains("applied at " + revision));
        assertThat(recorder.entries).hasSizeLessThan(30);
        assertThat(away.state().catalog().service("default", "snapshot"))
                .extracting(ServiceEntry::size)
                .isEqualTo(4_500);
    }

    @Test
    final void theSuccessorLeadsWhenItHasAllWritesAndTheFirstCommandOfItsTerm() {
        Replica successor = followers.get(1);
        long term = leader.leadership().term();
        CompletableFuture<RegistryState> first = new CompletableFuture<>();
        successor.addListener(new ReplicaListener() {
            @Override
            public void onLeadership(Leadership leadership) {
                if (leadership.leads()) {
                    first.complete(successor.state());
                }
            }
        });
        long revision = revisionOf(outcomeOf(leader.submit(register("transferred", "a"))));

        outcomeOf(leader.transferLeadership(successor.node()));

        assertThat(leader.leadership().leads()).isFalse();
        assertThat(leader.leadership().leader()).isEqualTo(successor.node());
        assertThat(outcomeOf(first).revision()).isGreaterThanOrEqualTo(revision);
        assertThat(outcomeOf(first).term())
                .isGreaterThan(term)
                .isEqualTo(successor.leadership().term());
    }

    @Test
    final void aTransferNeedsAMember() {
        assertThat(failureOf(leader.transferLeadership("stranger")).error().getReason())
                .isEqualTo(Reason.REASON_INVALID);
        outcomeOf(leader.transferLeadership(leader.node()));
        assertThat(leader.leadership().leads()).isTrue();
    }

    private <T> T outcomeOf(CompletableFuture<T> future) {
        runUntil("the future completes", future::isDone);
        return future.join();
    }

    private ReplicaException failureOf(CompletableFuture<?> future) {
        Throwable failure = outcomeOf(future.handle((value, thrown) -> thrown));
        assertThat(failure).as("the failure of %s", future).isNotNull();
        return (ReplicaException) Failures.unwrap(failure);
    }

    private static Optional<Replica> leaderOf(List<? extends Replica> replicas) {
        return replicas.stream()
                .filter(replica -> replica.leadership().leads())
                .map(Replica.class::cast)
                .findFirst();
    }

    private static long revisionOf(Result registered) {
        assertThat(registered.hasRegister()).as("%s", registered).isTrue();
        return registered.getRegister().getHeader().getRevision();
    }

    private static boolean lists(Replica replica, String service) {
        return replica.state().catalog().service("default", service) != null;
    }

    private static Command register(String service, String id) {
        return Command.newBuilder()
                .setRegister(RegistrationEncoder.of(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setKey(InstanceKey.newBuilder()
                                        .setService(service)
                                        .setId(id))
                                .addEndpoints(Endpoint.newBuilder()
                                        .setName("grpc")
                                        .setProtocol("grpc")
                                        .setHost("10.0.0.1")
                                        .setPort(8080)))
                        .build()))
                .build();
    }

    /** Records the calls of a listener, each with the revision that the replica shows at that moment. */
    private static final class Recorder implements ReplicaListener {
        private final Replica replica;
        private final List<String> calls = new CopyOnWriteArrayList<>();
        private final List<AppliedEntry> entries = new CopyOnWriteArrayList<>();
        private final List<Leadership> leaderships = new CopyOnWriteArrayList<>();

        private Recorder(Replica replica) {
            this.replica = replica;
            replica.addListener(this);
        }

        @Override
        public void onEntry(AppliedEntry entry) {
            entries.add(entry);
            calls.add("entry at " + replica.state().revision());
        }

        @Override
        public void onEvents(List<EventRecord> events) {
            calls.add("events at " + replica.state().revision());
        }

        @Override
        public void onApplied(RegistryState state) {
            calls.add("applied at " + replica.state().revision());
        }

        @Override
        public void onLeadership(Leadership leadership) {
            leaderships.add(leadership);
        }
    }
}
