// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

/**
 * What a leader knows about another member. Immutable.
 *
 * @param logIndex the last entry that the member has confirmed
 */
public record Member(String node, Contact contact, Fitness fitness, long logIndex) {
    /** From best to worst. */
    public enum Contact {
        /** The member is ready, and has told its fitness in this term. An older answer may lack the fault that ended the last term. */
        READY,
        /** The member answers heartbeats. */
        ANSWERS,
        SILENT
    }
}
