// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.List;

/**
 * The progress of a shutdown.
 *
 * @param running the units that have not ended yet
 * @param unknown the units that the keeper cannot adopt, and therefore does not stop
 * @param longestMillis the maximum time until the running units are down
 */
public record ShutdownProgress(boolean done, List<String> running, List<String> unknown, long longestMillis)
        implements Answer {
    static ShutdownProgress read(AnswerFieldReader in) {
        in.require(Field.DONE).require(Field.LONGEST_MILLIS);
        return new ShutdownProgress(
                in.flag(Field.DONE).orElseThrow(),
                in.texts(Field.RUNNING),
                in.texts(Field.UNKNOWN),
                in.number(Field.LONGEST_MILLIS).orElseThrow());
    }

    @Override
    public JsonObject toJson() {
        return new FieldWriter()
                .flag(Field.DONE, done)
                .texts(Field.RUNNING, running)
                .texts(Field.UNKNOWN, unknown)
                .number(Field.LONGEST_MILLIS, longestMillis)
                .toJson();
    }
}
