// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import java.util.List;

/** Thrown for an invalid configuration. Contains all problems, each with its origin, as text for the operator. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final List<String> problems;

    ConfigException(List<String> problems) {
        super(message(problems));
        this.problems = List.copyOf(problems);
    }

    /** The problems, one line each. */
    public List<String> problems() {
        return problems;
    }

    private static String message(List<String> problems) {
        String count = problems.size() == 1 ? "1 problem" : problems.size() + " problems";
        return "the configuration cannot be used, " + count + ":\n  " + String.join("\n  ", problems);
    }
}
