// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import java.util.ArrayList;
import java.util.List;

/** Collects all problems of a configuration, so that the operator sees them at once. Confined to one thread. */
final class SettingProblems {
    private final List<String> lines = new ArrayList<>();

    /** Adds a problem of a value; {@code origin} says where the value was set. */
    void add(String problem, String origin) {
        lines.add(problem + " [" + origin + "]");
    }

    /** Throws a {@link ConfigException} with all problems if there are any. */
    void throwIfAny() {
        if (!lines.isEmpty()) {
            throw new ConfigException(lines);
        }
    }
}
