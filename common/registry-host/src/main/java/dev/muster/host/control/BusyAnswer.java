// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.Optional;

/**
 * The answer while an earlier rollout is still running. The keeper has not executed the request, and the client retries it.
 *
 * @param state the state of that rollout
 * @param to the target release, if the running rollout is a rollback of the same manifest. The client names this release in its retries,
 *     so that it does not roll back a second step.
 */
public record BusyAnswer(RolloutState state, Optional<String> to) implements RolloutAnswer.Result, HistoryAnswer {
    static BusyAnswer read(AnswerFieldReader in) {
        return new BusyAnswer(RolloutState.of(in.text(Field.STATE)), in.optionalText(Field.TO));
    }

    @Override
    public JsonObject toJson() {
        return new FieldWriter()
                .flag(Field.BUSY, true)
                .text(Field.STATE, state.text())
                .text(Field.TO, to)
                .toJson();
    }
}
