// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Incidents from the keeper's journal, the newest last.
 *
 * @param bundle only for {@link Request.Incident}: the directory of the bundle, or an empty text if there is none
 */
public record IncidentList(List<Entry> incidents, Optional<String> bundle) implements Answer {
    static IncidentList read(AnswerFieldReader in) {
        return new IncidentList(
                in.require(Field.INCIDENTS).array(Field.INCIDENTS, Entry::read), in.optionalText(Field.BUNDLE));
    }

    @Override
    public JsonObject toJson() {
        return new FieldWriter()
                .array(Field.INCIDENTS, incidents, Entry::toJson)
                .text(Field.BUNDLE, bundle)
                .toJson();
    }

    /**
     * One incident.
     *
     * @param number the sequence number in the journal
     * @param id groups related incidents
     * @param atMillis the time in epoch milliseconds
     * @param type the name of an {@code IncidentType}, also of a later release
     * @param namespace with {@code service} and {@code instance}, the key of the unit's instance if it is registered
     * @param text a description for operators
     * @param fields facts for programs
     */
    public record Entry(
            Optional<Long> number,
            String id,
            Optional<Long> atMillis,
            String type,
            String unit,
            Optional<String> namespace,
            Optional<String> service,
            Optional<String> instance,
            String text,
            Optional<Map<String, String>> fields) {
        static Entry read(AnswerFieldReader in) {
            return new Entry(
                    in.number(Field.NUMBER),
                    in.text(Field.ID),
                    in.number(Field.AT_MILLIS),
                    in.text(Field.TYPE),
                    in.text(Field.UNIT),
                    in.optionalText(Field.NAMESPACE),
                    in.optionalText(Field.SERVICE),
                    in.optionalText(Field.INSTANCE),
                    in.text(Field.TEXT),
                    in.textMap(Field.FIELDS));
        }

        JsonObject toJson() {
            FieldWriter out = new FieldWriter()
                    .number(Field.NUMBER, number)
                    .text(Field.ID, id)
                    .number(Field.AT_MILLIS, atMillis)
                    .text(Field.TYPE, type)
                    .text(Field.UNIT, unit)
                    .text(Field.NAMESPACE, namespace)
                    .text(Field.SERVICE, service)
                    .text(Field.INSTANCE, instance)
                    .text(Field.TEXT, text);
            fields.ifPresent(values -> out.map(Field.FIELDS, values, JsonPrimitive::new));
            return out.toJson();
        }
    }
}
