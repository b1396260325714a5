// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the fields of an answer. JSON's null counts as omitted. A value of the wrong type throws a {@link JsonParseException}. */
final class AnswerFieldReader {
    private final JsonObject json;

    AnswerFieldReader(JsonObject json) {
        this.json = json;
    }

    boolean has(Field field) {
        return value(field) != null;
    }

    /** Returns this reader, or throws a {@link JsonParseException} if the field is omitted. */
    AnswerFieldReader require(Field field) {
        if (!has(field)) {
            throw new JsonParseException(field.key() + ": missing");
        }
        return this;
    }

    /** Returns a string; empty if it is omitted. */
    String text(Field field) {
        return optionalText(field).orElse("");
    }

    Optional<String> optionalText(Field field) {
        JsonElement value = value(field);
        return value == null ? Optional.empty() : Optional.of(asText(field, value));
    }

    Optional<Long> number(Field field) {
        JsonElement value = value(field);
        return value == null ? Optional.empty() : Optional.of(asNumber(field, value));
    }

    Optional<Boolean> flag(Field field) {
        JsonElement value = value(field);
        if (value == null) {
            return Optional.empty();
        }
        if (value instanceof JsonPrimitive flag && flag.isBoolean()) {
            return Optional.of(flag.getAsBoolean());
        }
        throw wrongType(field, "true or false");
    }

    /** Returns an array of strings; empty if it is omitted. */
    List<String> texts(Field field) {
        List<String> texts = new ArrayList<>();
        for (JsonElement element : elements(field)) {
            texts.add(asText(field, element));
        }
        return List.copyOf(texts);
    }

    /** Returns an array of objects; empty if it is omitted. */
    <T> List<T> array(Field field, Function<AnswerFieldReader, T> mapping) {
        List<T> values = new ArrayList<>();
        for (JsonElement element : elements(field)) {
            values.add(mapping.apply(new AnswerFieldReader(asObject(field, element))));
        }
        return List.copyOf(values);
    }

    <T> Optional<List<T>> optionalArray(Field field, Function<AnswerFieldReader, T> mapping) {
        return has(field) ? Optional.of(array(field, mapping)) : Optional.empty();
    }

    <T> Optional<T> object(Field field, Function<AnswerFieldReader, T> mapping) {
        JsonElement value = value(field);
        return value == null
                ? Optional.empty()
                : Optional.of(mapping.apply(new AnswerFieldReader(asObject(field, value))));
    }

    Optional<Map<String, String>> textMap(Field field) {
        return map(field, value -> asText(field, value));
    }

    Optional<Map<String, Integer>> integerMap(Field field) {
        return map(field, value -> (int) asNumber(field, value));
    }

    private <T> Optional<Map<String, T>> map(Field field, Function<JsonElement, T> mapping) {
        JsonElement value = value(field);
        if (value == null) {
            return Optional.empty();
        }
        Map<String, T> values = new LinkedHashMap<>();
        for (Map.Entry<String, JsonElement> entry : asObject(field, value).entrySet()) {
            if (!entry.getValue().isJsonNull()) {
                values.put(entry.getKey(), mapping.apply(entry.getValue()));
            }
        }
        return Optional.of(Collections.unmodifiableMap(values));
    }

    private @Nullable JsonElement value(Field field) {
        JsonElement value = json.get(field.key());
        return value == null || value.isJsonNull() ? null : value;
    }

    private List<JsonElement> elements(Field field) {
        JsonElement value = value(field);
        if (value == null) {
            return List.of();
        }
        if (value instanceof JsonArray array) {
            return array.asList();
        }
        throw wrongType(field, "an array");
    }

    private static String asText(Field field, JsonElement value) {
        if (value.isJsonPrimitive()) {
            return value.getAsString();
        }
        throw wrongType(field, "a text");
    }

    private static long asNumber(Field field, JsonElement value) {
        if (value instanceof JsonPrimitive number && number.isNumber()) {
            return number.getAsLong();
        }
        throw wrongType(field, "a number");
    }

    private static JsonObject asObject(Field field, JsonElement value) {
        if (value instanceof JsonObject object) {
            return object;
        }
        throw wrongType(field, "an object");
    }

    private static JsonParseException wrongType(Field field, String expected) {
        return new JsonParseException(field.key() + ": another type (expected: " + expected + ")");
    }
}
