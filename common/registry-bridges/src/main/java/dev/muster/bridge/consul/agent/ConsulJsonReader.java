// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import dev.muster.config.DurationText;
import dev.muster.config.Spelling;
import dev.muster.core.Rejection;
import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Reads a JSON object of a request as Consul does: the case of a name and underscores in it do not matter, and null, an empty text
 * and zero mean that a field is absent. Not thread-safe.
 *
 * @param path the prefix for the names of the object's fields in error messages
 */
record ConsulJsonReader(String path, JsonObject object) {
    /** Longer names are not checked for misspellings, because none of them is close to a field name of Consul. */
    private static final int MAX_NAME_CHARS = 45;

    /** Reads the body of a request. */
    static ConsulJsonReader parse(String body) {
        try {
            JsonReader reader = new JsonReader(new StringReader(body));
            reader.setStrictness(Strictness.STRICT);
            JsonElement json = JsonParser.parseReader(reader);
            if (json.isJsonObject()) {
                return new ConsulJsonReader("", json.getAsJsonObject());
            }
        } catch (JsonParseException malformed) {
            // Reported below, like JSON that is not an object.
        }
        throw Rejection.invalid("the body", body, "a JSON object");
    }

    /**
     * Describes the first field that is probably misspelt: it has a value, and its name is close to that of a known field that is
     * missing.
     *
     * @param known the fields that Consul has in this object
     */
    Optional<String> misspelling(List<String> known) {
        List<String> plain = known.stream().map(ConsulJsonReader::plain).toList();
        for (String given : object.keySet()) {
            String name = plain(given);
            if (name.length() > MAX_NAME_CHARS || plain.contains(name)) {
                continue;
            }
            String nearest = Spelling.nearest(name, plain);
            String meant = known.get(plain.indexOf(nearest));
            if (3 * Spelling.distance(name, nearest) <= name.length() && has(name) && !has(meant)) {
                return Optional.of(Rejection.quote(path + given) + " is ignored (did you mean " + meant + "?)");
            }
        }
        return Optional.empty();
    }

    private static String plain(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    /** Whether the field has a value. */
    boolean has(String name) {
        JsonElement value = value(name);
        if (value.isJsonPrimitive()) {
            return !value.getAsString().isEmpty();
        }
        return value.isJsonArray() ? !value.getAsJsonArray().isEmpty() : !value.isJsonNull();
    }

    Optional<String> text(String name) {
        return Optional.of(text(path + name, value(name))).filter(text -> !text.isEmpty());
    }

    boolean isTrue(String name) {
        return text(name).orElse("").equals("true");
    }

    /** Returns a whole number from 1 to the maximum. */
    Optional<Integer> number(String name, int max) {
        return text(name).filter(text -> !text.equals("0")).map(text -> {
            if (!text.matches("[1-9][0-9]{0,8}") || Integer.parseInt(text) > max) {
                throw Rejection.invalid(path + name, text, "a number from 1 to " + max);
            }
            return Integer.valueOf(text);
        });
    }

    /** Returns a duration, which is a text with units or a number of nanoseconds. */
    Optional<Duration> duration(String name) {
        return text(name)
                .map(text -> DurationText.parse(
                                text.equals("0")
                                                || value(name)
                                                        .getAsJsonPrimitive()
                                                        .isNumber()
                                        ? text + "ns"
                                        : text)
                        .orElseThrow(() -> Rejection.invalid(path + name, text, "a duration, such as 30s or 5m")))
                .filter(duration -> !duration.isZero());
    }

    /** Returns an inner object; an empty one if it is absent. */
    ConsulJsonReader object(String name) {
        return object(path + name, value(name));
    }

    List<ConsulJsonReader> objects(String name) {
        return list(name, ConsulJsonReader::object);
    }

    List<String> texts(String name) {
        return list(name, ConsulJsonReader::text);
    }

    /** Returns the fields of an object whose names the client chooses, and whose values are texts. */
    Map<String, String> asTexts() {
        return map(ConsulJsonReader::text);
    }

    /** Returns the fields of an object whose names the client chooses, and whose values are objects. */
    Map<String, ConsulJsonReader> asObjects() {
        return map(ConsulJsonReader::object);
    }

    private <T> List<T> list(String name, BiFunction<String, JsonElement, T> element) {
        JsonElement value = value(name);
        if (value.isJsonNull()) {
            return List.of();
        }
        if (!value.isJsonArray()) {
            throw Rejection.invalid(path + name, value.toString(), "a list");
        }
        return value.getAsJsonArray().asList().stream()
                .map(item -> element.apply(path + name, item))
                .toList();
    }

    private <T> Map<String, T> map(BiFunction<String, JsonElement, T> element) {
        Map<String, T> map = new TreeMap<>();
        object.asMap().forEach((name, value) -> map.put(name, element.apply(path + name, value)));
        return map;
    }

    private static ConsulJsonReader object(String field, JsonElement value) {
        if (!value.isJsonNull() && !value.isJsonObject()) {
            throw Rejection.invalid(field, value.toString(), "an object");
        }
        return new ConsulJsonReader(field + ".", value.isJsonNull() ? new JsonObject() : value.getAsJsonObject());
    }

    private static String text(String field, JsonElement value) {
        if (!value.isJsonNull() && !value.isJsonPrimitive()) {
            throw Rejection.invalid(field, value.toString(), "a text or a number");
        }
        return value.isJsonNull() ? "" : value.getAsString();
    }

    /** Returns the value of a field, ignoring case and underscores. Of several matching fields, the last one counts. */
    private JsonElement value(String name) {
        return object.entrySet().stream()
                .filter(field -> field.getKey().replace("_", "").equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .reduce(JsonNull.INSTANCE, (earlier, later) -> later);
    }
}
