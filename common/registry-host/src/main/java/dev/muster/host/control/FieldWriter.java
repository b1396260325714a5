// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Builds the JSON object of a request or an answer. Fields keep the order of the calls, and an empty Optional writes none. Not thread-safe. */
final class FieldWriter {
    private final JsonObject json;

    FieldWriter() {
        this(new JsonObject());
    }

    /** Adds fields to this object. */
    FieldWriter(JsonObject json) {
        this.json = json;
    }

    FieldWriter text(Field field, String value) {
        return add(field, new JsonPrimitive(value));
    }

    FieldWriter text(Field field, Optional<String> value) {
        return value.isPresent() ? text(field, value.get()) : this;
    }

    FieldWriter number(Field field, long value) {
        return add(field, new JsonPrimitive(value));
    }

    FieldWriter number(Field field, Optional<Long> value) {
        return value.isPresent() ? number(field, value.get()) : this;
    }

    FieldWriter flag(Field field, boolean value) {
        return add(field, new JsonPrimitive(value));
    }

    FieldWriter flag(Field field, Optional<Boolean> value) {
        return value.isPresent() ? flag(field, value.get()) : this;
    }

    FieldWriter flagIfSet(Field field, boolean value) {
        return value ? flag(field, true) : this;
    }

    FieldWriter texts(Field field, List<String> values) {
        return array(field, values, JsonPrimitive::new);
    }

    <T> FieldWriter array(Field field, List<T> values, Function<T, JsonElement> mapping) {
        JsonArray array = new JsonArray(values.size());
        for (T value : values) {
            array.add(mapping.apply(value));
        }
        return add(field, array);
    }

    <T> FieldWriter map(Field field, Map<String, T> values, Function<T, JsonElement> mapping) {
        JsonObject object = new JsonObject();
        values.forEach((name, value) -> object.add(name, mapping.apply(value)));
        return add(field, object);
    }

    FieldWriter add(Field field, JsonElement value) {
        json.add(field.key(), value);
        return this;
    }

    JsonObject toJson() {
        return json;
    }

    /** Omits an empty text. */
    FieldWriter textIfAny(Field field, String value) {
        return value.isEmpty() ? this : text(field, value);
    }
}
