// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import com.google.common.collect.Lists;
import dev.muster.config.check.Check;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.server.history.KeeperReport;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Explanation;
import dev.muster.v1.ExplanationReason;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import dev.muster.v1.Suspicion;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Concludes from events why a lookup returns instances or omits them. Immutable.
 *
 * <p>This runs on the node and not in the clients, because the node has a state and the events that match it, and so that the
 * command line, the console and HTTP give the same answer.
 */
final class InstanceStateExplainer {
    /**
     * The reasons for the absence of an instance that a report of its keeper overrides, because in these cases the keeper knows
     * more than the registry.
     */
    private static final Set<ExplanationReason> ENDED = EnumSet.of(
            ExplanationReason.EXPLANATION_REASON_DEREGISTERED,
            ExplanationReason.EXPLANATION_REASON_EXPIRED,
            ExplanationReason.EXPLANATION_REASON_LOST,
            ExplanationReason.EXPLANATION_REASON_NEVER_REGISTERED);

    /** The events of each instance by incarnation, the newest incarnation and event first. */
    private final Map<String, List<List<Event>>> incarnations = new TreeMap<>();
    /**
     * For each instance id, the newest event published by a client that is a keeper's report of a process exit, or that makes
     * such a report outdated.
     */
    private final Map<String, Event> reports = new TreeMap<>();

    private final Map<Long, Event> holds;
    private final Map<Long, Event> lostKeepers;

    /**
     * Indexes the events, which must all precede the lookup.
     *
     * @param events the events about instances of the service, the newest one first
     * @param holds the newest event LEASE_HELD of each lease
     * @param lostKeepers the events KEEPER_LOST, by lease
     */
    InstanceStateExplainer(List<Event> events, Map<Long, Event> holds, Map<Long, Event> lostKeepers) {
        Map<String, List<Event>> byId = new LinkedHashMap<>();
        for (Event event : events) {
            String id = event.getKey().getId();
            if (event.getType() == EventType.EVENT_TYPE_CLIENT
                    || event.getType() == EventType.EVENT_TYPE_CLIENT_INTERRUPTED) {
                if (KeeperReport.isOutdatedBy(event)) {
                    reports.putIfAbsent(id, event);
                }
            } else {
                byId.computeIfAbsent(id, any -> new ArrayList<>()).add(event);
            }
        }
        byId.forEach((id, all) -> incarnations.put(
                id,
                List.copyOf(all.stream()
                        .collect(groupingBy(Event::getIncarnation, LinkedHashMap::new, toList()))
                        .values())));
        this.holds = holds;
        this.lostKeepers = lostKeepers;
    }

    /**
     * Explains the registered instances and those that occur in the events, ordered by id. If an id is given, explains only
     * this instance, and how its older incarnations ended. A long list creates its elements on demand.
     *
     * @param registered ordered by id
     */
    List<Explanation> of(List<InstanceRecord> registered, Predicate<InstanceRecord> isHeld, String id) {
        List<Explanation> all = merged(registered, absent(registered), isHeld);
        if (id.isEmpty()) {
            return all;
        }
        List<Explanation> one = new ArrayList<>();
        one.add(all.stream().filter(each -> each.getId().equals(id)).findFirst().orElseGet(() -> neverRegistered(id)));
        incarnations.getOrDefault(id, List.of()).stream()
                .skip(1)
                .forEach(
                        events -> one.add(removed("incarnation " + events.get(0).getIncarnation(), events)));
        return one;
    }

    /** A subset of the explanations, ordered by id, and the number of serving instances that it omits. */
    record Selection(List<Explanation> explanations, int omittedInLookup) {}

    /**
     * Selects up to {@code limit} instances, worst first: those that do not serve or are held, then lost ones, then those that serve or
     * are in maintenance, and then those that have left.
     */
    Selection worst(List<InstanceRecord> registered, Predicate<InstanceRecord> isHeld, int limit) {
        Predicate<InstanceRecord> isWell =
                instance -> instance.inMaintenance() || (instance.serving() && !isHeld.test(instance));
        Predicate<Explanation> hasLeft =
                absent -> absent.getReason() == ExplanationReason.EXPLANATION_REASON_DEREGISTERED
                        || absent.getReason() == ExplanationReason.EXPLANATION_REASON_FENCED
                        || absent.hasMaintenance();
        List<Explanation> allAbsent = absent(registered);
        List<InstanceRecord> listed = new ArrayList<>();
        List<Explanation> absent = new ArrayList<>();
        IntSupplier room = () -> limit - listed.size() - absent.size();
        registered.stream().filter(isWell.negate()).limit(room.getAsInt()).forEach(listed::add);
        allAbsent.stream().filter(hasLeft.negate()).limit(room.getAsInt()).forEach(absent::add);
        registered.stream().filter(isWell).limit(room.getAsInt()).forEach(listed::add);
        allAbsent.stream().filter(hasLeft).limit(room.getAsInt()).forEach(absent::add);
        listed.sort(Comparator.comparing(InstanceRecord::id));
        absent.sort(Comparator.comparing(Explanation::getId));
        return new Selection(merged(listed, absent, isHeld), serving(registered) - serving(listed));
    }

