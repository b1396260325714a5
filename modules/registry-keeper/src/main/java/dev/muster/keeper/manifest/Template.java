// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces <code>${port.NAME}</code> in texts. Stateless. */
public final class Template {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)}");
    private static final String PORT = "port.";

    /** Stands for the process id in the commands {@code stop} and {@code reload}. */
    public static final String PID = "${pid}";

    private Template() {}

    /** Returns the text with ports instead of variables. */
    public static String fill(String text, Map<String, Integer> ports) {
        return VARIABLE.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(
                        String.valueOf(ports.get(match.group(1).substring(PORT.length())))));
    }

    /** Whether the text of a valid manifest names a port or the process id, and so only one process. */
    public static boolean hasPort(String text) {
        return VARIABLE.matcher(text).find();
    }

    /** The first unknown variable, if there is one. */
    static Optional<String> unknown(String text, Collection<String> ports) {
        return VARIABLE.matcher(text)
                .results()
                .filter(match -> !isPort(match, ports))
                .map(MatchResult::group)
                .findFirst();
    }

    private static boolean isPort(MatchResult match, Collection<String> ports) {
        String name = match.group(1);
        return name.startsWith(PORT) && ports.contains(name.substring(PORT.length()));
    }
}
