// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import java.util.List;
import java.util.Optional;

/**
 * What a detector has observed of a fault of this node. Immutable.
 *
 * @param description the observation and its likely cause, for operators
 * @param successors the members whose leadership would avoid the fault, the best first; absent if the detector knows nothing
 *     about other members
 * @param objection why no member is a suitable successor; it is used if the list of successors is empty
 * @param isInherited whether the fault was already present when this node was elected, which suggests that an election does not
 *     cure it
 */
public record Evidence(String description, Optional<List<String>> successors, String objection, boolean isInherited) {
    /** Creates evidence that allows any member as the successor. */
    public static Evidence of(String description) {
        return new Evidence(description, Optional.empty(), "", false);
    }

    /** Creates evidence that allows only these members as successors; {@code objection} is the reason to report if there are none. */
    public static Evidence of(String description, List<String> successors, String objection) {
        return new Evidence(description, Optional.of(List.copyOf(successors)), objection, false);
    }

    public Evidence inherited(boolean inherited) {
        return new Evidence(description, successors, objection, inherited);
    }
}
