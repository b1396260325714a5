// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An action on hosts, at the same time on all of them. The script ends when a step fails. Immutable.
 *
 * @param hosts destinations for ssh
 */
record HostStep(StepKind action, List<String> hosts, List<String> arguments) {
    /** Returns the name of a constant in the script. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the step, or what takes its place in a dry run. */
    Optional<HostStep> dry() {
        return action.description().isEmpty()
                ? Optional.of(this)
                : action.description()
                        .filter(text -> !text.isEmpty())
                        .map(text -> text.formatted(String.join(" ", hosts), String.join(" ", arguments)))
                        .map(text -> new HostStep(StepKind.PRINT, List.of(), List.of(text)));
    }

    /**
     * Returns the form for the script: its function, the hosts or "-", and each argument, with tabs between them. A vertical
     * tab stands for a line feed. The script reads this as data, because arguments contain text from hosts.
     */
    String line() {
        return Stream.concat(
                        Stream.of("step_" + word(action), hosts.isEmpty() ? "-" : String.join(" ", hosts)),
                        arguments.stream())
                .map(field -> field.replaceAll("[\\p{Cntrl}&&[^\\n]]", " ").replace('\n', '\013'))
                .collect(Collectors.joining("\t"));
    }
}
