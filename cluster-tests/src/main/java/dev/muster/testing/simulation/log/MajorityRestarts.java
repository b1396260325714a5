// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.ReplicaListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The truth about restarts of a majority: most members have first heard of one term in a new process. Not thread-safe. */
final class MajorityRestarts {
    private final int majority;
    private final List<Runnable> listeners = new ArrayList<>();
    /** For each member, the term of the last leader that any of its processes has known. */
    private final Map<String, Long> knownTerms = new HashMap<>();
    /** For each term, the number of members that were restarted before they heard of it. */
    private final Map<Long, Integer> restarted = new HashMap<>();

    MajorityRestarts(int members) {
        this.majority = members / 2 + 1;
    }

    void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** Returns the listener for a new process of this member. */
    ReplicaListener ofProcess(String member, boolean hasRun) {
        return new ReplicaListener() {
            private boolean returns = hasRun;

            @Override
            public void onLeadership(Leadership leadership) {
                if (!leadership.leader().isEmpty()) {
                    if (returns) {
                        missed(knownTerms.getOrDefault(member, 0L) + 1, leadership.term());
                    }
                    returns = false;
                    knownTerms.put(member, leadership.term());
                }
            }
        };
    }

    private void missed(long firstTerm, long lastTerm) {
        for (long term = firstTerm; term <= lastTerm; term++) {
            if (restarted.merge(term, 1, Integer::sum) == majority) {
                listeners.forEach(Runnable::run);
            }
        }
    }
}
