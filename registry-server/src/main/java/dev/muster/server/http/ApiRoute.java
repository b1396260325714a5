// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.gson.JsonObject;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.muster.server.http.json.JsonSchema;
import dev.muster.server.http.json.MessageWriter;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A call of the JSON API. Immutable.
 *
 * @param rpc the full name of the method that it calls; empty if it calls several
 * @param summary what the call does, in one sentence
 * @param request the type of the request; its fields are the parameters of the call
 * @param response returns the schema of the response
 * @param query further parameters, with a description
 * @param headers the headers of the response that belong to this call, with a description
 * @param isStream whether the call can send server-sent events
 */
record ApiRoute(
        Router.Route route,
        String rpc,
        String summary,
        Descriptor request,
        Function<JsonSchema, JsonObject> response,
        Map<String, String> query,
        Map<String, String> headers,
        boolean isStream) {

    /** Copies the maps. */
    ApiRoute {
        query = Map.copyOf(query);
        headers = Map.copyOf(headers);
    }

    /** Creates a route that returns the response of the method unchanged. */
    static <Q extends Message, R extends Message> ApiRoute of(
            RegistryCalls calls, HttpMethod method, String path, String summary, MethodDescriptor<Q, R> rpc) {
        return of(
                calls,
                method,
                path,
                summary,
                rpc,
                prototype(rpc.getRequestMarshaller()),
                prototype(rpc.getResponseMarshaller()),
                (request, response) -> response);
    }

    /**
     * Creates a route that calls a gRPC method and returns a part of its response.
     *
     * @param base a request with the fields that the route presets; the parameters of the client are added to it
     * @param result the default instance of the message type that {@code view} returns
     * @param view returns the part of the response that the client wants, or throws an error
     */
    static <Q extends Message, R extends Message, V extends Message> ApiRoute of(
            RegistryCalls calls,
            HttpMethod method,
            String path,
            String summary,
            MethodDescriptor<Q, R> rpc,
            Q base,
            V result,
            BiFunction<Q, R, V> view) {
        Router.Handler handler = (exchange, variables) -> {
            Q request = Parameters.of(exchange, variables).toRequest(base);
            calls.unary(
                    rpc,
                    request,
                    exchange,
                    response -> exchange.respond(Response.json(MessageWriter.toJson(view.apply(request, response)))));
        };
        return of(method, path, summary, rpc, result, handler);
    }

    /** Creates a route with its own handler. */
    static <Q extends Message> ApiRoute of(
            HttpMethod method,
            String path,
            String summary,
            MethodDescriptor<Q, ?> rpc,
            Message result,
            Router.Handler handler) {
        return new ApiRoute(
                Router.Route.of(method, path, handler),
                rpc.getFullMethodName(),
                summary,
                prototype(rpc.getRequestMarshaller()).getDescriptorForType(),
                schema -> schema.reference(result.getDescriptorForType()),
                Map.of(),
                Map.of(),
                false);
    }

    /** Creates a route for a {@code GET} that has no counterpart in the protocol. */
    static ApiRoute plain(
            String path,
            String summary,
            Map<String, String> query,
            Function<JsonSchema, JsonObject> response,
            Router.Handler handler) {
        return new ApiRoute(
                Router.Route.of(HttpMethod.GET, path, handler),
                "",
                summary,
                Empty.getDescriptor(),
                response,
                query,
                Map.of(),
                false);
    }

    /** Returns the same route with further parameters, and headers of the response. */
    ApiRoute with(Map<String, String> parameters, Map<String, String> responseHeaders) {
        return new ApiRoute(route, rpc, summary, request, response, parameters, responseHeaders, isStream);
    }

    /** Returns the same route, which can also send server-sent events. */
    ApiRoute withStream() {
        return new ApiRoute(route, rpc, summary, request, response, query, headers, true);
    }

    private static <T extends Message> T prototype(MethodDescriptor.Marshaller<T> marshaller) {
        T prototype = ((PrototypeMarshaller<T>) marshaller).getMessagePrototype();
        if (prototype == null) {
            throw new IllegalArgumentException("a method without a schema");
        }
        return prototype;
    }
}
