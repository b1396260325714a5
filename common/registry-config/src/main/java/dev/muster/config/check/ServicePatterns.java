// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects services. A pattern is {@code NAMESPACE/SERVICE}, and each part may end with {@code *}. Immutable.
 *
 * @param patterns in lower case; none for all services
 */
public record ServicePatterns(List<String> patterns) {
    public static final ServicePatterns ALL = new ServicePatterns(List.of());

    private static final String PART = "(\\*|[a-z0-9][a-z0-9._-]*\\*?)";
    private static final Pattern FORM = Pattern.compile(PART + "/" + PART);

    /** Copies the list. */
    public ServicePatterns {
        patterns = List.copyOf(patterns);
    }

    /**
     * Reads what a user has written.
     *
     * @param namespace for patterns without one
     * @throws IllegalArgumentException if a pattern is faulty
     */
    public static ServicePatterns parse(List<String> texts, String namespace) {
        return new ServicePatterns(
                texts.stream().map(text -> normalize(text, namespace)).toList());
    }

    private static String normalize(String text, String namespace) {
        String pattern = (text.contains("/") ? text : namespace + "/" + text).toLowerCase(Locale.ROOT);
        if (!FORM.matcher(pattern).matches()) {
            throw new IllegalArgumentException(
                    text + " (expected: SERVICE or NAMESPACE/SERVICE; each part may end with *)");
        }
        return pattern;
    }

    /** Whether a pattern selects the service. */
    public boolean matches(String namespace, String service) {
        for (String pattern : patterns) {
            int slash = pattern.indexOf('/');
            if (slash > 0
                    && fits(pattern.substring(0, slash), namespace)
                    && fits(pattern.substring(slash + 1), service)) {
                return true;
            }
        }
        return patterns.isEmpty();
    }

    /** Whether a service can match both these patterns and the others. */
    public boolean overlaps(ServicePatterns others) {
        return parts().anyMatch(own ->
                others.parts().anyMatch(other -> meet(own[0], other[0]) && meet(own[1], other[1])));
    }

    private Stream<String[]> parts() {
        return (patterns.isEmpty() ? Stream.of("*/*") : patterns.stream()).map(pattern -> pattern.split("/", 2));
    }

    private static boolean meet(String part, String other) {
        return fits(part, other) || fits(other, part);
    }

    private static boolean fits(String part, String name) {
        return part.endsWith("*")
                ? name.regionMatches(true, 0, part, 0, part.length() - 1)
                : name.equalsIgnoreCase(part);
    }

    @Override
    public String toString() {
        return String.join(",", patterns);
    }
}
