// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * The releases of a manifest on this host, the newest first.
 *
 * @param previous the release to which a rollback would return
 */
public record ReleaseList(List<Entry> releases, Optional<String> previous) implements HistoryAnswer {
    static ReleaseList read(AnswerFieldReader in) {
        return new ReleaseList(
                in.require(Field.RELEASES).array(Field.RELEASES, Entry::read), in.optionalText(Field.PREVIOUS));
    }

    @Override
    public JsonObject toJson() {
        return new FieldWriter()
                .array(Field.RELEASES, releases, Entry::toJson)
                .text(Field.PREVIOUS, previous)
                .toJson();
    }

    /**
     * One release.
     *
     * @param release its id
     * @param state a word that the help of {@code muster keeper history} explains
     * @param atMillis its time in epoch milliseconds
     * @param version the version in its manifest; empty if there is none
     * @param cause why it has failed; otherwise empty
     * @param attribution who has deployed it, and its label
     */
    public record Entry(
            String release,
            String state,
            Optional<Long> atMillis,
            String version,
            String cause,
            Attribution attribution) {
        static Entry read(AnswerFieldReader in) {
            return new Entry(
                    in.text(Field.RELEASE),
                    in.text(Field.STATE),
                    in.number(Field.AT_MILLIS),
                    in.text(Field.VERSION),
                    in.text(Field.CAUSE),
                    new Attribution(in.text(Field.BY), in.text(Field.LABEL)));
        }

        JsonObject toJson() {
            return new FieldWriter()
                    .text(Field.RELEASE, release)
                    .text(Field.STATE, state)
                    .number(Field.AT_MILLIS, atMillis)
                    .text(Field.VERSION, version)
                    .text(Field.CAUSE, cause)
                    .textIfAny(Field.BY, attribution.by())
                    .textIfAny(Field.LABEL, attribution.label())
                    .toJson();
        }
    }
}
