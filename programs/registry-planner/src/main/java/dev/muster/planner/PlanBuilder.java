// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.HostStep;
import dev.muster.planner.step.InstallationStep;
import dev.muster.planner.step.Message;
import dev.muster.planner.step.Question;
import dev.muster.planner.step.Step;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the steps of a plan, and its problems so that they are reported together. Not thread-safe. */
final class PlanBuilder {
    /** The exit code of a command that has started and stopped nothing. */
    static final int REFUSED = 3;

    /** The exit code of a command that has to be repeated. */
    static final int INCOMPLETE = 5;

    private final PlannerInput input;
    private final List<HostStep> steps = new ArrayList<>();
    private final Set<String> problems = new LinkedHashSet<>();

    /** Thrown after the last step of a plan that ends early: with a refusal or with a question. */
    static final class End extends RuntimeException {
        private static final long serialVersionUID = 1;

        private End() {
            super(null, null, false, false);
        }
    }

    PlanBuilder(PlannerInput input) {
        this.input = input;
    }

    static String names(List<Host> hosts) {
        return hosts.stream().map(Host::destination).collect(Collectors.joining(" "));
    }

    List<HostStep> steps() {
        return input.request().dryRun()
                ? steps.stream().flatMap(step -> step.dry().stream()).toList()
                : List.copyOf(steps);
    }

    /** Adds a step on the operator's machine. */
    void add(Step action) {
        steps.add(new HostStep(action, List.of()));
    }

    /** Adds a step on hosts, if there are any. */
    void on(List<Host> hosts, Step action) {
        if (!hosts.isEmpty()) {
            steps.add(new HostStep(action, hosts.stream().map(Host::destination).toList()));
        }
    }

    void say(String text) {
        add(new Message.Say(text));
    }

    /** Prints a line of the result. */
    void print(String line) {
        add(new Message.Print(line));
    }

    /** Adds a message that is true only if the previous steps were executed. A dry run omits it. */
    void done(String text) {
        add(new InstallationStep.Done(text));
    }

    /**
     * Returns the hosts' answers to a question. If there are none yet, the plan ends here with the question: the
     * executor carries out the steps so far, asks the hosts, and runs the planner again from the start. That run
     * reaches this call again, finds the answers, and discards the steps collected so far, because they have been
     * executed.
     */
    Map<String, Facts> ask(AnswerTopic topic, List<String> destinations, Question question) {
        Map<String, Facts> answers = input.about(topic);
        if (answers.isEmpty()) {
            steps.add(new HostStep(question, destinations));
            throw new End();
        }
        steps.clear();
        return answers;
    }

    /** Like {@link #ask}, for a topic about which the script asks one host after the other. */
    Facts askOne(AnswerTopic topic, Host host, Question question) {
        Facts answer = input.about(topic).get(host.destination());
        if (answer == null) {
            on(List.of(host), question);
            throw new End();
        }
        steps.clear();
        return answer;
    }

    void problem(String text) {
        problems.add(text);
    }

    void stopAtProblems() {
        if (!problems.isEmpty()) {
            throw refusal();
        }
    }

    /** Reports this problem and all earlier ones. */
    End refuse(String text) {
        problem(text);
        return refusal();
    }

    End fail(int code, String text) {
        add(new Message.Fail(code, text));
        return new End();
    }

    private End refusal() {
        problems.forEach(this::say);
        return fail(REFUSED, "nothing was started or stopped");
    }
}
