// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.core.Rejection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the fields of an instance that a client sends. Clients write numbers and truth values as such or as text. */
record PostedFields(JsonObject object) {
    private static final char ATTRIBUTE = '@';

    /** Returns the text of a field; empty if it is absent, null or blank. */
    Optional<String> text(String name) {
        return text(name, object.get(name));
    }

    private static Optional<String> text(String name, JsonElement value) {
        if (value == null || value.isJsonNull()) {
            return Optional.empty();
        }
        if (!value.isJsonPrimitive()) {
            throw Rejection.invalid("instance." + name, value.toString(), "a text or a number");
        }
        return Optional.of(value.getAsString()).filter(text -> !text.isBlank());
    }

    /** Returns an inner object; an empty one if it is absent. */
    PostedFields object(String name) {
        JsonElement value = object.get(name);
        return new PostedFields(value != null && value.isJsonObject() ? value.getAsJsonObject() : new JsonObject());
    }

    /** Returns a port if the client has enabled it: {@code {"$": 8080, "@enabled": "true"}}. */
    Optional<Integer> port(String name) {
        PostedFields port = object(name);
        return port.text("@enabled").orElse("false").equals("true")
                ? port.text("$").map(text -> number(name, text))
                : Optional.empty();
    }

    Optional<Integer> number(String name) {
        return text(name).map(text -> number(name, text));
    }

    private static int number(String name, String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw Rejection.invalid("instance." + name, text, "a number");
        }
    }

    /** Returns a time in milliseconds since 1970. */
    Optional<Long> time(String name) {
        return text(name).map(text -> {
            try {
                return Long.valueOf(text);
            } catch (NumberFormatException e) {
                throw Rejection.invalid("instance." + name, text, "milliseconds since 1970");
            }
        });
    }

    /** Returns all fields with text. Leaves out type names, which Java clients add. */
    Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        for (String name : object.keySet()) {
            if (name.isEmpty() || name.charAt(0) != ATTRIBUTE) {
                text(name).ifPresent(text -> texts.put(name, text));
            }
        }
        return texts;
    }
}
