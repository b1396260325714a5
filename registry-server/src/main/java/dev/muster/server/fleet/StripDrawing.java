// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.primitives.Ints;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Status;
import dev.muster.v1.Strip;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Computes the strip of a service, that is its serving and lost counts per time step, from the present backwards. Not thread-safe. */
final class StripDrawing {
    private static final int STEPS = 60;
    private static final int UNKNOWN = -1;

    private final int stepMillis;
    private final long from;
    private final long until;
    private final long knownFrom;
    private final int[] lowest = new int[STEPS];
    private final int[] highest = new int[STEPS];
    private final int[] lost = new int[STEPS];

    /**
     * The time steps in which the number of serving instances has changed or was 0 because of maintenance. {@code unplanned} has
     * the steps in which that happened for another reason.
     */
    private final BitSet planned = new BitSet(STEPS);

    private final BitSet unplanned = new BitSet(STEPS);

    /** Steps begin at multiples of their length, so that they do not change from one request to the next. */
    private StripDrawing(FleetHistory journal, int seconds, long to) {
        stepMillis = seconds * 1_000 / STEPS;
        until = (to / stepMillis + 1) * stepMillis;
        from = until - (long) STEPS * stepMillis;
        knownFrom = Math.max(from, journal.timeline().knownFrom());
        Arrays.fill(lowest, UNKNOWN);
        Arrays.fill(highest, UNKNOWN);
    }

    /** Computes the strip that covers {@code seconds} and whose last step contains the time {@code to}. */
    static Strip of(FleetHistory journal, InstanceGroupStatus<ServiceName> service, int seconds, long to) {
        return new StripDrawing(journal, seconds, to)
                .draw(service, journal.timeline().newestFirst(service.name()), journal.nowMillis());
    }

    private Strip draw(InstanceGroupStatus<ServiceName> present, Iterable<Transition> newestFirst, long now) {
        int serving = present.counts().getServing();
        int registered = present.counts().getInstances();
        int losses = (int) present.losses().stream().filter(Loss::counts).count();
        Set<String> inMaintenance = present.items().stream()
                .map(DecodedInstanceCache.Item::instance)
                .filter(InstanceRecord::inMaintenance)
                .map(InstanceRecord::id)
                .collect(Collectors.toCollection(HashSet::new));
        long end = now + 1;
        for (Transition transition : newestFirst) {
            String id = transition.name().id();
            boolean isPlanned = transition.isPlanned() || inMaintenance.contains(id);
            boolean isAllPlanned = losses == 0 && registered == inMaintenance.size() && (registered > 0 || isPlanned);
            fill(transition.timeMillis(), end, serving, isAllPlanned);
            end = transition.timeMillis();
            // Mark the step only for a change inside it: a change exactly at its start leaves the count constant
            // throughout the step.
            if (transition.gain(Status.STATUS_UP) != 0 && end > from && end < until && end % stepMillis != 0) {
                (isPlanned ? planned : unplanned).set(step(end));
            }
            if (transition.wasInMaintenance()) {
                inMaintenance.add(id);
            } else if (transition.changesRegistration()) {
                inMaintenance.remove(id);
            }
            serving -= transition.gain(Status.STATUS_UP);
            registered += transition.gain(Transition.ABSENT);
            losses -= Boolean.compare(transition.isLost(), transition.wasLost());
            if (transition.isLost() && !transition.wasLost() && end >= from && end < until) {
                lost[step(end)]++;
            }
        }
        if (registered > 0 || losses > 0) {
            fill(from, end, serving, losses == 0 && registered == inMaintenance.size());
        }
        planned.andNot(unplanned);
        return Strip.newBuilder()
                .setFromMillis(from)
                .setStepMillis(stepMillis)
                .setKnownFromMillis(knownFrom)
                .addAllLowest(Ints.asList(lowest))
                .addAllHighest(Ints.asList(highest))
                .addAllLost(Ints.asList(lost))
                .addAllPlanned(IntStream.range(0, planned.isEmpty() ? 0 : STEPS)
                        .mapToObj(planned::get)
                        .toList())
                .build();
    }

    /**
     * Records the serving count in the steps from {@code start} to {@code end}. The end is exclusive, so the intermediate counts within
     * one batch, which no client has seen, do not appear.
     *
     * @param isAllPlanned whether maintenance accounts for all instances
     */
    private void fill(long start, long end, int serving, boolean isAllPlanned) {
        if (Math.min(end, until) <= Math.max(start, knownFrom)) {
            return;
        }
        int firstKnown = step(knownFrom + stepMillis - 1);
        for (int i = Math.max(firstKnown, step(start)); i <= step(Math.min(end, until) - 1); i++) {
            lowest[i] = lowest[i] == UNKNOWN ? serving : Math.min(lowest[i], serving);
            highest[i] = Math.max(highest[i], serving);
            if (serving == 0) {
                (isAllPlanned ? planned : unplanned).set(i);
            }
        }
    }

    private int step(long millis) {
        return (int) ((millis - from) / stepMillis);
    }
}
