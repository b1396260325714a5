// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares two answers to one request, field by field. */
final class FieldDiff {
    /** They describe the transfer, not the answer. */
    private static final Set<String> TRANSPORT_HEADERS =
            Set.of("connection", "content-length", "date", "keep-alive", "transfer-encoding");

    private final Protocol protocol;
    private final String step;
    private final Request request;
    private final List<Difference> found = new ArrayList<>();

    private FieldDiff(Protocol protocol, String step, Request request) {
        this.protocol = protocol;
        this.step = step;
        this.request = request;
    }

    /** Returns the differences. If the status differs, that is the only one. So is an object or array that one side lacks. */
    static List<Difference> of(Protocol protocol, String step, Request request, Answer original, Answer muster) {
        FieldDiff diff = new FieldDiff(protocol, step, request);
        diff.compare("status", new JsonPrimitive(original.status()), new JsonPrimitive(muster.status()));
        if (diff.found.isEmpty()) {
            diff.compare("header", headers(original), headers(muster));
            diff.compare("body", protocol.body(original), protocol.body(muster));
        }
        return diff.found;
    }

    private static JsonObject headers(Answer answer) {
        JsonObject headers = new JsonObject();
        answer.headers().forEach(headers::addProperty);
        TRANSPORT_HEADERS.forEach(headers::remove);
        return headers;
    }

    private void compare(String field, @Nullable JsonElement original, @Nullable JsonElement muster) {
        if ((original instanceof JsonObject && muster instanceof JsonObject)
                || (original instanceof JsonArray && muster instanceof JsonArray)) {
            Map<String, JsonElement> theirs = children(field, original);
            Map<String, JsonElement> ours = children(field, muster);
            Set<String> names = new TreeSet<>(theirs.keySet());
            names.addAll(ours.keySet());
            names.forEach(name -> compare(name, theirs.get(name), ours.get(name)));
        } else if (!text(field, original).equals(text(field, muster))) {
            found.add(new Difference(step, request, field, text(field, original), text(field, muster)));
        }
    }

    private Map<String, JsonElement> children(String field, @Nullable JsonElement parent) {
        Map<String, JsonElement> children = new TreeMap<>();
        if (parent instanceof JsonObject object) {
            object.asMap().forEach((name, value) -> children.put(field + "." + name, value));
        } else if (parent instanceof JsonArray array) {
            for (JsonElement item : array) {
                String key = protocol.key(field, item).orElse(Integer.toString(children.size()));
                // An item that is listed twice must not hide behind the first one.
                while (children.putIfAbsent(field + "[" + key + "]", item) != null) {
                    key += "'";
                }
            }
        }
        return children;
    }

    private String text(String field, @Nullable JsonElement value) {
        if (value instanceof JsonPrimitive primitive && protocol.varies(field)) {
            return primitive.isString() ? "a string" : primitive.isNumber() ? "a number" : "a boolean";
        }
        return value == null ? Difference.ABSENT : value.toString();
    }
}
