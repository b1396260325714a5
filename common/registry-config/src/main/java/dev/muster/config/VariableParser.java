// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses environment variables in the syntax that systemd, shells and dotenv libraries share. Nothing is expanded or executed, and no
 * error quotes the text. Not thread-safe.
 */
public final class VariableParser {
    /** Maximum size of one NAME=value string. Linux starts no program with a longer one. */
    private static final int MAX_VARIABLE_BYTES = (128 << 10) - 1;

    private static final Pattern EMPTY_LINE = Pattern.compile("\\h*+(?:[#;][^\\n]*+)?\\n");
    private static final Pattern NAME = Pattern.compile("\\h*+(?:export\\h++)?([A-Za-z_][A-Za-z0-9_.-]*+)\\h*+=");
    private static final Pattern OPENING_QUOTE = Pattern.compile("\\h*+([\"'])");
    private static final Pattern REST_OF_LINE = Pattern.compile("([^\\n]*+)\\n");
    private static final Pattern COMMENT = Pattern.compile("\\h#");

    /** The shell idioms for an apostrophe within single quotes, without the quote that they begin with. */
    private static final Pattern APOSTROPHE = Pattern.compile("\\\\''|\"'\"'");

    /**
     * A variable reference. Without braces, only upper-case names match, because passwords and hashes contain dollar
     * signs, too.
     */
    private static final Pattern REFERENCE = Pattern.compile("\\$(?:\\{[A-Za-z_]|[A-Z][A-Z0-9_]++(?![a-z]))");

    private final String text;
    private final Map<String, String> variables = new TreeMap<>();
    private final Set<String> withReferences = new TreeSet<>();
    private int position;

    /** Whether the value that is being read contains a variable reference. */
    private boolean hasReference;

    private VariableParser(String content) {
        text = content.replace("\r\n", "\n").replace('\r', '\n') + "\n";
    }

    /**
     * Parses a text.
     *
     * @throws IOException with the line and the problem
     */
    public static VariableParser parse(String content) throws IOException {
        VariableParser parser = new VariableParser(content);
        parser.readVariables();
        return parser;
    }

    /** Returns the variables. The last value of a name counts. */
    public Map<String, String> variables() {
        return variables;
    }

    /** Returns the names of the variables in whose values a shell would expand another variable. */
    public List<String> namesWithReferences() {
        return List.copyOf(withReferences);
    }

    /**
     * The SHA-256 digest of the variables, which detects changes without revealing the values; empty if there are none.
     */
    public static String digest(Map<String, String> variables) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            new TreeMap<>(variables)
                    .forEach((name, value) ->
                            digest.update((name + "=" + value + "\0").getBytes(StandardCharsets.UTF_8)));
            return variables.isEmpty() ? "" : HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("each JDK has SHA-256", e);
        }
    }

    private void readVariables() throws IOException {
        while (position < text.length()) {
            if (take(EMPTY_LINE).isEmpty()) {
                String name = take(NAME)
                        .orElseThrow(() -> problem("no variable (expected: NAME=value, or a comment after #)"));
                Optional<String> quote = take(OPENING_QUOTE);
                hasReference = false;
                String value = quote.isPresent() ? quoted(quote.get().charAt(0)) : unquoted();
                if ((name + "=" + value).getBytes(StandardCharsets.UTF_8).length > MAX_VARIABLE_BYTES) {
                    throw new IOException(
                            name + " is too long (expected: up to " + MAX_VARIABLE_BYTES + " bytes with its name)");
                }
                variables.put(name, value);
                if (hasReference) {
                    withReferences.add(name);
                } else {
                    withReferences.remove(name);
                }
            }
        }
    }

    private String unquoted() {
        StringBuilder value = new StringBuilder();
        while (true) {
            String line = COMMENT.split(take(REST_OF_LINE).orElse(""), 2)[0];
            hasReference |= REFERENCE.matcher(line).find();
            if (!line.endsWith("\\")) {
                return value.append(line).toString().strip();
            }
            value.append(line, 0, line.length() - 1);
        }
    }

    private String quoted(char quote) throws IOException {
        int opening = position;
        StringBuilder value = new StringBuilder();
        while (position < text.length()) {
            hasReference |= quote == '"' && isAtReference();
            char next = text.charAt(position++);
            if (next == '\\' && quote == '"') {
                value.append(unescape(text.charAt(position++)));
            } else if (next != quote || (quote == '\'' && take(APOSTROPHE).isPresent())) {
                value.append(next);
            } else if (take(EMPTY_LINE).isPresent()) {
                return value.toString();
            } else {
                throw problem("text after the closing quote (expected: quotes around the whole value)");
            }
        }
        position = opening;
        throw problem("a quote that is never closed (expected: a second " + quote + ")");
    }

    private boolean isAtReference() {
        return REFERENCE.matcher(text).region(position, text.length()).lookingAt();
    }

    private static String unescape(char escaped) {
        return switch (escaped) {
            case 'n' -> "\n";
            case '\n' -> "";
            case '"', '\\', '$', '`' -> String.valueOf(escaped);
            default -> "\\" + escaped;
        };
    }

    /** Advances over a match, and returns its group. */
    private Optional<String> take(Pattern pattern) {
        Matcher match = pattern.matcher(text).region(position, text.length());
        if (!match.lookingAt()) {
            return Optional.empty();
        }
        position = match.end();
        return Optional.of(match.group(match.groupCount()));
    }

    private IOException problem(String what) {
        long line =
                1 + text.chars().limit(position).filter(each -> each == '\n').count();
        return new IOException("line " + line + ": " + what);
    }
}
