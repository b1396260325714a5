// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A file cannot be read or parsed. The message is one line with the reason and the expected content. */
public final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int line;

    UnreadableFileException(int line, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.line = line;
    }

    /** Returns the number of the line with the problem, from 1, or 0 if the problem concerns the whole file. */
    public int line() {
        return line;
    }
}
