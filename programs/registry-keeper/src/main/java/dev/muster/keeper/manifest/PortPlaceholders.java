// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Replaces <code>${port.NAME}</code> in texts, and <code>$${NAME}</code> by a literal <code>${NAME}</code>. Stateless. */
public final class PortPlaceholders {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)}");

    /**
     * Matches the escape <code>$${NAME}</code>, which stands for a literal <code>${NAME}</code>. It does not match if
     * NAME is one of the keeper's variables, or if the closing brace is missing. The first dollar sign is then plain
     * text, as it is in manifests of earlier releases.
     */
    private static final String ESCAPE = "\\$\\$\\{(?!port\\.|(?:pid|host|copy)})(?=[^}]*})";

    private static final Pattern ESCAPE_OR_VARIABLE = Pattern.compile(ESCAPE + "|" + VARIABLE.pattern());
    private static final String PORT = "port.";

    /** Stands for the process id in the commands {@code stop} and {@code reload}. */
    public static final String PID = "${pid}";

    private PortPlaceholders() {}

    /** Returns the text with ports instead of variables, and without escapes. */
    public static String fill(String text, Map<String, Integer> ports) {
        return ESCAPE_OR_VARIABLE
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(
                        isEscape(match)
                                ? "${"
                                : String.valueOf(ports.get(match.group(1).substring(PORT.length())))));
    }

    /** Whether a text of a valid manifest contains a port or pid variable, and therefore addresses only one process. */
    public static boolean hasPort(String text) {
        return variables(text).findAny().isPresent();
    }

    /** The first unknown variable, if there is one. */
    static Optional<String> unknown(String text, Collection<String> ports) {
        return firstUnknown(variables(text), ports);
    }

    /** Like {@link #unknown}, for an address or URL, which cannot contain braces and so has no escapes. */
    static Optional<String> unknownInAddress(String address, Collection<String> ports) {
        return firstUnknown(VARIABLE.matcher(address).results(), ports);
    }

    private static Stream<MatchResult> variables(String text) {
        return ESCAPE_OR_VARIABLE.matcher(text).results().filter(match -> !isEscape(match));
    }

    private static boolean isEscape(MatchResult match) {
        return match.group(1) == null;
    }

    private static Optional<String> firstUnknown(Stream<MatchResult> variables, Collection<String> ports) {
        return variables
                .filter(match -> !isPort(match, ports))
                .map(MatchResult::group)
                .findFirst();
    }

    private static boolean isPort(MatchResult match, Collection<String> ports) {
        String name = match.group(1);
        return name.startsWith(PORT) && ports.contains(name.substring(PORT.length()));
    }
}
