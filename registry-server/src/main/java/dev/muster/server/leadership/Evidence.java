// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import java.util.List;
import java.util.Optional;

/**
 * What a detector has observed of a fault of this node. Immutable.
 *
 * @param description the observation and its likely cause, for operators
 * @param successors the members that would help, the best first; absent if the detector knows nothing about other members
 * @param objection why no member would help; it is used if the list of successors is empty
 * @param isInherited whether the fault was present at the election of this node, which therefore may not have helped
 */
public record Evidence(String description, Optional<List<String>> successors, String objection, boolean isInherited) {
    /** Evidence that concerns only this node. */
    public static Evidence of(String description) {
        return new Evidence(description, Optional.empty(), "", false);
    }

    /** Evidence that also limits the successors. */
    public static Evidence of(String description, List<String> successors, String objection) {
        return new Evidence(description, Optional.of(List.copyOf(successors)), objection, false);
    }

    public Evidence inherited(boolean inherited) {
        return new Evidence(description, successors, objection, inherited);
    }
}