    private static int serving(List<InstanceRecord> instances) {
        return (int) instances.stream().filter(InstanceRecord::serving).count();
    }

    /** Explains the instances that occur only in the events, ordered by id. */
    private List<Explanation> absent(List<InstanceRecord> registered) {
        List<String> ids = Lists.transform(registered, InstanceRecord::id);
        Map<String, Explanation> absent = new TreeMap<>();
        incarnations.forEach((id, events) -> {
            if (Collections.binarySearch(ids, id) < 0) {
                absent.put(id, removed("it", events.get(0)));
            }
        });
        reports.forEach((id, report) -> {
            if (Collections.binarySearch(ids, id) < 0) {
                absent.compute(id, (same, known) -> reported(known, report));
            }
        });
        return List.copyOf(absent.values());
    }

    private List<Explanation> merged(
            List<InstanceRecord> registered, List<Explanation> absent, Predicate<InstanceRecord> isHeld) {
        List<String> ids = Lists.transform(registered, InstanceRecord::id);
        int[] placesOfAbsent = new int[absent.size()];
        Arrays.setAll(
                placesOfAbsent,
                i -> i - Collections.binarySearch(ids, absent.get(i).getId()) - 1);
        return new AbstractList<>() {
            @Override
            public int size() {
                return registered.size() + absent.size();
            }

            @Override
            public Explanation get(int place) {
                int found = Arrays.binarySearch(placesOfAbsent, place);
                if (found >= 0) {
                    return absent.get(found);
                }
                InstanceRecord instance = registered.get(place + found + 1);
                return registered(instance.toInstance(), isHeld.test(instance));
            }
        };
    }

    private Explanation registered(Instance instance, boolean isHeld) {
        boolean serves = instance.getStatus() == Status.STATUS_UP;
        Explanation.Builder explanation = Explanation.newBuilder()
                .setId(instance.getKey().getId())
                .setInLookup(serves)
                .setRegistered(true)
                .setInstance(instance);
        Event event;
        if (serves && isHeld) {
            event = holds.get(instance.getLease());
            explanation
                    .setReason(ExplanationReason.EXPLANATION_REASON_HELD)
                    .setExplanation("its lease has expired, but the expiry budget keeps it listed"
                            + (event == null ? "" : ": " + event.getCause()));
        } else {
            event = statusStart(instance);
            explanation
                    .setReason(reason(instance.getStatus()))
                    .setExplanation((serves
                                    ? "it is registered and serves"
                                    : "it is registered, but its status is " + name(instance.getStatus()))
                            + (event == null || instance.getOverrides().getMaintenance()
                                    ? ""
                                    : " (" + event.getCause() + ", by " + actor(instance, event) + ")"));
        }
        Event removal = checkRemoval(instance);
        if (removal != null) {
            explanation.setExplanation(
                    explanation.getExplanation() + "; its check was removed by " + removal.getActor());
        }
        if (event != null) {
            explanation.setEvent(withoutPast(event));
        }
        return explanation.build();
    }

