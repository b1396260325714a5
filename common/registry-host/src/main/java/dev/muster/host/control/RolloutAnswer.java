// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * The answer to a request that begins a rollout.
 *
 * @param exposure for {@link Request.Apply}: a warning if units can read secrets of the keeper or a node
 * @param release for {@link Request.Rollback}: the release to which it returns
 */
public record RolloutAnswer(Result result, Optional<String> exposure, Optional<String> release) implements Answer {
    public RolloutAnswer(Result result) {
        this(result, Optional.empty(), Optional.empty());
    }

    static RolloutAnswer read(AnswerFieldReader in) {
        Result result;
        if (in.has(Field.BUSY)) {
            result = BusyAnswer.read(in);
        } else if (in.has(Field.INVALID)) {
            result = Invalid.read(in);
        } else {
            result = Planned.read(in);
        }
        return new RolloutAnswer(result, in.optionalText(Field.EXPOSURE), in.optionalText(Field.RELEASE));
    }

    @Override
    public JsonObject toJson() {
        return new FieldWriter(result.toJson())
                .text(Field.EXPOSURE, exposure)
                .text(Field.RELEASE, release)
                .toJson();
    }

    /** Returns the JSON of such an answer as commands print it: without the id of the rollout and without the warning. */
    public static JsonObject forOutput(JsonObject answer) {
        JsonObject shown = answer.deepCopy();
        shown.remove(Field.ROLLOUT.key());
        shown.remove(Field.EXPOSURE.key());
        return shown;
    }

    /** What the keeper has done with the request. */
    public sealed interface Result permits BusyAnswer, Invalid, Planned {
        JsonObject toJson();
    }

    /** Manifests are invalid, so nothing was changed. Each problem is one line. */
    public record Invalid(List<String> problems) implements Result {
        static Invalid read(AnswerFieldReader in) {
            return new Invalid(in.texts(Field.INVALID));
        }

        @Override
        public JsonObject toJson() {
            return new FieldWriter().texts(Field.INVALID, problems).toJson();
        }
    }

    /**
     * The keeper has planned these changes.
     *
     * @param remarks messages for the operator
     * @param rollout the id for {@link Request.Progress}; empty after a dry run
     */
    public record Planned(List<Change> changes, List<String> remarks, Optional<String> rollout) implements Result {
        static Planned read(AnswerFieldReader in) {
            return new Planned(
                    in.require(Field.CHANGES).array(Field.CHANGES, Change::read),
                    in.texts(Field.REMARKS),
                    in.optionalText(Field.ROLLOUT));
        }

        @Override
        public JsonObject toJson() {
            return new FieldWriter()
                    .array(Field.CHANGES, changes, Change::toJson)
                    .texts(Field.REMARKS, remarks)
                    .text(Field.ROLLOUT, rollout)
                    .toJson();
        }
    }

    /**
     * The change of one unit.
     *
     * @param action {@code update}, {@code start}, {@code replace} or {@code remove}
     * @param way how or why the keeper does that
     * @param differences what differs in the manifest, one line each
     */
    public record Change(String unit, String action, String way, List<String> differences) {
        static Change read(AnswerFieldReader in) {
            return new Change(
                    in.text(Field.UNIT), in.text(Field.ACTION), in.text(Field.WAY), in.texts(Field.DIFFERENCES));
        }

        JsonObject toJson() {
            return new FieldWriter()
                    .text(Field.UNIT, unit)
                    .text(Field.ACTION, action)
                    .text(Field.WAY, way)
                    .texts(Field.DIFFERENCES, differences)
                    .toJson();
        }
    }
}
