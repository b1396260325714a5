// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.v1.Lane;
import dev.muster.v1.LaneSpan;
import dev.muster.v1.LaneState;
import dev.muster.v1.MaintenanceRecord;
import dev.muster.v1.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the lane of an instance, that is its states over time, from the present backwards. Not thread-safe. */
final class LaneDrawing {
    static final int MAX_SPANS = 200;

    private final Deque<LaneSpan.Builder> spans = new ArrayDeque<>();
    private final long heldSince;
    private final long to;

    /**
     * The time from which the instance is no longer drawn as lost: the start of the maintenance that now covers it.
     * {@code Long.MAX_VALUE} if no maintenance covers it.
     */
    private final long lostUntil;

    /**
     * The status of the instance just before the time {@code end}, which moves backwards. The next three fields refer to that
     * time, too.
     */
    private Status status;

    private InstancePlacement profile;
    private boolean inMaintenance;
    private boolean isLost;
    private long end;

    /** Begins with the present, in which the instance is registered, or lost, or neither. Draws nothing after {@code to}. */
    LaneDrawing(VisibleFleet view, DecodedInstanceCache.@Nullable Item item, @Nullable Loss loss, long to) {
        this.to = to;
        InstancePlacement last = loss == null ? InstancePlacement.UNKNOWN : loss.profile();
        heldSince = item == null ? 0 : view.heldSince(item);
        status = item == null ? Transition.ABSENT : item.instance().status();
        profile = item == null ? last : item.profile();
        inMaintenance = item != null && item.instance().inMaintenance();
        isLost = loss != null;
        MaintenanceRecord maintenance = loss == null ? null : view.maintenanceOf(loss);
        lostUntil = maintenance == null ? Long.MAX_VALUE : maintenance.getStartMillis();
        end = view.journal().nowMillis();
    }

    /** Adds spans by undoing the transitions after {@code from}. Returns whether the lane has a span. */
    boolean draw(List<Transition> newestFirst, long from) {
        for (Transition transition : newestFirst) {
            if (status == Transition.ABSENT) {
                profile = transition.profile();
            }
            extendTo(transition.timeMillis());
            isLost = transition.wasLost();
            if (transition.changesRegistration()) {
                status = transition.before();
                inMaintenance = transition.wasInMaintenance();
                profile = transition.profile();
            }
        }
        extendTo(from);
        return !spans.isEmpty();
    }

    Lane toLane(String id) {
        Lane.Builder lane = Lane.newBuilder().setId(id).setSpansTotal(spans.size());
        spans.stream().skip(Math.max(0, spans.size() - MAX_SPANS)).forEach(lane::addSpans);
        return lane.build();
    }

    private void extendTo(long start) {
        if (status == Status.STATUS_UP && heldSince != 0 && heldSince <= end) {
            add(Math.max(start, heldSince), LaneState.LANE_STATE_HELD);
        }
        if (status != Transition.ABSENT) {
            add(start, state());
        } else if (isLost && start < lostUntil) {
            end = Math.min(end, lostUntil);
            add(start, state());
        }
        end = start;
    }

    private LaneState state() {
        return switch (status) {
            case STATUS_STARTING -> LaneState.LANE_STATE_STARTING;
            case STATUS_UP -> LaneState.LANE_STATE_UP;
            case STATUS_DRAINING -> inMaintenance ? LaneState.LANE_STATE_MAINTENANCE : LaneState.LANE_STATE_DRAINING;
            case STATUS_DOWN, UNRECOGNIZED -> LaneState.LANE_STATE_DOWN;
            case STATUS_UNSPECIFIED -> LaneState.LANE_STATE_LOST;
        };
    }

    /**
     * Prepends a span, or extends an equal adjacent one. Only the newest span may be empty, because the current state can have begun in
     * this millisecond.
     */
    private void add(long start, LaneState state) {
        LaneSpan.Builder next = spans.peekFirst();
        if (next != null
                && next.getFromMillis() == end
                && next.getState() == state
                && next.getVersion().equals(profile.version())
                && next.getHost().equals(profile.host())) {
            next.setFromMillis(start);
        } else if (start <= to && (start < end || next == null)) {
            spans.addFirst(LaneSpan.newBuilder()
                    .setFromMillis(start)
                    .setToMillis(Math.min(end, to))
                    .setState(state)
                    .setVersion(profile.version())
                    .setHost(profile.host()));
        }
        end = start;
    }
}
