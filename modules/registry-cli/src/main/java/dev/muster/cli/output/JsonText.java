// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;

/**
 * Serializes JSON and escapes characters that are unsafe on a terminal. A separate class, so that only commands with
 * JSON output load Gson's serializer.
 */
public final class JsonText {
    private static final Gson LINE =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();
    private static final Gson PAGE = LINE.newBuilder().setPrettyPrinting().create();

    private JsonText() {}

    /** Returns the object on one line. */
    static String line(JsonObject object) {
        return TerminalText.json(LINE.toJson(object));
    }

    /** Returns the object with line breaks and indentation. */
    public static String page(JsonObject object) {
        return TerminalText.json(PAGE.toJson(object));
    }
}
