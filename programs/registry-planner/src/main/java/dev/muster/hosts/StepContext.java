// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.request.HostRequest;
import dev.muster.hosts.ssh.Answer;
import dev.muster.planner.AnswerTopic;
import dev.muster.planner.Planning;
import java.util.List;

/** What all steps of one command use. */
record StepContext(
        Arguments arguments,
        Terminal terminal,
        Distribution distribution,
        TlsDirectory tls,
        HostCaller hosts,
        PlannedCluster cluster,
        Planning planning) {
    /** Gives the planner the answers of hosts, or why they have failed. */
    void record(AnswerTopic topic, HostAnswers answers) {
        answers.byHost().forEach((host, answer) -> {
            if (answer.code() == Answer.UNFIT) {
                planning.unfit(topic, host, answer.errors());
            } else if (answer.hasFailed()) {
                planning.failed(topic, host, answer.errors());
            } else {
                planning.answered(topic, host, answer.output());
            }
        });
    }

    /** Calls hosts, and records their answers. */
    void ask(AnswerTopic topic, List<String> targets, HostRequest request) {
        record(topic, hosts.together(targets, request));
    }

    /**
     * Asks hosts for all their facts. {@code names} are the host names whose addresses each target looks up and
     * reports.
     */
    void survey(AnswerTopic topic, List<String> targets, List<String> names) {
        ask(topic, targets, new HostQuery.Survey(names, arguments.prerequisites()));
    }

    long timeoutSeconds() {
        return arguments.timeout().toSeconds();
    }
}
