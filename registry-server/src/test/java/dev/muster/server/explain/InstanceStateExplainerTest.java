// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Explanation;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Past;
import dev.muster.v1.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InstanceStateExplainerTest {
    private static final long LEASE = 7;
    private static final String RESTARTING = "start_microservices_stopped_outside_muster_before";
    private static final String RESTARTED = "start_microservices_stopped_outside_muster_after";

    /** The newest event is the first one. */
    private final List<Event> events = new ArrayList<>();

    private final List<InstanceRecord> registered = new ArrayList<>();
    private final Set<String> held = new HashSet<>();
    private final Map<Long, Event> holds = new HashMap<>();
    private final Map<Long, Event> lostKeepers = new HashMap<>();
    private long incarnation;

    @Test
    void servingInstanceIsExplainedByItsNewestProcess() {
        register("a", Status.STATUS_UP);
        add(event(EventType.EVENT_TYPE_INSTANCE_REPLACED, "a", "a new process took over")
                .setStatus(Status.STATUS_UP));
        add(event(EventType.EVENT_TYPE_INSTANCE_UPDATED, "a", "updated").setStatus(Status.STATUS_UP));

        assertExplained("a yes SERVING 2 it is registered and serves (a new process took over, by n1)");
    }

    @Test
    void instanceThatDoesNotServeIsExplainedByTheChangeOfItsStatus() {
        register("a", Status.STATUS_STARTING);
        register("b", Status.STATUS_DRAINING);
        add(event(EventType.EVENT_TYPE_INSTANCE_UPDATED, "b", "updated").setStatus(Status.STATUS_DRAINING));

        assertExplained(
                "a no STARTING 1 it is registered, but its status is starting (registered, by n1)",
                "b no DRAINING 2 it is registered, but its status is draining (registered, by n1)");
    }

    @Test
    void updateOutsideOfTheSessionIsThatOfAnOperator() {
        register("a", Status.STATUS_DOWN);
        events.clear();
        add(event(EventType.EVENT_TYPE_INSTANCE_UPDATED, "a", "updated").setStatus(Status.STATUS_DOWN));
        assertExplained("a no DOWN 1 it is registered, but its status is down (updated, by an operator, n1)");

        add(event(EventType.EVENT_TYPE_INSTANCE_UPDATED, "a", "updated")
                .setStatus(Status.STATUS_DOWN)
                .setSession(LEASE));
        events.remove(1);
        assertExplained("a no DOWN 2 it is registered, but its status is down (updated, by n1)");
    }

    @Test
    void heldInstanceIsExplainedByTheExpiryBudget() {
        register("a", Status.STATUS_UP);
        held.add("a");
        assertExplained("a yes HELD 0 its lease has expired, but the expiry budget keeps it listed");

        holds.put(
                LEASE,
                event(EventType.EVENT_TYPE_LEASE_HELD, "", "too many")
                        .setSequence(9)
                        .build());
        assertExplained("a yes HELD 9 its lease has expired, but the expiry budget keeps it listed: too many");
    }

    @Test
    void removedInstanceIsExplainedByItsLastEventAndHasItsLastData() {
        add(event(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED, "a", "deregistered")
                .setPast(Past.newBuilder().setInstance(instance("a", Status.STATUS_UP))));
        add(event(EventType.EVENT_TYPE_INSTANCE_EXPIRED, "b", "lease 7 was not renewed"));
        add(event(EventType.EVENT_TYPE_INSTANCE_EXPIRED, "c", "session 7 was not heard")
                .setSession(LEASE));

        assertExplained(
                "a no DEREGISTERED 1 it was removed on request: deregistered, by n1",
                "b no EXPIRED 2 it expired: lease 7 was not renewed",
                "c no LOST 3 it was lost with its process, which was killed, hangs or has no connection: session 7 was"
                        + " not heard");
        assertThat(explain("").get(0).getInstance()).isEqualTo(instance("a", Status.STATUS_UP));
        assertThat(explain("").get(0).getEvent().hasPast()).isFalse();
    }

    @Test
    void removalByACheckerNamesItsRule() {
        removeAfterBeingDown("a", 60_000, LEASE);
        removeAfterBeingDown("b", 60_000, 0);
        removeAfterBeingDown("c", 30_000, LEASE);

        assertExplained(
                "a no DEREGISTERED 3 it was removed because it was down for the time in remove-after of its check, 1m:"
                        + " deregistered, by n1",
                "b no DEREGISTERED 6 it was removed on request: deregistered, by n1",
                "c no DEREGISTERED 9 it was removed on request: deregistered, by n1");
    }

    private void removeAfterBeingDown(String id, long millis, long session) {
        Instance down = instance(id, Status.STATUS_DOWN).toBuilder()
                .clearLease()
                .putMetadata("muster.check", "{\"tcp\":\"sql\",\"remove-after\":\"1m\"}")
                .build();
        for (long time : new long[] {0, 20_000}) {
            add(event(EventType.EVENT_TYPE_INSTANCE_UPDATED, id, "updated")
                    .setStatus(Status.STATUS_DOWN)
                    .setTimeMillis(time));
        }
        add(event(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED, id, "deregistered")
                .setSession(session)
                .setTimeMillis(millis)
                .setPast(Past.newBuilder().setInstance(down)));
    }

    @Test
    void instancesOfALostKeeperAreExplainedByIt() {
        add(event(EventType.EVENT_TYPE_INSTANCE_EXPIRED, "a", "session 7 was not heard")
                .setSession(LEASE));
        lostKeepers.put(
                LEASE,
                event(EventType.EVENT_TYPE_KEEPER_LOST, "host-1", "")
                        .setSequence(9)
                        .build());

        assertExplained(
                "a no KEEPER_LOST 9 it was lost with the keeper of host host-1, which was killed, hangs or has no"
                        + " connection; its process may still run: session 7 was not heard");
    }

    @Test
    void oneInstanceIsExplainedWithItsOlderIncarnations() {
        register("a", Status.STATUS_UP);
        add(event(EventType.EVENT_TYPE_INSTANCE_EXPIRED, "a", "lease 7 was not renewed"));
        register("a", Status.STATUS_UP);
        registered.remove(0);
        add(event(EventType.EVENT_TYPE_INSTANCE_FENCED, "a", "another process took its place"));
        register("a", Status.STATUS_UP);
        registered.remove(0);

        assertThat(lines("a"))
                .containsExactly(
                        "a yes SERVING 5 it is registered and serves (registered, by n1)",
                        "a no FENCED 4 incarnation 2 was fenced: another process took its place, by n1",
                        "a no EXPIRED 2 incarnation 1 expired: lease 7 was not renewed");
        assertThat(lines("")).hasSize(1);
    }

    @Test
    void keeperExplainsWhyAProcessDoesNotRun() {
        for (String id : List.of("a", "b", "c")) {
            add(event(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED, id, "deregistered"));
        }
        add(event(EventType.EVENT_TYPE_CLIENT, "a", "exit 1").setKind(RESTARTING));
        add(event(EventType.EVENT_TYPE_CLIENT, "b", "exit 1").setKind("crash_loop_backoff"));
        add(event(EventType.EVENT_TYPE_CLIENT, "c", "exit 1").setKind("gave_up"));
        add(event(EventType.EVENT_TYPE_CLIENT, "d", "exit 1").setKind("gave_up"));
        add(event(EventType.EVENT_TYPE_CLIENT, "e", "1.2").setKind("deployed"));

        assertExplained(
                "a no RESTARTING 4 its process ended, and its keeper restarts it: exit 1, reported by n1",
                "b no CRASH_LOOP 5 its process ended again, and its keeper waits before it restarts it: exit 1, reported by n1",
                "c no GAVE_UP 6 its process ended too often, and its keeper rarely restarts it: exit 1, reported by n1",
                "d no GAVE_UP 7 its process ended too often, and its keeper rarely restarts it: exit 1, reported by n1");
    }

    @Test
    void restartOfATechnicalUnitIsExplained() {
        add(event(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED, "a", "deregistered"));
        add(event(EventType.EVENT_TYPE_CLIENT, "a", "exit 1")
                .setKind("start_technical_processes_stopped_outside_muster_before"));

        assertExplained("a no RESTARTING 2 its process ended, and its keeper restarts it: exit 1, reported by n1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "memory_error_with_restart_before",
                "memory_error_with_restart_after",
                "memory_error_without_restart",
                "routes_kept_back"
            })
    void otherIncidentDoesNotHideARestart(String kind) {
        add(event(EventType.EVENT_TYPE_CLIENT, "a", "earlier").setKind(kind));
        add(event(EventType.EVENT_TYPE_CLIENT, "a", "exit 3").setKind(RESTARTING));
        add(event(EventType.EVENT_TYPE_CLIENT, "a", "later").setKind(kind));

        assertExplained("a no RESTARTING 2 its process ended, and its keeper restarts it: exit 3, reported by n1");
    }

    @Test
    void onlyTheNewestReportOfAKeeperCounts() {
        register("a", Status.STATUS_UP);
        add(event(EventType.EVENT_TYPE_CLIENT, "a", "exit 1").setKind("gave_up"));
        assertExplained("a yes SERVING 1 it is registered and serves (registered, by n1)");

        registered.clear();
        add(event(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED, "a", "deregistered"));
        add(event(EventType.EVENT_TYPE_CLIENT, "a", "OK").setKind(RESTARTED));
        assertExplained("a no DEREGISTERED 3 it was removed on request: deregistered, by n1");

        add(event(EventType.EVENT_TYPE_CLIENT, "a", "exit 1").setKind(RESTARTING));
        add(event(EventType.EVENT_TYPE_CLIENT_INTERRUPTED, "a", "").setKind(RESTARTING));
        assertExplained("a no DEREGISTERED 3 it was removed on request: deregistered, by n1");
    }

    @Test
    void instanceWithoutEventsWasNeverRegistered() {
        assertThat(lines("a"))
                .containsExactly("a no NEVER_REGISTERED 0 it was never registered, as far back as events are kept");
        assertThat(lines("")).isEmpty();
    }

    private void register(String id, Status status) {
        incarnation++;
        add(event(EventType.EVENT_TYPE_INSTANCE_REGISTERED, id, "registered").setStatus(status));
        registered.add(InstanceRecord.of(InstanceName.of(key(id)), instance(id, status)));
    }

    private Event.Builder event(EventType type, String id, String cause) {
        return Event.newBuilder()
                .setType(type)
                .setKey(key(id))
                .setCause(cause)
                .setActor("n1")
                .setLease(LEASE)
                .setIncarnation(incarnation);
    }

    private void add(Event.Builder event) {
        long newest = events.isEmpty() ? 0 : events.get(0).getSequence();
        events.add(0, event.setSequence(newest + 1).build());
    }

    private static InstanceKey key(String id) {
        return InstanceKey.newBuilder()
                .setNamespace("default")
                .setService("orders")
                .setId(id)
                .build();
    }

    private static Instance instance(String id, Status status) {
        return Instance.newBuilder()
                .setKey(key(id))
                .setStatus(status)
                .setLease(LEASE)
                .build();
    }

    private void assertExplained(String... lines) {
        assertThat(lines("")).containsExactly(lines);
    }

    private List<String> lines(String id) {
        return explain(id).stream()
                .map(line -> String.join(
                        " ",
                        line.getId(),
                        line.getInLookup() ? "yes" : "no",
                        line.getReason().name().replace("EXPLANATION_REASON_", ""),
                        Long.toString(line.getEvent().getSequence()),
                        line.getExplanation()))
                .toList();
    }

    private List<Explanation> explain(String id) {
        return new InstanceStateExplainer(events, holds, lostKeepers)
                .of(registered, instance -> held.contains(instance.id()), id);
    }
}
