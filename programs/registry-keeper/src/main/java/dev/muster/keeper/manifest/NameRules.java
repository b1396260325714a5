// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.ValueParsers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Parsers for names in manifests and options. They throw an IllegalArgumentException that describes the expected
 * format.
 */
public final class NameRules {
    static final Duration MIN_DURATION = Duration.ofMillis(50);
    static final Duration DAY = Duration.ofDays(1);

    private static final int MAX_PORT = 65_535;
    /** The same rule as in the registry. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9](?:[a-z0-9_-]|\\.(?!\\.)){0,126}[a-z0-9]|[a-z0-9]");

    private static final String SHAPE_EXPECTED = "; a letter or digit at both ends, and no '..'";
    static final String NAME_EXPECTED = "1 to 128 of a-z, 0-9, '.', '_', '-'" + SHAPE_EXPECTED;

    private NameRules() {}

    /** Whether {@link #name} accepts the text. */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /** Parses the name of a unit, namespace, endpoint or host. */
    public static String name(String text) {
        if (!isName(text)) {
            throw new IllegalArgumentException(NAME_EXPECTED);
        }
        return text;
    }

    /** Parses the name of a service, which may contain capital letters. */
    static String service(String text) {
        if (!isName(text.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException("1 to 128 letters of ASCII, digits, '.', '_', '-'" + SHAPE_EXPECTED);
        }
        return text;
    }

    static String nonEmpty(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("a text");
        }
        return text;
    }

    static Path absolute(String text) {
        Path path = Path.of(text);
        if (!path.isAbsolute()) {
            throw new IllegalArgumentException("an absolute path");
        }
        return path;
    }

    static int port(String text) {
        return ValueParsers.number(1, MAX_PORT).apply(text);
    }
}
