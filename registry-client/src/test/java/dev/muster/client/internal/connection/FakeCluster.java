// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.FakeWatch;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.v1.ClientHello;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Header;
import dev.muster.v1.ListEventsResponse;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.StatusResponse;
import dev.muster.v1.WatchHello;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A cluster of one node that accepts the streams that name it, or no cluster. It lists one instance, whose id is that of the
 * cluster. It answers streams only in {@link #serve}.
 */
final class FakeCluster implements AutoCloseable {
    private static final long SESSION = 11;

    final String id;
    final FakeNode node = new FakeNode();
    /** How often a client has asked for the event of the restore. */
    final AtomicInteger originRequests = new AtomicInteger();

    final AtomicInteger statusRequests = new AtomicInteger();
    final AtomicInteger lookups = new AtomicInteger();

    /** Whether the node has a quorum. */
    volatile boolean ready = true;
    /** Whether the node ends all streams, whatever its status says. */
    boolean refusesStreams;
    /** The reason with which it ends them. */
    Reason refusal = Reason.REASON_UNAVAILABLE;
    /** The number of writes that the cluster has accepted. */
    int writes;

    private final Header header;
    private final List<FakeSession> sessions = new ArrayList<>();
    private final List<FakeWatch> watches = new ArrayList<>();

    /** Creates a cluster that was founded without a backup. */
    FakeCluster(String id) {
        this(id, 1);
    }

    /** Creates a cluster that has no event of its restore. */
    FakeCluster(String id, long ordinal) {
        this(id, ordinal, 0);
    }

    private FakeCluster(String id, long ordinal, long revision) {
        this.id = id;
        header = Header.newBuilder()
                .setEpochId(id.hashCode())
                .setEpochOrdinal(ordinal)
                .setRevision(revision)
                .build();
        node.lookup = request -> {
            lookups.incrementAndGet();
            return LookupResponse.newBuilder().setHeader(header).build();
        };
        node.status = request -> {
            statusRequests.incrementAndGet();
            return StatusResponse.newBuilder()
                    .setHeader(header)
                    .setClusterId(id)
                    .setReady(ready)
                    .build();
        };
        node.listEvents =
                request -> ListEventsResponse.newBuilder().setHeader(header).build();
    }

    /** Creates a cluster that was restored at this time from a backup of the origin. */
    FakeCluster(String id, long ordinal, String origin, long timeMillis) {
        this(id, ordinal);
        // A backup contains the events of earlier restores.
        List<Event> restores = LongStream.rangeClosed(2, ordinal)
                .mapToObj(each ->
                        each == ordinal ? restored(each, origin, timeMillis) : restored(each, "before-" + origin, 1))
                .toList();
        list(restores);
    }

    /** Creates a cluster that was restored at feature level 4 at this time of day 700, with these ancestors, the oldest first. */
    static FakeCluster restoredAt(long millisOfDay, String id, String... ancestors) {
        FakeCluster cluster = new FakeCluster(id, 700, 10_000_000_000L + millisOfDay * 1_000);
        cluster.list(Stream.of(ancestors)
                .map(ancestor -> restored(700, ancestor, millisOfDay))
                .toList());
        return cluster;
    }

    private void list(List<Event> restores) {
        node.listEvents = request -> {
            originRequests.incrementAndGet();
            return ListEventsResponse.newBuilder()
                    .setHeader(header)
                    .addAllEvents(restores.stream().limit(request.getPageSize()).toList())
                    .build();
        };
    }

    private static Event restored(long ordinal, String origin, long timeMillis) {
        return Event.newBuilder()
                .setType(EventType.EVENT_TYPE_RESTORED)
                .setTimeMillis(timeMillis)
                .setCause("epoch " + ordinal + " begins with revision 5 of epoch " + (ordinal - 1) + " of cluster "
                        + origin + "; sessions that ended with that: 1")
                .build();
    }

    /** Answers what has arrived on the streams. */
    void serve() {
        node.sessions.drainTo(sessions);
        node.watches.drainTo(watches);
        sessions.removeIf(session -> session.ended.isDone());
        watches.removeIf(watch -> watch.ended.isDone());
        sessions.forEach(this::serve);
        watches.forEach(this::serve);
    }

    private void serve(FakeSession session) {
        if (refusesStreams) {
            end(session, refusal);
            return;
        }
        if (session.hasHello()) {
            ClientHello hello = session.hello();
            if (isForeign(hello.getClusterId())) {
                end(session, Reason.REASON_WRONG_CLUSTER);
                return;
            }
            session.send(ServerFrame.newBuilder()
                    .setHello(FakeSession.hello(SESSION).setClusterId(id).setHeader(header)));
        }
        while (session.hasRequest()) {
            session.accept(session.request(), ++writes);
        }
    }

    private void serve(FakeWatch watch) {
        if (refusesStreams) {
            end(watch, refusal);
            return;
        }
        if (watch.hasHello()) {
            WatchHello hello = watch.peekHello();
            if (isForeign(hello.getClusterId())) {
                end(watch, Reason.REASON_WRONG_CLUSTER);
                return;
            }
            watch.epoch(header.getEpochId(), header.getEpochOrdinal()).answerHello(id);
        }
        // A subscription follows the hello, which may have arrived just now.
        while (watch.hasSubscription() && !watch.hasHello()) {
            watch.snapshot(watch.subscription().getWatch(), 1, id);
        }
    }

    private boolean isForeign(String clusterId) {
        return !clusterId.isEmpty() && !clusterId.equals(id);
    }

    private static void end(FakeSession session, Reason reason) {
        session.send(ServerFrame.newBuilder().setEnd(ErrorMapper.error(reason, "refused as " + reason)));
        session.ended.complete(null);
    }

    private static void end(FakeWatch watch, Reason reason) {
        watch.fail(reason);
        watch.ended.complete(null);
    }

    @Override
    public void close() {
        node.close();
    }
}
