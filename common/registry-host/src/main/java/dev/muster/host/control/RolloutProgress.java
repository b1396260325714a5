// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The progress of a rollout.
 *
 * @param lines its messages from the requested line on
 * @param failure why it has failed; otherwise empty
 * @param log the last lines that the failed program has written
 * @param logHint tells the operator how to see the whole log
 * @param warnings problems of units that do not make the rollout fail
 * @param probing whether the first probe of a unit without a process is pending, so that further warnings may follow
 * @param listening the ports at which the new process listens while it is not ready, as a sentence; otherwise empty
 */
public record RolloutProgress(
        RolloutState state,
        List<String> lines,
        String failure,
        List<String> log,
        Optional<String> logHint,
        List<String> warnings,
        Optional<Boolean> probing,
        String listening)
        implements Answer {
    /** Returns the same progress with further warnings. */
    public RolloutProgress plusWarnings(List<String> further) {
        List<String> all = new ArrayList<>(warnings);
        all.addAll(further);
        return new RolloutProgress(state, lines, failure, log, logHint, List.copyOf(all), probing, listening);
    }

    public RolloutProgress withListening(String sentence) {
        return new RolloutProgress(state, lines, failure, log, logHint, warnings, probing, sentence);
    }

    static RolloutProgress read(AnswerFieldReader in) {
        return new RolloutProgress(
                RolloutState.of(in.text(Field.STATE)),
                in.texts(Field.LINES),
                in.text(Field.FAILURE),
                in.texts(Field.LOG),
                in.optionalText(Field.LOG_HINT),
                in.texts(Field.WARNINGS),
                in.flag(Field.PROBING),
                in.text(Field.LISTENING));
    }

    @Override
    public JsonObject toJson() {
        return new FieldWriter()
                .text(Field.STATE, state.text())
                .texts(Field.LINES, lines)
                .text(Field.FAILURE, failure)
                .texts(Field.LOG, log)
                .text(Field.LOG_HINT, logHint)
                .texts(Field.WARNINGS, warnings)
                .flag(Field.PROBING, probing)
                .textIfAny(Field.LISTENING, listening)
                .toJson();
    }
}
