// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.primitives.Ints;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.InstanceCounts;
import dev.muster.v1.Status;
import dev.muster.v1.Strip;
import java.util.Arrays;

/** Computes the strip of a service, from the present backwards. Not thread-safe. */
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

    /** Steps begin at multiples of their length, so that they do not change from one request to the next. */
    private StripDrawing(FleetHistory journal, int seconds, long to) {
        stepMillis = seconds * 1_000 / STEPS;
        until = (to / stepMillis + 1) * stepMillis;
        from = until - (long) STEPS * stepMillis;
        knownFrom = Math.max(from, journal.timeline().knownFrom());
        Arrays.fill(lowest, UNKNOWN);
        Arrays.fill(highest, UNKNOWN);
    }

    /** The last step contains the time {@code to}. */
    static Strip of(FleetHistory journal, Tally<ServiceName> service, int seconds, long to) {
        return new StripDrawing(journal, seconds, to)
                .draw(service.counts(), journal.timeline().newestFirst(service.name()), journal.nowMillis());
    }

    private Strip draw(InstanceCounts present, Iterable<Transition> newestFirst, long now) {
        int serving = present.getServing();
        int registered = present.getInstances();
        int losses = present.getLost();
        long end = now + 1;
        for (Transition transition : newestFirst) {
            fill(transition.timeMillis(), end, serving);
            end = transition.timeMillis();
            serving -= transition.gain(Status.STATUS_UP);
            registered += transition.gain(Transition.ABSENT);
            losses -= Boolean.compare(transition.isLost(), transition.wasLost());
            if (transition.isLost() && !transition.wasLost() && end >= from && end < until) {
                lost[step(end)]++;
            }
        }
        if (registered > 0 || losses > 0) {
            fill(from, end, serving);
        }
        return Strip.newBuilder()
                .setFromMillis(from)
                .setStepMillis(stepMillis)
                .setKnownFromMillis(knownFrom)
                .addAllLowest(Ints.asList(lowest))
                .addAllHighest(Ints.asList(highest))
                .addAllLost(Ints.asList(lost))
                .build();
    }

    /** The end is exclusive. So the numbers between the changes of one batch, which nobody has seen, do not appear. */
    private void fill(long start, long end, int serving) {
        if (Math.min(end, until) <= Math.max(start, knownFrom)) {
            return;
        }
        int firstKnown = step(knownFrom + stepMillis - 1);
        for (int i = Math.max(firstKnown, step(start)); i <= step(Math.min(end, until) - 1); i++) {
            lowest[i] = lowest[i] == UNKNOWN ? serving : Math.min(lowest[i], serving);
            highest[i] = Math.max(highest[i], serving);
        }
    }

    private int step(long millis) {
        return (int) ((millis - from) / stepMillis);
    }
}
