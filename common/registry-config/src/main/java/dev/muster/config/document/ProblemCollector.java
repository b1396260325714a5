// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.document;

import dev.muster.config.UnreadableFileException;
import java.util.ArrayList;
import java.util.List;

/** Collects all problems of a file, so that they are reported together. Not thread-safe. */
public final class ProblemCollector {
    private final String file;
    private final List<String> lines = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    public ProblemCollector(String file) {
        this.file = file;
    }

    /** Adds a problem in a line. Line numbers start at 1. */
    public void add(int line, String problem) {
        lines.add(problem + " [" + file + ":" + line + "]");
    }

    /** Adds a problem of the whole file. */
    public void add(String problem) {
        lines.add(problem + " [" + file + "]");
    }

    /** Adds the reason why the file is unreadable. */
    public void add(UnreadableFileException problem) {
        if (problem.line() == 0) {
            add(String.valueOf(problem.getMessage()));
        } else {
            add(problem.line(), String.valueOf(problem.getMessage()));
        }
    }

    /** Adds a warning about a line, which leaves the file valid. */
    public void warn(int line, String warning) {
        warnings.add(warning + " [" + file + ":" + line + "]");
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns one line for each problem. */
    public List<String> lines() {
        return List.copyOf(lines);
    }

    public int count() {
        return lines.size();
    }
}
