// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a server has answered.
 *
 * @param headers by their names in lower case
 */
record Answer(int status, Map<String, String> headers, String body) {
    static Answer of(HttpResponse<String> response) {
        Map<String, String> headers = new TreeMap<>();
        response.headers()
                .map()
                .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(", ", values)));
        return new Answer(response.statusCode(), headers, response.body());
    }

    /** Whether there is a body, and its media type contains this word. */
    boolean hasBody(String type) {
        return !body.isEmpty() && headers.getOrDefault("content-type", "").contains(type);
    }

    JsonElement json() {
        return JsonParser.parseString(body);
    }
}
