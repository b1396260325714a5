// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.UnreadableFileException;
import java.util.ArrayList;
import java.util.List;

/** Collects all problems of a file, so that they are reported together. Not thread-safe. */
final class Problems {
    private final String file;
    private final List<String> lines = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    Problems(String file) {
        this.file = file;
    }

    /** Adds a problem in a line. Line numbers start at 1. */
    void add(int line, String problem) {
        lines.add(problem + " [" + file + ":" + line + "]");
    }

    /** Adds a problem of the whole file. */
    void add(String problem) {
        lines.add(problem + " [" + file + "]");
    }

    /** Adds the reason why the file is unreadable. */
    void add(UnreadableFileException problem) {
        if (problem.line() == 0) {
            add(String.valueOf(problem.getMessage()));
        } else {
            add(problem.line(), String.valueOf(problem.getMessage()));
        }
    }

    /** Adds a warning about a line, which leaves the file valid. */
    void warn(int line, String warning) {
        warnings.add(warning + " [" + file + ":" + line + "]");
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Throws an exception if there are problems. */
    void throwIfAny() throws ManifestException {
        if (!lines.isEmpty()) {
            throw new ManifestException(lines);
        }
    }
}
