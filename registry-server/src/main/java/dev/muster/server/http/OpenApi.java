// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.core.Limits;
import dev.muster.server.http.json.JsonSchema;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Describes the JSON API as an OpenAPI document. It is derived from the routes and the schema, so it is always complete. */
final class OpenApi {
    private static final Set<HttpMethod> WITH_BODY = Set.of(HttpMethod.POST, HttpMethod.PUT, HttpMethod.PATCH);

    /** The security requirement: a token is optional, because an open cluster needs none. */
    private static final String SECURITY = "[{\"token\": []}, {}]";

    private static final String TOKEN = """
        {"token": {"type": "http", "scheme": "bearer", "description": "See 'muster access token'."}}\
        """;

    private static final String ERROR = """
        {"type": "object", "required": ["code", "message", "hint"], "properties": {
          "code": {"type": "string", "description": "for programs, such as LEASE_UNKNOWN"},
          "kind": {"type": "string", "description": "tells some errors with the same code apart, such as LOCK_NOT_HELD"},
          "message": {"type": "string"},
          "hint": {"type": "string", "description": "the next step"},
          "incarnation": {"type": "integer", "format": "int64", "description": "of the newer process, if there is one"},
          "tryAnotherNode": {"type": "boolean", "description": "this node has no memory now, and another one may"},
          "quota": {"type": "string", "description": "with LIMIT: the quota that is exhausted, if it is one: memory"}}}\
        """;

    private static final String IDEMPOTENCY_KEY = """
        {"name": "Idempotency-Key", "in": "header", "required": false, "schema": {"type": "string", "maxLength": %d},
         "description": "a repeated request with the same key is executed once"}\
        """.formatted(Limits.MAX_REQUEST_KEY_CHARS);

    private static final String LAST_EVENT_ID = """
        {"name": "Last-Event-ID", "in": "header", "required": false, "schema": {"type": "string"},
         "description": "continues a stream of events after the one with this id"}\
        """;

    private final JsonSchema schema = new JsonSchema();

    private OpenApi() {}

    /** Returns the document. {@code version} is the version of this release. */
    static String document(List<ApiRoute> routes, String version) {
        return new OpenApi().write(routes, version).toString();
    }

    private JsonObject write(List<ApiRoute> routes, String version) {
        JsonObject paths = new JsonObject();
        for (ApiRoute route : routes) {
            String path = route.route().path().described();
            if (!paths.has(path)) {
                paths.add(path, new JsonObject());
            }
            paths.getAsJsonObject(path).add(route.route().method().name().toLowerCase(Locale.ROOT), operation(route));
        }
        JsonObject info = new JsonObject();
        info.addProperty("title", "Muster");
        info.addProperty("version", version);
        JsonObject components = new JsonObject();
        JsonObject types = schema.types();
        types.add("Error", JsonParser.parseString(ERROR));
        components.add("schemas", types);
        components.add("securitySchemes", JsonParser.parseString(TOKEN));
        JsonObject document = new JsonObject();
        document.addProperty("openapi", "3.1.0");
        document.add("info", info);
        // Relative to /v1/openapi.json, so that the path of a reverse proxy is kept.
        document.add("servers", JsonParser.parseString("[{\"url\": \"..\"}]"));
        document.add("security", JsonParser.parseString(SECURITY));
        document.add("paths", paths);
        document.add("components", components);
        return document;
    }

    private JsonObject operation(ApiRoute route) {
        Map<String, String> variables = route.route().path().variables();
        boolean withBody = WITH_BODY.contains(route.route().method());
        Set<String> required = JsonSchema.required(route.request());
        JsonArray parameters = new JsonArray();
        JsonObject bodyFields = new JsonObject();
        JsonArray requiredInBody = new JsonArray();
        schema.request(route.request()).forEach((name, type) -> {
            if (variables.containsKey(name)) {
                parameters.add(parameter(variables.getOrDefault(name, name), "path", true, type));
            } else if (!withBody) {
                parameters.add(parameter(name, "query", required.contains(name), type));
            } else {
                bodyFields.add(name, type);
                if (required.contains(name)) {
                    requiredInBody.add(name);
                }
            }
        });
        new TreeMap<>(route.query())
                .forEach((name, description) -> parameters.add(parameter(name, "query", false, text(description))));
        if (!route.route().method().equals(HttpMethod.GET)) {
            parameters.add(JsonParser.parseString(IDEMPOTENCY_KEY));
        }
        if (route.isStream()) {
            parameters.add(JsonParser.parseString(LAST_EVENT_ID));
        }
        JsonObject operation = new JsonObject();
        operation.addProperty("operationId", operationId(route));
        operation.addProperty("summary", route.summary());
        operation.add("parameters", parameters);
        if (!bodyFields.isEmpty()) {
            operation.add("requestBody", body(bodyFields, requiredInBody));
        }
        JsonObject responses = new JsonObject();
        responses.add("200", success(route));
        JsonObject error = new JsonObject();
        error.addProperty("$ref", "#/components/schemas/Error");
        responses.add("default", response("error", error));
        operation.add("responses", responses);
        return operation;
    }

    /**
     * Returns the OpenAPI operation id, built from the HTTP method and the path. The name of the gRPC method would not be unique,
     * because two routes can call the same one.
     */
    private static String operationId(ApiRoute route) {
        return (route.route().method().name().toLowerCase(Locale.ROOT)
                        + route.route().path().text().replace("/v1", ""))
                .replaceAll("\\{(?:\\w+=)?|}", "")
                .replace('/', '-');
    }

    private static JsonObject parameter(String name, String place, boolean isRequired, JsonObject type) {
        JsonObject parameter = new JsonObject();
        parameter.addProperty("name", name);
        parameter.addProperty("in", place);
        parameter.addProperty("required", isRequired);
        if (type.has("description")) {
            parameter.add("description", type.get("description"));
        }
        parameter.add("schema", type);
        return parameter;
    }

    private static JsonObject body(JsonObject fields, JsonArray required) {
        JsonObject type = new JsonObject();
        type.addProperty("type", "object");
        type.add("properties", fields);
        if (!required.isEmpty()) {
            type.add("required", required);
        }
        JsonObject body = content(type);
        body.addProperty("required", !required.isEmpty());
        return body;
    }

    private JsonObject success(ApiRoute route) {
        JsonObject success = response("success", route.response().apply(schema));
        if (route.isStream()) {
            JsonObject events = new JsonObject();
            events.add("schema", text("server-sent events"));
            success.getAsJsonObject("content").add(ServerSentEvents.CONTENT_TYPE, events);
        }
        if (!route.headers().isEmpty()) {
            JsonObject headers = new JsonObject();
            new TreeMap<>(route.headers()).forEach((name, description) -> {
                JsonObject header = new JsonObject();
                header.addProperty("description", description);
                header.add("schema", text(description));
                headers.add(name, header);
            });
            success.add("headers", headers);
        }
        return success;
    }

    private static JsonObject response(String description, JsonObject type) {
        JsonObject response = content(type);
        response.addProperty("description", description);
        return response;
    }

    private static JsonObject content(JsonObject type) {
        JsonObject json = new JsonObject();
        json.add("schema", type);
        JsonObject types = new JsonObject();
        types.add(Response.JSON, json);
        JsonObject content = new JsonObject();
        content.add("content", types);
        return content;
    }

    private static JsonObject text(String description) {
        JsonObject text = new JsonObject();
        text.addProperty("type", "string");
        text.addProperty("description", description);
        return text;
    }
}
