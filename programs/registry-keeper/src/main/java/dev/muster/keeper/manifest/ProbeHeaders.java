// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.document.Section;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The request headers of an HTTP probe. Their values may be secrets, so no message has them. Immutable.
 *
 * <p>Like a new URL, new headers apply to the next process, so {@code apply} replaces the running one.
 */
public record ProbeHeaders(Map<String, String> values) {
    public static final ProbeHeaders NONE = new ProbeHeaders(Map.of());

    private static final int MAX_HEADERS = 32;
    private static final int MAX_VALUE_CHARS = 4096;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,100}");
    private static final Pattern VALUE = Pattern.compile("[ -~]{1," + MAX_VALUE_CHARS + "}");

    /** Headers that cannot be set, because a probe is one request without a body, on its own connection. */
    private static final Set<String> RESERVED =
            Set.of("connection", "content-length", "expect", "transfer-encoding", "upgrade");

    public ProbeHeaders {
        values = Map.copyOf(values);
    }

    /** Parses the key {@code headers} of a probe. */
    static ProbeHeaders read(Section probe, CommandReader commands) {
        Section headers = probe.section("headers").orElse(null);
        if (headers == null) {
            return NONE;
        }
        if (headers.keys().size() > MAX_HEADERS) {
            probe.addProblem("headers", headers.keys().size() + " headers (expected: up to " + MAX_HEADERS + ")");
            return NONE;
        }
        if (!headers.keys().stream().allMatch(NAME.asMatchPredicate())) {
            // Do not quote the name: without a space after the colon, it includes the value, which may be secret.
            probe.addProblem(
                    "headers",
                    "an invalid name (expected: up to 100 letters, digits, '-', '_' and '.', "
                            + "then a colon and a space)");
            return NONE;
        }
        Map<String, String> values = headers.texts();
        Set<String> seen = new HashSet<>();
        values.forEach((name, value) -> {
            String lowerCase = name.toLowerCase(Locale.ROOT);
            if (RESERVED.contains(lowerCase)) {
                headers.addProblem(name, "reserved (expected: no header for the connection or a body; remove it)");
            } else if (seen.contains(lowerCase)) {
                headers.addProblem(name, "given twice (expected: once, in upper or lower case)");
            } else if (!VALUE.matcher(value).matches()) {
                headers.addProblem(
                        name,
                        "an invalid value (expected: one line of 1 to " + MAX_VALUE_CHARS
                                + " printable ASCII characters)");
            } else {
                commands.checkAddress(headers, name, value);
            }
            seen.add(lowerCase);
        });
        return new ProbeHeaders(values);
    }

    /** The headers to send to a process with these ports. */
    public Map<String, String> withPorts(Map<String, Integer> ports) {
        Map<String, String> filled = new TreeMap<>(values);
        filled.replaceAll((name, value) -> PortPlaceholders.fill(value, ports));
        return filled;
    }

    /** The names in alphabetical order. */
    public Set<String> names() {
        return new TreeSet<>(values.keySet());
    }

    @Override
    public String toString() {
        return names().toString();
    }
}
