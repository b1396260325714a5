// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who has deployed a release, and under which label, for the release history and the events. The values are only informational, and are
 * not verified. Immutable.
 *
 * @param by the person or CI job; empty if unknown
 * @param label a name for the release, such as a version or a commit; empty if there is none
 */
public record Attribution(String by, String label) {
    public static final Attribution NONE = new Attribution("", "");

    private static final String BY_VARIABLE = "MUSTER_DEPLOYER";
    private static final String LABEL_VARIABLE = "MUSTER_LABEL";
    private static final int MAX_CHARS = 64;

    /** Shortens both texts, and replaces their control characters. */
    public Attribution {
        by = printable(by);
        label = printable(label);
    }

    private static String printable(String text) {
        return text.codePoints()
                .limit(MAX_CHARS)
                .map(each -> Character.isISOControl(each) ? '?' : each)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Takes the name from MUSTER_DEPLOYER, or else from the CI job, the caller of sudo, or the user of this process. */
    public static Attribution of(Map<String, String> environment) {
        String by = Stream.of(
                        value(environment, BY_VARIABLE),
                        job(environment, "GITHUB_ACTOR", "GitHub run", "GITHUB_RUN_ID"),
                        job(environment, "GITLAB_USER_LOGIN", "GitLab job", "CI_JOB_ID"),
                        value(environment, "JENKINS_URL").flatMap(url -> value(environment, "BUILD_TAG")),
                        value(environment, "SUDO_USER"))
                .flatMap(Optional::stream)
                .findFirst()
                .orElseGet(() -> System.getProperty("user.name", ""));
        return new Attribution(by, environment.getOrDefault(LABEL_VARIABLE, ""));
    }

    private static Optional<String> job(Map<String, String> environment, String person, String kind, String id) {
        return value(environment, id)
                .flatMap(number -> value(environment, person).map(name -> name + " (" + kind + " " + number + ")"));
    }

    private static Optional<String> value(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    /** Returns the variables from which {@link #of} reads this attribution. */
    public Map<String, String> variables() {
        return Map.of(BY_VARIABLE, by, LABEL_VARIABLE, label);
    }

    public Attribution withLabel(String other) {
        return new Attribution(by, other);
    }

    /** Returns the end of a sentence, such as {@code "; label 1.2, by anna"}. It is empty if nothing is known. */
    public String suffix() {
        String labelled = label.isEmpty() ? "" : "; label " + label;
        return by.isEmpty() ? labelled : labelled + (label.isEmpty() ? "; by " : ", by ") + by;
    }
}
