// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.Map;

/**
 * All that a plan depends on. Immutable.
 *
 * @param answers the facts of each host, by its destination for ssh
 */
record PlannerInput(Request request, TlsDirectorySnapshot folder, Map<AnswerTopic, Map<String, Facts>> answers) {
    PlannerInput with(Request other) {
        return new PlannerInput(other, folder, answers);
    }

    /** Returns the answers by host; none if the script has not asked yet. */
    Map<String, Facts> about(AnswerTopic topic) {
        return answers.getOrDefault(topic, Map.of());
    }
}
