// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import dev.muster.core.Rejection;
import dev.muster.server.http.json.MessageReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The parameters of a request: the variables of the path, the query and the fields of the JSON body. All have the names of
 * the request's fields. Confined to one thread.
 */
final class Parameters {
    private final JsonObject fields;
    private final List<String> taken = new ArrayList<>();

    private Parameters(JsonObject fields) {
        this.fields = fields;
    }

    static Parameters of(Exchange exchange, Map<String, String> variables) {
        return of(exchange.body(), exchange.parameters(), variables);
    }

    static Parameters of(String body, Map<String, List<String>> query, Map<String, String> variables) {
        JsonObject fields = MessageReader.parse(body);
        query.forEach((name, values) -> add(fields, name, String.join(",", values)));
        variables.forEach((name, value) -> add(fields, name, value));
        return new Parameters(fields);
    }

    private static void add(JsonObject fields, String name, String value) {
        JsonElement other = fields.get(name);
        if (other != null && !(other.isJsonPrimitive() && other.getAsString().equals(value))) {
            throw Rejection.invalid(name, other.toString(), "the same value as in the URL, " + value + ", or none");
        }
        fields.addProperty(name, value);
    }

    /** Removes a parameter that is not a field of the request, and parses its value. */
    <T> Optional<T> take(String name, Function<String, T> parser) {
        taken.add(name);
        JsonElement value = fields.remove(name);
        if (value == null) {
            return Optional.empty();
        }
        String text = value.isJsonPrimitive() ? value.getAsString() : value.toString();
        try {
            return Optional.of(parser.apply(text));
        } catch (IllegalArgumentException e) {
            throw Rejection.invalid(name, text, String.valueOf(e.getMessage()));
        }
    }

    /** Returns a copy of {@code base} in which these parameters are set as fields. */
    // Justification: a builder creates messages of the type that created it.
    @SuppressWarnings("unchecked")
    <Q extends Message> Q toRequest(Q base) {
        Message.Builder request = base.toBuilder();
        MessageReader.read(fields, request, taken.toArray(String[]::new));
        return (Q) request.build();
    }
}
