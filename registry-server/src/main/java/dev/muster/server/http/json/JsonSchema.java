// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Describes the JSON form of messages as JSON Schema. Collects the types that occur, so that a document contains each of them
 * once. Not thread-safe.
 */
public final class JsonSchema {
    /** The types whose fields are required in requests as well as in responses. */
    private static final Set<String> COMPLETE = Set.of("Endpoint");

    private final Map<String, JsonObject> types = new TreeMap<>();
    private final Set<String> inRequests = new HashSet<>();

    /** Returns a reference to the schema of a message in responses. */
    public JsonObject reference(Descriptor type) {
        String name = type.getName();
        if (!types.containsKey(name)) {
            JsonObject schema = type("object");
            types.put(name, schema);
            schema.add("properties", properties(type));
            JsonArray required = names(type, JsonField::isAlwaysWritten);
            if (!required.isEmpty()) {
                schema.add("required", required);
            }
        }
        JsonObject reference = new JsonObject();
        reference.addProperty("$ref", "#/components/schemas/" + name);
        return reference;
    }

    /** Returns the schemas of all fields of a request by name. */
    public Map<String, JsonObject> request(Descriptor type) {
        addToRequests(type);
        Map<String, JsonObject> schemas = new LinkedHashMap<>();
        MessageFields.of(type).forEach((name, field) -> schemas.put(name, limited(field)));
        return schemas;
    }

    /** Returns the names of the fields that a request has to contain. */
    public static Set<String> required(Descriptor request) {
        return MessageFields.of(request).entrySet().stream()
                .filter(field -> FieldLimits.isRequired(field.getValue().field()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns all types that were referred to, by name. */
    public JsonObject types() {
        JsonObject all = new JsonObject();
        types.forEach((name, schema) -> {
            if (inRequests.contains(name) && !COMPLETE.contains(name)) {
                schema.remove("required");
            }
            all.add(name, schema);
        });
        return all;
    }

    /**
     * Marks the types that occur in a request. They lose their "required" list, because a request may omit fields that the registry
     * always sends.
     */
    private void addToRequests(Descriptor type) {
        for (JsonField field : MessageFields.of(type).values()) {
            if (field.kind() == JsonField.Kind.OBJECT
                    && inRequests.add(field.field().getMessageType().getName())) {
                addToRequests(field.field().getMessageType());
            }
        }
    }

    private JsonObject properties(Descriptor type) {
        JsonObject properties = new JsonObject();
        MessageFields.of(type).forEach((name, field) -> properties.add(name, limited(field)));
        return properties;
    }

    private static JsonArray names(Descriptor type, Predicate<JsonField> filter) {
        JsonArray names = new JsonArray();
        MessageFields.of(type).forEach((name, field) -> {
            if (filter.test(field)) {
                names.add(name);
            }
        });
        return names;
    }

    private JsonObject limited(JsonField field) {
        JsonObject schema = value(field);
        if (field.isList()) {
            JsonObject array = type("array");
            array.add("items", schema);
            schema = array;
        }
        new TreeMap<>(FieldLimits.of(field.field())).forEach(schema::addProperty);
        return schema;
    }

    private JsonObject value(JsonField field) {
        return switch (field.kind()) {
            case TEXT -> type("string");
            case FLAG -> type("boolean");
            case INTEGER -> integer(field);
            case BITS -> described("string", "16 hexadecimal digits");
            case TIME -> formatted("date-time");
            case BYTES -> formatted("byte");
            case CONSTANT -> constants(field);
            case KEY -> described("string", "a decimal number of up to 128 bits");
            case TOKEN -> described("string", "a decimal number of up to 64 bits");
            case MOMENT -> described("string", "a revision, or a time in the form of RFC 3339");
            case PAIRS -> pairs();
            case OBJECT -> reference(field.field().getMessageType());
        };
    }

    private static JsonObject integer(JsonField field) {
        JsonObject schema = type("integer");
        if (field.field().getType() == FieldDescriptor.Type.SINT64) {
            // A sint64 field can have an unknown value, which is written as null. Other integer fields are never null.
            JsonArray types = new JsonArray();
            types.add("integer");
            types.add("null");
            schema.add("type", types);
        }
        schema.addProperty("format", field.field().getJavaType() == JavaType.LONG ? "int64" : "int32");
        return schema;
    }

    /**
     * Returns the schema of an enum. The values are listed as examples, because a client that refuses unknown ones would break with the
     * next release.
     */
    private static JsonObject constants(JsonField field) {
        JsonArray names = new JsonArray();
        field.field().getEnumType().getValues().stream()
                .filter(value -> value.getNumber() != 0)
                .map(JsonField::constant)
                .forEach(names::add);
        JsonObject schema = described("string", "one of the examples; later releases can add more");
        schema.add("examples", names);
        return schema;
    }

    private static JsonObject pairs() {
        JsonObject schema = type("object");
        schema.add("additionalProperties", type("string"));
        return schema;
    }

    private static JsonObject type(String type) {
        JsonObject schema = new JsonObject();
        schema.addProperty("type", type);
        return schema;
    }

    private static JsonObject formatted(String format) {
        JsonObject schema = type("string");
        schema.addProperty("format", format);
        return schema;
    }

    private static JsonObject described(String type, String description) {
        JsonObject schema = type(type);
        schema.addProperty("description", description);
        return schema;
    }
}
