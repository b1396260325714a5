// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the HTTP API of a running node: the calls with their parameters, and the fields and constants of all types. They are
 * in the OpenAPI document of the node. The responses of some calls have no type with a name there; their fields are the fields
 * of an actual response.
 */
final class HttpApi {
    private static final String DOCUMENT = "/v1/openapi.json";
    /** Paths for monitoring systems, which the document does not contain. */
    private static final List<String> MONITORING = List.of("/livez", "/metrics", "/readyz");
    /** The status of a node is a type of the document. */
    private static final String STATUS_OF_A_NODE = ".status.";
    /** The field with the constants of a type. The list is open. */
    private static final String CONSTANTS = "examples";
    /** The type of a number that can be unknown, besides its own. */
    private static final String UNKNOWN_VALUE = "null";

    private static final String REFERENCE = "$ref";
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

    private final String address;
    private final Set<String> names = new TreeSet<>();

    private HttpApi(String address) {
        this.address = address;
    }

    /** Prints the names. Argument: the HTTP port of a node, as host:port. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        names(arguments[0]).forEach(System.out::println);
    }

    /** Returns the names. {@code address} is the HTTP port of a node, as host:port. */
    static Set<String> names(String address) throws IOException, InterruptedException {
        HttpApi api = new HttpApi(address);
        for (String path : MONITORING) {
            // A probe of a slow node returns 503.
            if (api.get(path).statusCode() != 404) {
                api.names.add("GET " + path);
            }
        }
        api.addDocument(api.json(DOCUMENT).getAsJsonObject());
        return api.names;
    }

    /** Numbers the variables of a path, because clients do not send their names. */
    static String withoutVariableNames(String name) {
        String numbered = name;
        int number = 0;
        for (MatchResult variable : VARIABLE.matcher(name).results().toList()) {
            number++;
            numbered = numbered.replace(variable.group(), "{" + number + "}")
                    .replace(" " + variable.group(1) + ": ", " {" + number + "}: ");
        }
        return numbered;
    }

    private void addDocument(JsonObject document) throws IOException, InterruptedException {
        names.add("GET " + DOCUMENT);
        JsonObject paths = object(document, "paths");
        for (String path : paths.keySet()) {
            for (String method : object(paths, path).keySet()) {
                addCall(method.toUpperCase(Locale.ROOT), path, object(paths, path, method));
            }
        }
        JsonObject types = object(document, "components", "schemas");
        types.keySet().forEach(type -> addFields(type + ".", object(types, type, "properties")));
    }

    private void addCall(String method, String path, JsonObject call) throws IOException, InterruptedException {
        String name = method + " " + path;
        names.add(name);
        for (JsonElement each : call.getAsJsonArray("parameters")) {
            JsonObject parameter = each.getAsJsonObject();
            addTypes(name + " " + parameter.get("name").getAsString(), object(parameter, "schema"));
        }
        addFields(name + " ", object(call, "requestBody", "content", "application/json", "schema", "properties"));
        JsonObject response = object(call, "responses", "200", "content", "application/json", "schema");
        if (!response.has(REFERENCE)) {
            JsonFieldNames.of(json(path)).stream()
                    .filter(field -> !field.contains(STATUS_OF_A_NODE))
                    .forEach(field -> names.add(name + " returns " + field));
        } else {
            addTypes(name + " returns", response);
        }
    }

    private void addFields(String prefix, JsonObject fields) {
        fields.keySet().forEach(field -> addTypes(prefix + field, object(fields, field)));
    }

    private void addTypes(String name, JsonObject schema) {
        types(schema).forEach(type -> names.add(name + ": " + type));
    }

    /** Returns the type of a value, or all constants that it can be. */
    private static Stream<String> types(JsonObject schema) {
        if (schema.has(REFERENCE)) {
            String type = schema.get(REFERENCE).getAsString();
            return Stream.of(type.substring(type.lastIndexOf('/') + 1));
        }
        if (schema.has("items")) {
            return types(object(schema, "items")).map(type -> type + "[]");
        }
        if (schema.has(CONSTANTS)) {
            return strings(schema.get(CONSTANTS));
        }
        String format = schema.has("format") ? " " + schema.get("format").getAsString() : "";
        return strings(schema.get("type"))
                .filter(type -> !type.equals(UNKNOWN_VALUE))
                .map(type -> type + format);
    }

    /** Returns the strings of a list, or a single one. */
    private static Stream<String> strings(JsonElement element) {
        return element.isJsonArray()
                ? element.getAsJsonArray().asList().stream().map(JsonElement::getAsString)
                : Stream.of(element.getAsString());
    }

    /** Returns the object at the path, or an empty one. */
    private static JsonObject object(JsonObject root, String... path) {
        JsonObject object = root;
        for (String name : path) {
            object = object.has(name) ? object.getAsJsonObject(name) : new JsonObject();
        }
        return object;
    }

    private JsonElement json(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = get(path);
        if (response.statusCode() != 200) {
            throw new IllegalStateException(
                    "GET " + path + ": " + response.statusCode() + " " + response.body() + " (expected: status 200)");
        }
        return JsonParser.parseString(response.body());
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + address + path)).build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }
}
