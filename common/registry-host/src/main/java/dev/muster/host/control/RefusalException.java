// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.List;

/**
 * Signals that the keeper refuses a request. The message is for the operator. The keeper throws this exception, and the client throws it
 * again when it reads the answer.
 */
public final class RefusalException extends RuntimeException {
    private final List<String> copies;

    public RefusalException(String message) {
        this(message, List.of());
    }

    public RefusalException(String message, Throwable cause) {
        super(message, cause);
        this.copies = List.of();
    }

    private RefusalException(String message, List<String> copies) {
        super(message);
        this.copies = List.copyOf(copies);
    }

    /** Returns the refusal of a {@link Request.ForUnit} that names a manifest with several copies (replicas) instead of one unit. */
    public static RefusalException hasCopies(String manifest, List<String> copies) {
        return new RefusalException(
                "unit " + manifest + " has copies (expected: one of " + String.join(", ", copies) + ")", copies);
    }

    /**
     * Returns the unit names of the copies of the manifest, for each of which the client can repeat the request; empty for any other
     * refusal.
     */
    public List<String> copies() {
        return copies;
    }

    /** Returns whether the keeper does not know the command, because it is older than the client. */
    public boolean isUnknownCommand() {
        return problem().startsWith(Verb.UNKNOWN_PREFIX);
    }

    /** Returns the message, which is never null. */
    public String problem() {
        return String.valueOf(getMessage());
    }

    /** Returns the answer that carries this refusal. */
    public JsonObject toJson() {
        FieldWriter out = new FieldWriter().text(Field.PROBLEM, problem());
        return (copies.isEmpty() ? out : out.texts(Field.COPIES, copies)).toJson();
    }

    /** Returns the fields of an answer, or throws the refusal that it carries. */
    static AnswerFieldReader accepted(JsonObject answer) {
        AnswerFieldReader in = new AnswerFieldReader(answer);
        if (in.has(Field.PROBLEM) || in.has(Field.COPIES)) {
            throw new RefusalException(in.text(Field.PROBLEM), in.texts(Field.COPIES));
        }
        return in;
    }
}
