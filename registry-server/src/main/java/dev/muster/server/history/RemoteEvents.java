// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.internal.v1.FetchEventsRequest;
import dev.muster.internal.v1.FetchEventsResponse;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.v1.Event;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Reads events from the other members, one after the other until one has them. Thread-safe; nothing blocks. */
final class RemoteEvents {
    private final Replica replica;
    private final EventPeers peers;

    RemoteEvents(Replica replica, EventPeers peers) {
        this.replica = replica;
        this.peers = peers;
    }

    /**
     * The combined answer of the other members.
     *
     * @param events consecutive events, empty if no member that answered has the required one
     * @param complete whether all other members answered
     * @param next the lowest sequence in or above the range that a member has, 0 if there is none
     * @param retained a text that says which events each member has
     */
    record Answer(List<Event> events, boolean complete, long next, String retained) {}

    /**
     * Reads consecutive events. Forwards, they start with the first one of the range; backwards, they end with the last
     * one. The future never fails.
     */
    CompletableFuture<Answer> read(Epoch epoch, SequenceRange range, boolean backwards) {
        FetchEventsRequest request = FetchEventsRequest.newBuilder()
                .setClusterId(epoch.clusterId())
                .setEpochId(epoch.id())
                .setFirstSequence(range.first())
                .setLastSequence(range.last())
                .setBackwards(backwards)
                .build();
        List<Peer> others = replica.members().stream()
                .filter(peer -> !peer.node().equals(replica.node()))
                .toList();
        // Only a member can tell that all other members have answered, because a node that is not a member does not
        // know all of them.
        boolean isMember = replica.members().size() > others.size();
        return readFrom(others, 0, request, new Answer(List.of(), isMember, 0, ""));
    }

    private CompletableFuture<Answer> readFrom(
            List<Peer> others, int index, FetchEventsRequest request, Answer previous) {
        if (index == others.size()) {
            return CompletableFuture.completedFuture(previous);
        }
        Peer peer = others.get(index);
        return peers.fetchEvents(peer.clientAddress(), request)
                .handle((response, failure) ->
                        response == null ? withoutAnswer(previous) : withAnswer(previous, request, peer, response))
                .thenCompose(answer -> answer.events().isEmpty()
                        ? readFrom(others, index + 1, request, answer)
                        : CompletableFuture.completedFuture(answer));
    }

    private static Answer withoutAnswer(Answer previous) {
        return new Answer(List.of(), false, previous.next(), previous.retained());
    }

    private static Answer withAnswer(
            Answer previous, FetchEventsRequest request, Peer peer, FetchEventsResponse response) {
        if (isValid(request, response.getEventsList())) {
            return new Answer(response.getEventsList(), previous.complete(), 0, "");
        }
        String retained = ", node " + peer.node() + " keeps " + response.getOldestSequence() + " to "
                + response.getNewestSequence();
        return new Answer(
                List.of(),
                previous.complete(),
                lowest(previous.next(), response.getNextSequence()),
                previous.retained() + retained);
    }

    /** The lower one of two sequences, either of which may be 0 for none. */
    private static long lowest(long a, long b) {
        return a == 0 || b == 0 ? Math.max(a, b) : Math.min(a, b);
    }

    /** Whether the events are consecutive, within the requested range, and include the required one. */
    private static boolean isValid(FetchEventsRequest request, List<Event> events) {
        if (events.isEmpty()) {
            return false;
        }
        long first = events.get(0).getSequence();
        long last = first + events.size() - 1;
        List<Long> expected = LongStream.rangeClosed(first, last).boxed().toList();
        return events.stream().map(Event::getSequence).toList().equals(expected)
                && first >= request.getFirstSequence()
                && last <= request.getLastSequence()
                && (request.getBackwards() ? last == request.getLastSequence() : first == request.getFirstSequence());
    }
}
