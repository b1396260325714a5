// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.control;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Reads the requests of the control socket, and builds answers. An IllegalArgumentException describes a failure to the operator. Stateless. */
public final class Messages {
    private static final int TIMEOUT_SECONDS = 8;

    private Messages() {}

    public static boolean flag(JsonObject request, String field) {
        return request.has(field) && requiredText(request, field).equals("true");
    }

    public static <T> T waitFor(CompletableFuture<T> future) {
        try {
            return future.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof IllegalArgumentException refusal) {
                throw refusal;
            }
            throw new IllegalArgumentException("the keeper did not answer in time: " + cause, e);
        }
    }

    public static JsonObject message(String sentence) {
        JsonObject answer = new JsonObject();
        answer.addProperty("said", sentence);
        return answer;
    }

    public static String requiredText(JsonObject request, String field) {
        JsonElement value = request.get(field);
        if (value == null || !value.isJsonPrimitive()) {
            throw new IllegalArgumentException(field + ": missing (expected: a text)");
        }
        return value.getAsString();
    }

    public static long number(JsonObject request, String field, long defaultValue) {
        JsonElement value = request.get(field);
        if (value == null) {
            return defaultValue;
        }
        try {
            return value.getAsLong();
        } catch (NumberFormatException | UnsupportedOperationException | IllegalStateException e) {
            throw new IllegalArgumentException(field + ": " + value + " (expected: a number)", e);
        }
    }
}
