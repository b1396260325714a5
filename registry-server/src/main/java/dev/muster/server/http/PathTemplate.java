// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A path with variables, for instance {@code /v1/services/{service}}. A variable stands for one segment, and has the name of a
 * field of the request. The OpenAPI document can show another name: {@code {keyspace=name}} appears there as {@code keyspace},
 * and sets the field {@code name}. Immutable.
 */
record PathTemplate(String text, List<String> segments) {
    static PathTemplate of(String text) {
        return new PathTemplate(text, segments(text));
    }

    /**
     * Returns the decoded values of the variables if the path matches. An encoded slash does not separate segments, and a slash
     * at the end does not count.
     */
    Optional<Map<String, String>> match(String rawPath) {
        List<String> actual = segments(
                rawPath.length() > 1 && rawPath.endsWith("/") ? rawPath.substring(0, rawPath.length() - 1) : rawPath);
        if (actual.size() != segments.size()) {
            return Optional.empty();
        }
        Map<String, String> variables = new LinkedHashMap<>();
        for (int i = 0; i < segments.size(); i++) {
            String expected = segments.get(i);
            String value = QueryStringDecoder.decodeComponent(actual.get(i).replace("+", "%2B"));
            if (isVariable(expected) && !value.isEmpty()) {
                variables.put(name(expected), value);
            } else if (!expected.equals(value)) {
                return Optional.empty();
            }
        }
        return Optional.of(variables);
    }

    /** The name of each variable in the OpenAPI document, by the name of the request field that it sets. */
    Map<String, String> variables() {
        return segments.stream()
                .filter(PathTemplate::isVariable)
                .collect(Collectors.toMap(
                        PathTemplate::name, segment -> segment.substring(1).split("[=}]", 2)[0]));
    }

    /** The path as the OpenAPI document shows it. */
    String described() {
        return text.replaceAll("=\\w+", "");
    }

    private static List<String> segments(String path) {
        return List.of(path.split("/", -1));
    }

    private static boolean isVariable(String segment) {
        return segment.startsWith("{");
    }

    private static String name(String variable) {
        return variable.substring(Math.max(0, variable.indexOf('=')) + 1, variable.length() - 1);
    }
}
