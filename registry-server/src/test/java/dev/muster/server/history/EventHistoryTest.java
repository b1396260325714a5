// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.FetchEventsRequest;
import dev.muster.internal.v1.FetchEventsResponse;
import dev.muster.server.replica.FollowerReplica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Replicas;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Change;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.Event;
import dev.muster.v1.EventFilter;
import dev.muster.v1.EventType;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.ListEventsResponse;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class EventHistoryTest extends EventHistoryFixture {
    @Test
    void everyEventIsListedThoughTheRingForgotIt() {
        EventHistory history = start(replica, "a");
        write(500);

        assertThat(sequences(listAll(history, request(100)))).isEqualTo(upTo(502));
    }

    @Test
    void newestFirstIsTheSameBackwards() {
        EventHistory history = start(replica, "a");
        write(700);
        List<Long> expected = new ArrayList<>(upTo(702));
        Collections.reverse(expected);

        assertThat(sequences(listAll(history, request(100).setNewestFirst(true))))
                .isEqualTo(expected);
    }

    @Test
    void moreEventsThanTheRingHoldsInOneCommandAreAllKept() {
        EventHistory history = start(replica, "a");
        loop.run();
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        for (int i = 0; i < 100; i++) {
            batch.addChanges(Change.newBuilder().setRegister(Replicas.register("orders", "i" + i, 0)));
        }
        Replicas.done(replica, Command.newBuilder().setBatch(batch));

        assertThat(replica.state().events().size()).isEqualTo(RING);
        assertThat(sequences(listAll(history, request(1_000)))).isEqualTo(upTo(102));
    }

    @Test
    void afterARestartWhatTheRingRepeatsIsPassedOver() {
        start(replica, "a");
        write(300);
        loop.run();

        EventHistory again = start(replica, "a");
        write(5);

        assertThat(sequences(listAll(again, request(1_000)))).isEqualTo(upTo(307));
        assertThat(reports).isEmpty();
    }

    @Test
    void aNodeThatJumpedFetchesWhatItMissedFromAnother() {
        EventHistory full = start(replica, "a");
        FollowerReplica follower = new FollowerReplica("node-2", replica, "");
        peers = (address, request) -> answer(full, request);
        EventHistory other = start(follower, "b");
        write(10);
        loop.run();
        follower.stayBehind();
        write(2_500);
        follower.catchUp();

        loop.advance(Duration.ofSeconds(5));

        peers = (address, request) -> CompletableFuture.failedFuture(new IllegalStateException("asked again"));
        assertThat(listAll(other, request(1_000))).isEqualTo(listAll(full, request(1_000)));
    }

    @Test
    void whatIsAppliedMeanwhileIsNotAskedForElsewhere() {
        FollowerReplica follower = new FollowerReplica("node-2", replica, "");
        List<FetchEventsRequest> asked = new ArrayList<>();
        peers = (address, request) -> {
            asked.add(request);
            return new CompletableFuture<>();
        };
        start(follower, "b");
        loop.run();
        Iterator<Integer> left = IntStream.range(0, 6).iterator();
        follower.afterEachRead(() -> {
            if (left.hasNext()) {
                left.next();
                write(1);
            }
        });

        loop.advance(Duration.ofSeconds(5));

        assertThat(left).isExhausted();
        assertThat(asked).isEmpty();
    }

    @Test
    void anEmptiedNodeAnswersFromAnotherUntilItHasFetchedAll() {
        EventHistory full = start(replica, "a");
        write(400);
        loop.run();
        FollowerReplica follower = new FollowerReplica("node-2", replica, "");
        peers = (address, request) -> answer(full, request);
        EventHistory other = start(follower, "b");

        assertThat(sequences(listAll(other, request(100).setFromSequence(1)))).isEqualTo(upTo(402));
        List<Long> backwards = new ArrayList<>(upTo(402));
        Collections.reverse(backwards);
        assertThat(sequences(listAll(other, request(100).setNewestFirst(true)))).isEqualTo(backwards);
    }

    @Test
    void whatAnotherNodeSaysIsTakenOnlyInItsPlace() {
        EventHistory full = start(replica, "a");
        write(400);
        loop.run();
        FollowerReplica follower = new FollowerReplica("node-2", replica, "");
        peers = (address, request) -> answer(full, request)
                .thenApply(response -> response.toBuilder()
                        .removeEvents(response.getEventsCount() / 2)
                        .build());
        EventHistory other = start(follower, "b");

        assertThatThrownBy(() -> listAll(other, request(100).setFromSequence(1)))
                .hasRootCauseInstanceOf(ReplicaException.class);
    }

    @Test
    void whatNobodyKeepsIsRefusedInWordsThatSayWhatIsKept() {
        start(replica, "a");
        write(400);
        FollowerReplica follower = new FollowerReplica("node-2", replica, "");
        peers = (address, request) -> CompletableFuture.completedFuture(FetchEventsResponse.newBuilder()
                .setOldestSequence(300)
                .setNewestSequence(402)
                .build());
        EventHistory other = start(follower, "b");

        assertThatThrownBy(() -> listAll(other, request(100).setFromSequence(7)))
                .rootCause()
                .hasMessage(
                        "REASON_NOT_RETAINED: event 7 is not retained any more (this node keeps 383 to 402, node node-1"
                                + " keeps 300 to 402); start with an event that is retained");
        assertThat(sequences(listAll(other, request(100))))
                .isEqualTo(LongStream.rangeClosed(383, 402).boxed().toList());
    }

    @Test
    void aSilentNodeMayHaveWhatIsMissing() {
        start(replica, "a");
        write(400);
        FollowerReplica follower = new FollowerReplica("node-2", replica, "");
        peers = (address, request) ->
                CompletableFuture.failedFuture(ReplicaException.of(Reason.REASON_UNAVAILABLE, "it is down"));
        EventHistory other = start(follower, "b");

        assertThatThrownBy(() -> listAll(other, request(100).setFromSequence(7)))
                .rootCause()
                .hasMessageContaining("REASON_UNAVAILABLE: event 7 is not on any of the nodes that answered");
    }

    @Test
    void damageIsMendedFromAnotherNode() throws IOException {
        FollowerReplica follower = new FollowerReplica("node-2", replica, "");
        EventHistory full = start(replica, "a");
        peers = (address, request) -> answer(full, request);
        write(400);
        start(follower, "b");
        loop.advance(Duration.ofSeconds(2));
        flipBitOfFirstFile(folder.resolve("b"));

        EventHistory again = start(follower, "b");
        loop.advance(Duration.ofSeconds(2));

        assertThat(reports).singleElement().asString().contains("is damaged at offset");
        peers = (address, request) -> CompletableFuture.failedFuture(new IllegalStateException("asked again"));
        assertThat(sequences(listAll(again, request(1_000)))).isEqualTo(upTo(402));
    }

    @Test
    void onlyWhatFitsTheFilterIsListed() {
        EventHistory history = start(replica, "a");
        write(30);
        Replicas.registered(replica, "payments", "a", 0);
        Replicas.registered(replica, "payments", "b", 0);
        Replicas.deregistered(replica, "payments", "a");

        assertThat(filtered(history, EventFilter.newBuilder().setService("payments")))
                .extracting(event -> event.getType() + " " + event.getKey().getId())
                .containsExactly(
                        "EVENT_TYPE_INSTANCE_REGISTERED a",
                        "EVENT_TYPE_INSTANCE_REGISTERED b",
                        "EVENT_TYPE_INSTANCE_DEREGISTERED a");
        assertThat(filtered(
                        history, EventFilter.newBuilder().setService("payments").setId("b")))
                .hasSize(1);
        assertThat(filtered(history, EventFilter.newBuilder().setNamespace("default")))
                .hasSize(33);
        assertThat(filtered(history, EventFilter.newBuilder().setNamespace("other")))
                .isEmpty();
        assertThat(filtered(history, EventFilter.newBuilder().addTypes(EventType.EVENT_TYPE_LEADER_CHANGED)))
                .hasSize(1);
        long now = replica.state().clockMillis();
        assertThat(filtered(history, EventFilter.newBuilder().setFromMillis(now + 1)))
                .isEmpty();
        assertThat(filtered(history, EventFilter.newBuilder().setFromMillis(now)))
                .hasSize(35);
        assertThat(filtered(history, EventFilter.newBuilder().setBeforeMillis(now)))
                .isEmpty();
    }

    @Test
    void keySetsPushNoEventOutOfTheLog() {
        EventHistory history = start(replica, "a");
        write(3);
        long session = Replicas.opened(replica, 10_000);
        Replicas.done(
                replica,
                Command.newBuilder()
                        .setCreateKeyspace(CreateKeyspaceRequest.newBuilder().setName("invoice")));
        for (int i = 1; i <= 3_000; i++) {
            Replicas.done(
                    replica,
                    Command.newBuilder()
                            .setSession(session)
                            .setGeneration(1)
                            .setSequence(i)
                            .setAckBelow(i)
                            .setNextKeySet(NextKeySetRequest.newBuilder()
                                    .setKeyspace("invoice")
                                    .setSize(1)));
        }

        assertThat(filtered(history, EventFilter.newBuilder().setService("orders")))
                .hasSize(3);
        assertThat(sequences(listAll(history, request(1_000)))).isEqualTo(upTo(3_007));
    }

    @Test
    void aFolderThatCannotBeUsedIsReportedOnceAndTheNodeGoesOn() throws IOException {
        Files.writeString(folder.resolve("a"), "no folder");
        EventHistory history = start(replica, "a");
        write(10);
        loop.advance(Duration.ofSeconds(3));

        assertThat(reports).singleElement().asString().contains("cannot be written");
        assertThat(sequences(listAll(history, request(100)))).isEqualTo(upTo(12));

        Files.delete(folder.resolve("a"));
        loop.advance(Duration.ofSeconds(1));
        assertThat(reports).hasSize(2);
    }

    private List<Event> filtered(EventHistory history, EventFilter.Builder filter) {
        return listAll(history, request(1_000).setFilter(filter));
    }

    private static ListEventsRequest.Builder request(int pageSize) {
        return ListEventsRequest.newBuilder().setPageSize(pageSize);
    }

    private List<Event> listAll(EventHistory history, ListEventsRequest.Builder request) {
        List<Event> all = new ArrayList<>();
        String token = "";
        do {
            CompletableFuture<ListEventsResponse.Builder> page =
                    history.list(request.setPageToken(token).build());
            loop.run();
            assertThat(page).isDone();
            ListEventsResponse.Builder got = page.join();
            all.addAll(got.getEventsList());
            token = got.getNextPageToken();
        } while (!token.isEmpty());
        return all;
    }

    private static void flipBitOfFirstFile(Path where) throws IOException {
        try (var files = Files.walk(where)) {
            Path file = files.filter(Files::isRegularFile).findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
        }
    }
}
