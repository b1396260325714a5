// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import com.google.common.collect.Lists;
import dev.muster.bridge.RunningCheckers;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.maintenance.Maintenances;
import dev.muster.core.name.ServiceName;
import dev.muster.response.ListElements;
import dev.muster.response.ListMessage;
import dev.muster.response.Payload;
import dev.muster.server.history.EventHistory;
import dev.muster.v1.Event;
import dev.muster.v1.EventFilter;
import dev.muster.v1.EventType;
import dev.muster.v1.ExplainResponse;
import dev.muster.v1.Explanation;
import dev.muster.v1.Header;
import dev.muster.v1.LookupRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the events that explain the result of a lookup, as far as the caller may see them. {@link InstanceStateExplainer} draws the
 * conclusions. Immutable.
 *
 * @param state the state that the lookup reads
 */
public record Explainer(EventHistory history, RegistryState state, LookupRequest request, Predicate<Event> isVisible) {
    private static final List<EventType> ABOUT_INSTANCES = List.of(
            EventType.EVENT_TYPE_INSTANCE_REGISTERED,
            EventType.EVENT_TYPE_INSTANCE_REPLACED,
            EventType.EVENT_TYPE_INSTANCE_UPDATED,
            EventType.EVENT_TYPE_INSTANCE_DEREGISTERED,
            EventType.EVENT_TYPE_INSTANCE_EXPIRED,
            EventType.EVENT_TYPE_INSTANCE_FENCED,
            EventType.EVENT_TYPE_CLIENT,
            EventType.EVENT_TYPE_CLIENT_INTERRUPTED);

    /** Estimated heap bytes of a parsed event per byte of its encoding. */
    private static final int PARSED_FACTOR = 4;

    /** Builds the explanation. {@code registered} has the instances that the lookup asks for, whatever their status is. */
    public CompletableFuture<Payload> explain(List<InstanceRecord> registered, Header header) {
        ServiceName name = ServiceName.of(request.getNamespace(), request.getService());
        boolean anyHeld = registered.stream().anyMatch(state::isHeld);
        return newest(EventFilter.newBuilder()
                        .setNamespace(name.namespace())
                        .setService(name.service())
                        .setId(request.getId())
                        .addAllTypes(ABOUT_INSTANCES))
                .thenCompose(events -> {
                    boolean anyExpired =
                            events.stream().anyMatch(event -> event.getType() == EventType.EVENT_TYPE_INSTANCE_EXPIRED);
                    return byLease(anyHeld, EventType.EVENT_TYPE_LEASE_HELD)
                            .thenCombine(
                                    byLease(anyExpired, EventType.EVENT_TYPE_KEEPER_LOST),
                                    (holds, lostKeepers) -> answer(
                                            header,
                                            new InstanceStateExplainer(events, holds, lostKeepers),
                                            registered,
                                            events));
                });
    }

    private Payload answer(
            Header header, InstanceStateExplainer past, List<InstanceRecord> registered, List<Event> events) {
        ExplainResponse.Builder head = ExplainResponse.newBuilder().setHeader(header);
        List<Explanation> explanations = past.of(registered, state::isHeld, request.getId());
        if (request.getLimit() != 0 && request.getId().isEmpty()) {
            int all = explanations.size();
            int limit = (int) Math.min(all, Integer.toUnsignedLong(request.getLimit()));
            InstanceStateExplainer.Selection worst = past.worst(registered, state::isHeld, limit);
            explanations = worst.explanations();
            head.setOmitted(all - limit).setOmittedInLookup(worst.omittedInLookup());
        }
        CheckExplanation checks = new CheckExplanation(new RunningCheckers(state));
        ProbeExplanation probes = new ProbeExplanation(events);
        SiteExplanation sites = new SiteExplanation(state);
        // A historical state carries the current maintenance records, so they are ignored for a query about the past.
        MaintenanceExplanation maintenance = new MaintenanceExplanation(
                state.catalog(),
                request.hasAt() ? Maintenances.empty() : state.maintenance(),
                ServiceName.of(request.getNamespace(), request.getService()));
        long eventBytes = PARSED_FACTOR
                * events.stream().mapToLong(Event::getSerializedSize).sum();
        long pastBytes = request.hasAt() ? state.estimatedBytes() : 0;
        return new ListMessage(
                head.build(),
                ExplainResponse.INSTANCES_FIELD_NUMBER,
                ListElements.of(
                        Lists.transform(
                                explanations,
                                each -> probes.addTo(
                                        sites.addTo(checks.addTo(OverrideExplanation.addTo(maintenance.addTo(each)))))),
                        eventBytes + pastBytes));
    }

    /** Returns the newest event of this type for each lease, by lease id. Returns an empty map without a search unless {@code needed}. */
    private CompletableFuture<Map<Long, Event>> byLease(boolean needed, EventType type) {
        return needed
                ? newest(EventFilter.newBuilder().addTypes(type))
                        .thenApply(events -> events.stream()
                                .collect(Collectors.toMap(Event::getLease, event -> event, (newer, older) -> newer)))
                : CompletableFuture.completedFuture(Map.of());
    }

    private CompletableFuture<List<Event>> newest(EventFilter.Builder filter) {
        // Queries about the present set no revision bound, so that each search can continue from the previous one.
        return history.newest(filter.build(), request.hasAt() ? state.revision() : Long.MAX_VALUE)
                .thenApply(events -> events.stream()
                        .filter(event -> event.getRevision() <= state.revision() && isVisible.test(event))
                        .toList());
    }
}
