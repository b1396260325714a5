// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * The location of a log file. The client reads the file itself.
 *
 * @param remark a message for the operator
 * @param file the path; empty if the unit has no log of a failed deployment
 * @param hidden the secret values that the client must not print; the log of a failed deployment has none
 */
public record LogFile(Optional<String> remark, Optional<String> file, Optional<List<String>> hidden) implements Answer {
    static LogFile read(AnswerFieldReader in) {
        return new LogFile(
                in.optionalText(Field.REMARK),
                in.optionalText(Field.FILE),
                in.has(Field.HIDDEN) ? Optional.of(in.texts(Field.HIDDEN)) : Optional.empty());
    }

    @Override
    public JsonObject toJson() {
        FieldWriter out = new FieldWriter().text(Field.REMARK, remark).text(Field.FILE, file);
        hidden.ifPresent(values -> out.texts(Field.HIDDEN, values));
        return out.toJson();
    }
}
