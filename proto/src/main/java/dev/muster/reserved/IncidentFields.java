// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats and parses the machine-readable fields of an incident. An event has only one text, so the fields follow its human-readable
 * part, in braces and in the form of a URL query: <code>{kind=HEAP&amp;size=67108864}</code>. Stateless.
 */
public final class IncidentFields {
    /**
     * The maximum length of the formatted fields. It leaves room in an event's text for the human-readable part and for the suffix that
     * identifies the incident.
     */
    public static final int MAX_CHARS = 640;

    private static final String VALUE = "(?:[\\w.*+$,:;-]|%[0-9A-F]{2})*+";
    private static final Pattern FIELDS =
            Pattern.compile(" \\{([a-z_]++=" + VALUE + "(?:&[a-z_]++=" + VALUE + ")*+)}(?= \\[\\S+Z \\S+ \\S+#\\d+]$)");

    private IncidentFields() {}

    /**
     * Formats the fields as a suffix for the human-readable text; empty if there are none. Leaves out the longest fields if they do not
     * all fit.
     */
    public static String format(Map<String, String> fields) {
        StringJoiner text = new StringJoiner("&", " {", "}").setEmptyValue("");
        fields.entrySet().stream()
                .map(field -> encode(field.getKey()) + "=" + encode(field.getValue()))
                .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                .forEachOrdered(field -> {
                    if (text.length() + field.length() + " {}".length() <= MAX_CHARS) {
                        text.add(field);
                    }
                });
        return text.toString();
    }

    /** Returns the fields in the cause of an event. */
    public static Map<String, String> parse(String cause) {
        Map<String, String> fields = new TreeMap<>();
        Matcher found = FIELDS.matcher(cause);
        if (found.find()) {
            for (String field : found.group(1).split("&", -1)) {
                int equals = field.indexOf('=');
                fields.put(
                        field.substring(0, equals),
                        URLDecoder.decode(field.substring(equals + 1), StandardCharsets.UTF_8));
            }
        }
        return fields;
    }

    static String removeFrom(String cause) {
        return FIELDS.matcher(cause).replaceFirst("");
    }

    /** URL-encodes the text, but leaves {@code $ , : ;} unescaped: they are frequent, and a URL query allows them. */
    private static String encode(String text) {
        return URLEncoder.encode(String.valueOf(text), StandardCharsets.UTF_8)
                .replace("%24", "$")
                .replace("%2C", ",")
                .replace("%3A", ":")
                .replace("%3B", ";");
    }
}
