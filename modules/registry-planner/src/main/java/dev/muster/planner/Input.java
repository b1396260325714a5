// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that a plan depends on. Immutable.
 *
 * @param answers the facts of each host, by its destination for ssh
 */
record Input(Request request, Folder folder, Map<Topic, Map<String, Facts>> answers) {
    /** Parses lines of the form {@code TOPIC HOST KEY VALUE}. The topics "request" and "folder" have the host "-". */
    static Input parse(String text) {
        Map<String, Map<String, List<String>>> lines = new HashMap<>();
        // Only at line feeds: the script puts topic and host before each line, so a host can speak only for itself.
        for (String line : text.split("\n", -1)) {
            String[] parts = line.split(" ", 3);
            if (parts.length == 3) {
                lines.computeIfAbsent(parts[0], topic -> new HashMap<>())
                        .computeIfAbsent(parts[1], host -> new ArrayList<>())
                        .add(parts[2].strip());
            }
        }
        Function<String, Map<String, Facts>> about = topic -> lines.getOrDefault(topic, Map.of()).entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, host -> new Facts(host.getValue())));
        return new Input(
                Request.of(about.apply("request").getOrDefault("-", Facts.NONE)),
                Folder.of(about.apply("folder").getOrDefault("-", Facts.NONE)),
                Stream.of(Topic.values())
                        .collect(Collectors.toMap(topic -> topic, topic -> about.apply(HostStep.word(topic)))));
    }

    Input with(Request other) {
        return new Input(other, folder, answers);
    }

    /** Returns the answers by host; none if the script has not asked yet. */
    Map<String, Facts> about(Topic topic) {
        return answers.getOrDefault(topic, Map.of());
    }
}
