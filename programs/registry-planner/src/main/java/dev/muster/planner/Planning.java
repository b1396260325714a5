// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.HostStep;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Collects the facts of one command, and returns its next steps. A fact is a line of the form {@code KEY VALUE}. A host can state
 * facts only about itself. For one thread.
 */
public final class Planning {
    private final Facts folder;
    private final List<String> request = new ArrayList<>();
    private final Map<AnswerTopic, Map<String, Facts>> answers = new EnumMap<>(AnswerTopic.class);

    /** {@code folder} has the facts of the directory with the certificates. */
    public Planning(List<String> folder) {
        this.folder = new Facts(folder);
    }

    /** Adds facts about the command. */
    public void request(List<String> facts) {
        request.addAll(facts);
    }

    /** Adds the answer of a host. One with an invalid fact counts as a failure. */
    public void answered(AnswerTopic topic, String host, List<String> facts) {
        FactRules.problem(facts)
                .ifPresentOrElse(
                        problem -> failed(topic, host, List.of(problem)),
                        () -> add(topic, host, Stream.concat(Stream.of("answered"), facts.stream())));
    }

    /** Like {@link #failed}, for a host that accepts the login but lacks what the program needs. */
    public void unfit(AnswerTopic topic, String host, List<String> reason) {
        failed(topic, host, reason);
        add(topic, host, Stream.of("unfit"));
    }

    /** Adds that a host could not be asked, with the lines of the reason. */
    public void failed(AnswerTopic topic, String host, List<String> reason) {
        add(topic, host, Stream.concat(reason.stream(), Stream.of("")).map(line -> "error " + line));
    }

    private void add(AnswerTopic topic, String host, Stream<String> facts) {
        Map<String, Facts> about = answers.computeIfAbsent(topic, absent -> new LinkedHashMap<>());
        Stream<String> earlier = about.getOrDefault(host, Facts.NONE).lines().stream();
        about.put(
                host, new Facts(Stream.concat(earlier, facts.map(String::strip)).toList()));
    }

    /** Returns the steps up to the end of the command, or up to the next {@link Question}. */
    public List<HostStep> nextSteps() {
        return Planner.plan(input());
    }

    PlannerInput input() {
        return new PlannerInput(Request.of(new Facts(request)), TlsDirectorySnapshot.of(folder), answers);
    }
}
