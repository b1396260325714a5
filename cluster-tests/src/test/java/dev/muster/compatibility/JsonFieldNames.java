// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Set;
import java.util.TreeSet;

/** Lists the fields of a JSON document with their types, for example {@code .nodes[].term: number}. Stateless. */
final class JsonFieldNames {
    private JsonFieldNames() {}

    static Set<String> of(JsonElement document) {
        Set<String> names = new TreeSet<>();
        add(names, "", document);
        return names;
    }

    private static void add(Set<String> names, String path, JsonElement value) {
        if (value instanceof JsonObject object) {
            object.entrySet().forEach(field -> add(names, path + "." + field.getKey(), field.getValue()));
        } else if (value instanceof JsonArray array) {
            array.forEach(item -> add(names, path + "[]", item));
        } else if (value instanceof JsonPrimitive primitive) {
            names.add(path + ": " + type(primitive));
        }
    }

    static String type(JsonElement element) {
        if (element instanceof JsonPrimitive value) {
            return value.isString() ? "string" : value.isNumber() ? "number" : "boolean";
        }
        return element.isJsonArray() ? "array" : element.isJsonObject() ? "object" : "null";
    }
}
