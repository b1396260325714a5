// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.v1.ProblemKind;
import java.util.List;

/**
 * The warnings of one health check of a node. Immutable.
 *
 * @param check the name of the check, which is part of the ids of its problems
 * @param isUrgent whether they can mean that requests are refused already
 * @param texts one sentence each, with the remedy after the first semicolon if there is one
 */
record CheckWarnings(String check, ProblemKind kind, boolean isUrgent, List<String> texts) {
    /** Creates warnings of the generic problem kind {@code NODE_WARNING}. */
    static CheckWarnings of(String check, boolean isUrgent, List<String> texts) {
        return new CheckWarnings(check, ProblemKind.PROBLEM_KIND_NODE_WARNING, isUrgent, texts);
    }
}