    static String name(Status status) {
        return status.name().replace("STATUS_", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the update that removed the check of this incarnation; null if it still has a check or no such update is known. */
    private @Nullable Event checkRemoval(Instance instance) {
        if (instance.containsMetadata(Check.METADATA_KEY)) {
            return null;
        }
        return newestIncarnation(instance.getKey().getId()).stream()
                .takeWhile(event -> event.getType() == EventType.EVENT_TYPE_INSTANCE_UPDATED)
                .filter(event -> event.getPast().getInstance().containsMetadata(Check.METADATA_KEY))
                .findFirst()
                .orElse(null);
    }

    /** Returns the event that began the current status of the instance. */
    private @Nullable Event statusStart(Instance instance) {
        Event start = null;
        for (Event event : newestIncarnation(instance.getKey().getId())) {
            if (event.getStatus() != instance.getStatus()) {
                break;
            }
            start = event;
            if (event.getType() != EventType.EVENT_TYPE_INSTANCE_UPDATED) {
                break;
            }
        }
        return start;
    }

    private List<Event> newestIncarnation(String id) {
        List<List<Event>> all = incarnations.getOrDefault(id, List.of());
        return all.isEmpty() ? List.of() : all.get(0);
    }

    /**
     * Returns who caused the event, marked as "an operator" if it is an update without a session of an instance that has a lease:
     * such an update does not come from the instance's process. Updates by crash detection and updates during maintenance are not
     * marked, because they can also come from the leader.
     */
    private static String actor(Instance instance, Event event) {
        boolean isOperator = event.getType() == EventType.EVENT_TYPE_INSTANCE_UPDATED
                && event.getSession() == 0
                && instance.getLease() != 0
                && event.getSuspicion() == Suspicion.SUSPICION_UNSPECIFIED
                && !event.getPast().getInstance().getOverrides().getMaintenance();
        return (isOperator ? "an operator, " : "") + event.getActor();
    }

    /** Explains the end of an incarnation by its events, the newest one first. */
    private Explanation removed(String what, List<Event> events) {
        Event last = events.get(0);
        Event keeper = lostKeepers.get(last.getLease());
        Explanation.Builder explanation = switch (last.getType()) {
            case EVENT_TYPE_INSTANCE_FENCED ->
                because(last, ExplanationReason.EXPLANATION_REASON_FENCED, what + " was fenced", last);
            case EVENT_TYPE_INSTANCE_EXPIRED -> keeper == null ? expired(what, last) : lost(what, keeper, last);
            default ->
                because(
                        last,
                        ExplanationReason.EXPLANATION_REASON_DEREGISTERED,
                        what + " was removed "
                                + RemoveAfterDetector.explain(events).orElse("on request"),
                        last);
        };
        if (last.hasMaintenance()) {
            explanation.setMaintenance(last.getMaintenance());
        }
        if (last.getPast().hasInstance()) {
            explanation.setInstance(last.getPast().getInstance());
        }
        return explanation.build();
    }

    private static Explanation.Builder expired(String what, Event last) {
        boolean withSession = last.getSession() != 0 && last.getSession() == last.getLease();
        return withSession
                ? because(
                        last,
                        ExplanationReason.EXPLANATION_REASON_LOST,
                        what + " was lost with its process, which was killed, hangs or has no connection",
                        last)
                : because(last, ExplanationReason.EXPLANATION_REASON_EXPIRED, what + " expired", last);
    }

    private static Explanation.Builder lost(String what, Event keeper, Event last) {
        String text = what + " was lost with the keeper of host "
                + keeper.getKey().getId() + ", which was killed, hangs or has no connection; its process may still run";
        return because(keeper, ExplanationReason.EXPLANATION_REASON_KEEPER_LOST, text, last);
    }

    /**
     * Returns the explanation of an unregistered instance according to its keeper's report. Returns {@code known}, the
     * explanation from the registry's own events, if the event is no such report or does not override that explanation.
     */
    private static @Nullable Explanation reported(@Nullable Explanation known, Event report) {
        KeeperReport meaning = KeeperReport.of(report);
        if (meaning == null || (known != null && !ENDED.contains(known.getReason()))) {
            return known;
        }
        Explanation.Builder explanation = because(report, meaning.reason(), meaning.text(), report);
        if (known != null && known.hasInstance()) {
            explanation.setInstance(known.getInstance());
        }
        return explanation.build();
    }

    private static Explanation neverRegistered(String id) {
        return Explanation.newBuilder()
                .setId(id)
                .setReason(ExplanationReason.EXPLANATION_REASON_NEVER_REGISTERED)
                .setExplanation("it was never registered, as far back as events are kept")
                .build();
    }

    /**
     * Builds the explanation of why an instance is not registered.
     *
     * @param event the event that is attached to the explanation
     * @param detail the event that supplies the instance id, the cause and the actor
     */
    private static Explanation.Builder because(Event event, ExplanationReason reason, String text, Event detail) {
        return Explanation.newBuilder()
                .setId(detail.getKey().getId())
                .setReason(reason)
                .setExplanation(text + ": " + cause(detail))
                .setEvent(withoutPast(event));
    }

    /** Describes the cause and the actor of an event. Omits the actor of an expiry, which is only the node that noticed it. */
    private static String cause(Event event) {
        return switch (event.getType()) {
            case EVENT_TYPE_INSTANCE_EXPIRED -> event.getCause();
            case EVENT_TYPE_CLIENT -> KeeperReport.cause(event) + ", reported by " + event.getActor();
            default -> event.getCause() + ", by " + event.getActor();
        };
    }

    private static Event withoutPast(Event event) {
        return event.hasPast() ? event.toBuilder().clearPast().build() : event;
    }

    private static ExplanationReason reason(Status status) {
        return switch (status) {
            case STATUS_UP -> ExplanationReason.EXPLANATION_REASON_SERVING;
            case STATUS_STARTING -> ExplanationReason.EXPLANATION_REASON_STARTING;
            case STATUS_DRAINING -> ExplanationReason.EXPLANATION_REASON_DRAINING;
            case STATUS_DOWN -> ExplanationReason.EXPLANATION_REASON_DOWN;
            case STATUS_UNSPECIFIED, UNRECOGNIZED -> ExplanationReason.EXPLANATION_REASON_UNSPECIFIED;
        };
    }
}
