// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import java.util.ArrayList;
import java.util.List;

/**
 * What a leader knows about another member. Immutable.
 *
 * @param logIndex the last entry that the member has confirmed
 */
public record Member(String node, Contact contact, Fitness fitness, long logIndex) {
    /** How well the leader reaches a member, from best to worst. */
    public enum Contact {
        /**
         * The member is ready, and has reported its fitness in the current term. An earlier report does not count, because it may
         * lack the fault that ended the previous term.
         */
        READY,
        /** The member answers heartbeats. */
        ANSWERS,
        SILENT
    }

    /** The same member, with a further recent fault. */
    Member suspectedOf(StepDownReason fault) {
        List<String> recent = new ArrayList<>(fitness.recentFaults());
        recent.add(fault.label());
        return new Member(node, contact, new Fitness(fitness.faults(), recent), logIndex);
    }
}
