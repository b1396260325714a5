// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.Rejection;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Lane;
import dev.muster.v1.ListLanesRequest;
import dev.muster.v1.ListLanesResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lists the lanes (states over time) of the instances that a service had in a time range. Stateless. */
public final class LaneList {
    private static final int DEFAULT_SECONDS = 3_600;

    private LaneList() {}

    public static ListLanesResponse answer(VisibleFleet view, ListLanesRequest request) {
        view.checkPermission(request);
        ServiceName service = ServiceName.of(request.getNamespace(), request.getService());
        Timeline timeline = view.journal().timeline();
        long now = view.journal().nowMillis();
        if (request.getToMillis() < 0) {
            throw Rejection.invalid("to_millis", request.getToMillis(), "a time after 1970, or none");
        }
        int seconds = request.getSeconds() == 0 ? DEFAULT_SECONDS : request.getSeconds();
        long to = request.getToMillis() == 0 ? now : Math.min(now, request.getToMillis());
        long from = to - 1_000L * seconds;
        long knownFrom = Math.max(from, timeline.knownFrom());
        List<Loss> losses = view.losses(service::equals).filter(Loss::counts).toList();
        InstanceGroupStatus<ServiceName> present = view.tally(service, losses);
        Map<String, Course> courses = courses(view, present, knownFrom);
        // Each lane is computed once to filter out the empty ones, and again if it is on the page. Keeping all of them
        // would take too much memory.
        Page<Lane> page = Page.of(
                courses.entrySet().stream()
                        .filter(course ->
                                course.getValue().draw(view, knownFrom, to).isPresent())
                        .toList(),
                course -> new SortKey(
                        request.getTroubleFirst() ? course.getValue().rank(view) : 0, course.getKey()),
                request.getPageToken(),
                request.getPageSize(),
                course -> course.getValue()
                        .draw(view, knownFrom, to)
                        .orElseThrow()
                        .toLane(course.getKey()));
        return ListLanesResponse.newBuilder()
                .setHeader(view.header())
                .setFromMillis(from)
                .setToMillis(to)
                .setNowMillis(now)
                .setKnownFromMillis(knownFrom)
                .setStrip(StripDrawing.of(view.journal(), present, seconds, to))
                .addAllLanes(page.entries())
                .setNextPageToken(page.nextToken())
                .setTotal(page.total())
                .build();
    }

    /** Returns what is known of each instance, by id. */
    private static Map<String, Course> courses(VisibleFleet view, InstanceGroupStatus<ServiceName> present, long from) {
        Map<String, Course> courses = new HashMap<>();
        Function<String, Course> of = id -> courses.computeIfAbsent(id, first -> new Course());
        present.items().forEach(item -> of.apply(item.instance().id()).item = item);
        present.losses().forEach(loss -> of.apply(loss.name().id()).loss = loss);
        for (Transition transition : view.journal().timeline().newestFirst(present.name())) {
            if (transition.timeMillis() > from) {
                of.apply(transition.name().id()).newestFirst.add(transition);
            }
        }
        return courses;
    }

    /** The current state of an instance, and the transitions that have led to it. */
    private static final class Course {
        private final List<Transition> newestFirst = new ArrayList<>(0);
        private DecodedInstanceCache.@Nullable Item item;
        private @Nullable Loss loss;

        /** The sort rank by the current state; lower is worse. */
        int rank(VisibleFleet view) {
            if (item == null) {
                return loss != null && view.counts(loss) ? 0 : 3;
            }
            return switch (InstanceState.of(view, item)) {
                case LOST, DOWN, FAILING -> 1;
                case HELD -> 2;
                case SERVING, ZERO_WEIGHT, STARTING, DRAINING, MAINTENANCE -> 3;
            };
        }

        /** Returns nothing if the lane is empty. */
        Optional<LaneDrawing> draw(VisibleFleet view, long from, long to) {
            LaneDrawing lane = new LaneDrawing(view, item, loss, to);
            return lane.draw(newestFirst, from) ? Optional.of(lane) : Optional.empty();
        }
    }
}
