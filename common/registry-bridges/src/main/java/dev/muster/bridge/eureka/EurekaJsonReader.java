// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.core.Rejection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the fields of an instance that a client sends. Clients write numbers and booleans as JSON values or as strings. */
record EurekaJsonReader(JsonObject object) {
    private static final char ATTRIBUTE = '@';

    /** Returns the text of a field; empty if it is absent, null or blank. */
    Optional<String> text(String name) {
        return anyText(name).filter(text -> !text.isBlank());
    }

    private Optional<String> anyText(String name) {
        JsonElement value = object.get(name);
        if (value == null || value.isJsonNull()) {
            return Optional.empty();
        }
        if (!value.isJsonPrimitive()) {
            throw Rejection.invalid("instance." + name, value.toString(), "a text or a number");
        }
        return Optional.of(value.getAsString());
    }

    /** Returns an inner object; an empty one if it is absent. */
    EurekaJsonReader object(String name) {
        JsonElement value = object.get(name);
        return new EurekaJsonReader(value != null && value.isJsonObject() ? value.getAsJsonObject() : new JsonObject());
    }

    /** Returns a port, written as {@code {"$": 8080, "@enabled": "true"}} or as a number; empty if it is absent or 0. */
    Optional<Integer> port(String name) {
        Optional<String> port =
                object.get(name) instanceof JsonObject ? object(name).text("$") : text(name);
        return port.map(text -> number(name, text)).filter(number -> number != 0);
    }

    /** Returns whether a port is enabled; empty if the client does not say it. */
    Optional<Boolean> isEnabled(String port) {
        return object(port).text("@enabled").map(Boolean::valueOf);
    }

    /** Returns a number without its fraction. */
    Optional<Integer> number(String name) {
        return text(name).map(text -> number(name, text));
    }

    private static int number(String name, String text) {
        try {
            return Integer.parseInt(text.replaceFirst("\\.\\d+$", ""));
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

    /** Returns all fields that are not null. Leaves out type names, which Java clients add. */
    Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        for (String name : object.keySet()) {
            if (name.isEmpty() || name.charAt(0) != ATTRIBUTE) {
                anyText(name).ifPresent(text -> texts.put(name, text));
            }
        }
        return texts;
    }
}
