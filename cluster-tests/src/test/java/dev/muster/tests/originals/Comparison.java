// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** Sends the same requests to an original server and to Muster, and collects how their answers differ. Not thread-safe. */
final class Comparison {
    private final Protocol protocol;
    private final URI original;
    private final URI muster;
    private final List<Difference> differences = new ArrayList<>();

    /** The addresses are those to which the targets of requests are appended. */
    Comparison(Protocol protocol, URI original, URI muster) {
        this.protocol = protocol;
        this.original = original;
        this.muster = muster;
    }

    /** The answers to one request. */
    record Answers(Answer original, Answer muster) {}

    /** Sends a request to both, and compares the answers. */
    Answers send(String step, Request request) {
        Answers answers = new Answers(request.sendTo(original), request.sendTo(muster));
        compare(step, request, answers);
        return answers;
    }

    /** Compares answers that the test has fetched itself, because each server needs a request of its own. */
    void compare(String step, Request request, Answers answers) {
        differences.addAll(FieldDiff.of(protocol, step, request, answers.original(), answers.muster()));
    }

    List<Difference> differences() {
        return List.copyOf(differences);
    }
}
