// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.gson.JsonObject;
import dev.muster.v1.Error;
import dev.muster.v1.ErrorKind;
import dev.muster.v1.Reason;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Locale;

/** Creates the responses for errors: {@code {"code": …, "message": …, "hint": …}}. Stateless. */
final class ErrorBody {
    private static final String REASON_PREFIX = "REASON_";
    private static final String KIND_PREFIX = "ERROR_KIND_";
    private static final String DOCUMENTATION = "GET /v1/openapi.json describes all calls";

    private ErrorBody() {}

    /** Returns an error of the registry as JSON. */
    static String json(Error error) {
        // NOT_LEADER is reported as UNAVAILABLE, because HTTP clients do not look for the leader.
        Reason reason = error.getReason() == Reason.REASON_NOT_LEADER ? Reason.REASON_UNAVAILABLE : error.getReason();
        JsonObject body = body(reason.name().substring(REASON_PREFIX.length()), ErrorText.of(error), hint(error));
        addKind(body, error.getKind());
        if (error.getIncarnation() != 0) {
            body.addProperty("incarnation", error.getIncarnation());
        }
        if (!error.getQuota().isEmpty()) {
            body.addProperty("quota", error.getQuota());
        }
        if (error.getTryAnotherNode()) {
            body.addProperty("tryAnotherNode", true);
        }
        return body.toString();
    }

    /** Returns the response for an error of the registry. */
    static Response of(Error error) {
        Response response = Response.json(status(error), json(error));
        return switch (error.getReason()) {
            case REASON_UNAUTHENTICATED -> response.withHeader(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
            case REASON_NOT_LEADER, REASON_UNAVAILABLE, REASON_TOO_OLD -> retryAfter(response, 1);
            default ->
                error.getRetryAfterMillis() == 0
                        ? response
                        : retryAfter(response, seconds(error.getRetryAfterMillis()));
        };
    }

    /** Returns the response for a request that is not valid HTTP, or that no route accepts. */
    static Response of(HttpResponseStatus status, String message) {
        String code = status.reasonPhrase().toUpperCase(Locale.ROOT).replace(' ', '_');
        return Response.json(status, body(code, message, DOCUMENTATION).toString());
    }

    /** Returns the 403 response for a request that is refused because of its origin, regardless of the caller. */
    static Response refused(String message, String hint) {
        JsonObject body = body(Reason.REASON_PERMISSION_DENIED.name().substring(REASON_PREFIX.length()), message, hint);
        addKind(body, ErrorKind.ERROR_KIND_FOREIGN_ORIGIN);
        return Response.json(HttpResponseStatus.FORBIDDEN, body.toString());
    }

    private static void addKind(JsonObject body, ErrorKind kind) {
        if (kind != ErrorKind.ERROR_KIND_UNSPECIFIED) {
            body.addProperty("kind", kind.name().substring(KIND_PREFIX.length()));
        }
    }

    private static JsonObject body(String code, String message, String hint) {
        JsonObject body = new JsonObject();
        body.addProperty("code", code);
        body.addProperty("message", message);
        body.addProperty("hint", hint);
        return body;
    }

    private static Response retryAfter(Response response, int seconds) {
        return response.withHeader(HttpHeaderNames.RETRY_AFTER, Integer.toString(seconds));
    }

    private static int seconds(int millis) {
        return (millis + 999) / 1_000;
    }

    private static HttpResponseStatus status(Error error) {
        return switch (error.getReason()) {
            case REASON_INVALID -> HttpResponseStatus.BAD_REQUEST;
            case REASON_UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case REASON_PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case REASON_NOT_FOUND, REASON_SESSION_UNKNOWN, REASON_LEASE_UNKNOWN -> HttpResponseStatus.NOT_FOUND;
            case REASON_FENCED,
                    REASON_CONFLICT,
                    REASON_CLOSED,
                    REASON_EXHAUSTED,
                    REASON_WRONG_CLUSTER,
                    REASON_STALE_GENERATION,
                    REASON_OUT_OF_SEQUENCE,
                    REASON_STALE_TERM -> HttpResponseStatus.CONFLICT;
            case REASON_NOT_RETAINED -> HttpResponseStatus.GONE;
            case REASON_LIMIT -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case REASON_UNSUPPORTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case REASON_NOT_LEADER, REASON_UNAVAILABLE, REASON_TOO_OLD -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case REASON_UNKNOWN_OUTCOME -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case REASON_UNSPECIFIED, REASON_INTERNAL, UNRECOGNIZED -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }

    private static String hint(Error error) {
        return switch (error.getReason()) {
            case REASON_INVALID, REASON_UNSUPPORTED -> DOCUMENTATION;
            case REASON_UNAUTHENTICATED ->
                "send a valid token (Authorization: Bearer TOKEN), or use a client certificate";
            case REASON_PERMISSION_DENIED -> "ask an operator for a role with this permission";
            case REASON_NOT_FOUND, REASON_SESSION_UNKNOWN ->
                error.getKind() == ErrorKind.ERROR_KIND_LOCK_NOT_HELD
                        ? "do not repeat the request; GET /v1/locks shows who holds the lock now"
                        : "check the name, and the namespace of a service";
            case REASON_LEASE_UNKNOWN -> "grant a new lease and register again";
            case REASON_FENCED -> "stop this process: a newer one has its place";
            case REASON_NOT_RETAINED -> "read a later point";
            case REASON_NOT_LEADER, REASON_UNAVAILABLE, REASON_TOO_OLD ->
                "repeat the request after the time in Retry-After";
            case REASON_UNKNOWN_OUTCOME ->
                "the write may be executed; send it again with the same Idempotency-Key, or read before you repeat it";
            case REASON_CONFLICT,
                    REASON_CLOSED,
                    REASON_EXHAUSTED,
                    REASON_LIMIT,
                    REASON_WRONG_CLUSTER,
                    REASON_STALE_GENERATION,
                    REASON_OUT_OF_SEQUENCE,
                    REASON_STALE_TERM -> "nothing was executed; the message says what to do";
            case REASON_UNSPECIFIED, REASON_INTERNAL, UNRECOGNIZED -> "the log of the node has the details";
        };
    }
}
