// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.ssh;

import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Collects the answer to one call, within bounds. Thread-safe. */
final class PendingAnswer {
    /** The size limit for the output of one call. It is far above a normal answer, which has a few hundred lines. */
    static final int MAX_OUTPUT_CHARS = 4 * 1024 * 1024;

    static final int ERROR_LINES = 25;
    private static final int MAX_ERROR_CHARS = 4096;

    private final Listener listener;
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final List<String> output = new ArrayList<>();
    private final Deque<String> errors = new ArrayDeque<>();
    private long outputChars;
    private long errorChars;

    PendingAnswer(Listener listener) {
        this.listener = listener;
    }

    CompletableFuture<Answer> answer() {
        return answer;
    }

    /** Throws if the answer has become too large. */
    synchronized void output(String line) throws ProtocolException {
        outputChars += line.length() + 1;
        if (outputChars > MAX_OUTPUT_CHARS && !listener.isUnbounded()) {
            throw new ProtocolException("more than " + MAX_OUTPUT_CHARS + " characters");
        }
        if (listener.output(line)) {
            output.add(line);
        }
    }

    synchronized void error(String line) {
        String shown = line.substring(0, Math.min(line.length(), MAX_ERROR_CHARS));
        if (errorChars <= MAX_OUTPUT_CHARS) {
            errorChars += shown.length() + 1;
            listener.error(errorChars <= MAX_OUTPUT_CHARS ? shown : "further messages of this host are omitted");
        }
        errors.add(shown);
        if (errors.size() > ERROR_LINES) {
            errors.remove();
        }
    }

    /** Ends the answer with the exit code that the host has sent. */
    synchronized void done(int code) {
        answer.complete(new Answer(code, output, List.copyOf(errors)));
    }

    /** Ends the answer without its output, which may be incomplete. */
    synchronized void fail(int code) {
        answer.complete(new Answer(code, List.of(), List.copyOf(errors)));
    }
}
