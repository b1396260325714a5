// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Masks the values of secret variables in the output of a program. Values that are too short or too common to be secrets stay, because
 * masking them would make any text unreadable. A value that occurs as a part of a Java class name also stays; see {@link ClassNameFinder}.
 * Immutable.
 */
public final class SecretMasker {
    private static final String MASK = "<hidden>";
    private static final int MIN_CHARS = 4;

    /** The length from which a value is masked anywhere. A shorter value is masked only as a whole word. */
    private static final int DISTINCTIVE_CHARS = 8;

    private static final Pattern COMMON = Pattern.compile("(?i)true|false|none|null|trace|debug|info|warn|error");

    /** Matches {@code name=value} inside a value. Programs print single options of a list, or the password of a URL, on their own. */
    private static final Pattern OPTION = Pattern.compile("(?<![\\w.-])([\\w.-]*+)=([^\\s&;]+)");

    private static final Pattern URL_PASSWORD = Pattern.compile("://[^:/@]*:([^@/]+)@");

    private final List<String> values;

    public SecretMasker(Collection<String> secrets) {
        values = secrets.stream()
                .flatMap(String::lines)
                .flatMap(SecretMasker::withParts)
                .map(String::strip)
                .filter(value ->
                        value.length() >= MIN_CHARS && !COMMON.matcher(value).matches())
                .flatMap(SecretMasker::withEscapes)
                .distinct()
                .toList();
    }

    private static Stream<String> withParts(String line) {
        Stream<String> options = OPTION.matcher(line)
                .results()
                .filter(option -> SecretVariables.mayBeSecret(option.group(1), option.group(2)))
                .map(option -> option.group(2));
        Stream<String> passwords = URL_PASSWORD.matcher(line).results().map(url -> url.group(1));
        return Stream.concat(Stream.of(line), Stream.concat(options, passwords));
    }

    /** The value as it appears in JSON, in string literals and in URLs. */
    private static Stream<String> withEscapes(String value) {
        String literal = value.replace("\\", "\\\\");
        String form = URLEncoder.encode(value, StandardCharsets.UTF_8);
        return Stream.of(
                value,
                literal,
                literal.replace("\"", "\\\""),
                literal.replace("'", "\\'"),
                form,
                form.replace("+", "%20"));
    }

    /** Returns the text with all secret values masked. The text has to consist of whole lines. */
    public String hideIn(String text) {
        if (values.stream().noneMatch(text::contains)) {
            return text;
        }
        ClassNameFinder classNames = new ClassNameFinder(text);
        BitSet hidden = new BitSet();
        for (String value : values) {
            for (int start = text.indexOf(value); start >= 0; start = text.indexOf(value, start + value.length())) {
                int end = start + value.length();
                boolean isWholeWord = !isInWord(text, start - 1) && !isInWord(text, end);
                if ((isWholeWord || value.length() >= DISTINCTIVE_CHARS) && !classNames.contain(start, end)) {
                    hidden.set(start, end);
                }
            }
        }
        StringBuilder shown = new StringBuilder();
        int position = 0;
        for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(position)) {
            shown.append(text, position, start).append(MASK);
            position = hidden.nextClearBit(start);
        }
        return shown.append(text, position, text.length()).toString();
    }

    private static boolean isInWord(String text, int index) {
        return index >= 0 && index < text.length() && Character.isLetterOrDigit(text.charAt(index));
    }
}
