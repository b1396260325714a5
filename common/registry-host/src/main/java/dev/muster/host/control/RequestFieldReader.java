// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.Optional;

/** Reads the fields of a request. A value of the wrong type throws a {@link RefusalException} that names the field. */
final class RequestFieldReader {
    private final JsonObject json;

    /** Parses a line from the socket. */
    RequestFieldReader(String line) {
        try {
            json = JsonParser.parseString(line).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException e) {
            throw new RefusalException("not a command (expected: one JSON object on one line)", e);
        }
    }

    /** Returns a required string. */
    String text(Field field) {
        JsonElement value = json.get(field.key());
        if (value == null || !value.isJsonPrimitive()) {
            throw new RefusalException(field.key() + ": missing (expected: a text)");
        }
        return value.getAsString();
    }

    Optional<String> optionalText(Field field) {
        return json.has(field.key()) ? Optional.of(text(field)) : Optional.empty();
    }

    /** Returns whether the field is {@code true} or {@code "true"}. */
    boolean flag(Field field) {
        return optionalText(field).orElse("").equals("true");
    }

    long number(Field field, long defaultValue) {
        JsonElement value = json.get(field.key());
        if (value == null) {
            return defaultValue;
        }
        try {
            return value.getAsLong();
        } catch (NumberFormatException | UnsupportedOperationException | IllegalStateException e) {
            throw new RefusalException(field.key() + ": " + value + " (expected: a number)", e);
        }
    }
}
