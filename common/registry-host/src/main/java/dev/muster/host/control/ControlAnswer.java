// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.Optional;

/**
 * The answer to a command that changes a unit, or cancels a rollout. The keeper answers without waiting for the unit to start or stop;
 * clients poll with {@link Request.Ps}.
 *
 * @param said the result, as a sentence
 * @param start the sequence number of the unit's start for whose readiness the client should wait
 * @param longestMillis the maximum time until the unit is ready or down
 * @param remark a further message for the operator
 */
public record ControlAnswer(String said, Optional<Long> start, Optional<Long> longestMillis, Optional<String> remark)
        implements Answer {
    /** An outcome for which the client need not wait. */
    public ControlAnswer(String said) {
        this(said, Optional.empty(), Optional.empty(), Optional.empty());
    }

    static ControlAnswer read(AnswerFieldReader in) {
        return new ControlAnswer(
                in.require(Field.SAID).text(Field.SAID),
                in.number(Field.START),
                in.number(Field.LONGEST_MILLIS),
                in.optionalText(Field.REMARK));
    }

    @Override
    public JsonObject toJson() {
        return new FieldWriter()
                .text(Field.SAID, said)
                .number(Field.START, start)
                .number(Field.LONGEST_MILLIS, longestMillis)
                .text(Field.REMARK, remark)
                .toJson();
    }
}
