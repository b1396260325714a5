// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * An HTTP request that can be sent to any server. Immutable.
 *
 * @param target the encoded path and query
 */
record Request(String method, String target, Map<String, String> headers, String body) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static Request of(String method, String target) {
        return new Request(method, target, Map.of(), "");
    }

    Request withHeader(String name, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(name, value);
        return new Request(method, target, Map.copyOf(all), body);
    }

    Request withBody(String contentType, String text) {
        return new Request(method, target, headers, text).withHeader("Content-Type", contentType);
    }

    Answer sendTo(URI server) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server + target))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .timeout(TIMEOUT);
        headers.forEach(request::header);
        try {
            return Answer.of(HTTP.send(request.build(), BodyHandlers.ofString()));
        } catch (IOException e) {
            throw new UncheckedIOException(this + " to " + server, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String toString() {
        return method + " " + target;
    }
}
